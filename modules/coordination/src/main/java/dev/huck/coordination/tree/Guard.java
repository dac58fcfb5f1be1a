package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.Draft;
import dev.huck.coordination.tree.state.Node;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A condition that must hold before {@link CasCommand} changes anything. */
sealed interface Guard {
    /** Returns the number of command arguments that the guard occupies. */
    int length();

    /**
     * Returns a read command that reveals the same information as this guard. The client needs permission to run that
     * command.
     */
    Command question();

    /**
     * Checks the condition against the current state.
     *
     * @param holds tests whether a token currently holds the lock at a path
     * @throws CommandException if the condition does not hold
     */
    void check(Draft draft, BiPredicate<String, Long> holds);

    /** Parses the guards at the beginning of a {@code CAS} command, up to {@code THEN}. */
    static List<Guard> of(Command command) {
        List<Guard> guards = new ArrayList<>();
        for (int at = 0;
                at < command.count() && !command.is(at, "then");
                at += guards.get(guards.size() - 1).length()) {
            guards.add(command.is(at, "lock") ? Lock.of(command, at + 1) : Version.of(command, at));
        }
        return guards;
    }

    /**
     * Requires a node to have a given version.
     *
     * @param version the expected version; null if the node must not exist
     */
    record Version(TreePath path, @Nullable Long version) implements Guard {
        private static final String MISSING = "missing";

        private static Version of(Command command, int at) {
            TreePath path = TreePath.of(command, at);
            return new Version(
                    path,
                    command.is(at + 1, MISSING)
                            ? null
                            : Limits.number("the version of " + path, 0, Long.MAX_VALUE, command, at + 1));
        }

        @Override
        public int length() {
            return 2;
        }

        @Override
        public Command question() {
            return Command.of("key", "get", path.text());
        }

        @Override
        public void check(Draft draft, BiPredicate<String, Long> holds) {
            Node node = draft.find(path);
            if (node == null && version != null) {
                throw new CommandException("CONFLICT " + path + " does not exist");
            }
            if (node != null && (version == null || node.version() != version)) {
                throw new CommandException("CONFLICT " + path + " has version " + node.version() + ", not "
                        + (version == null ? MISSING : version));
            }
        }
    }

    /** Requires a token to still hold its lock, leadership or permits. */
    record Lock(TreePath path, long token) implements Guard {
        private static Lock of(Command command, int at) {
            TreePath path = TreePath.of(command, at);
            return new Lock(path, Limits.number("the token of " + path, 1, Long.MAX_VALUE, command, at + 1));
        }

        @Override
        public int length() {
            return 3;
        }

        @Override
        public Command question() {
            return Command.of("lock", "get", path.text());
        }

        @Override
        public void check(Draft draft, BiPredicate<String, Long> holds) {
            if (!holds.test(path.text(), token)) {
                throw new CommandException("CONFLICT token " + token + " no longer holds the lock " + path);
            }
        }
    }
}
