package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.TreeNode;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A condition that must hold before {@link CasCommand} changes anything. */
sealed interface CasGuard {
    /** Returns the number of command arguments that the guard occupies. */
    int argumentCount();

    /**
     * Returns a read command that reveals the same information as this guard. The client needs permission to run that
     * command.
     */
    Command equivalentRead();

    /**
     * Checks the condition against the current state.
     *
     * @param holds tests whether a token currently holds the lock at a path
     * @throws CommandException if the condition does not hold
     */
    void check(TreeTransaction draft, BiPredicate<String, Long> holds);

    /** Parses the guards at the beginning of a {@code CAS} command, up to {@code THEN}. */
    static List<CasGuard> of(Command command) {
        List<CasGuard> guards = new ArrayList<>();
        for (int at = 0;
                at < command.count() && !command.is(at, "then");
                at += guards.get(guards.size() - 1).argumentCount()) {
            guards.add(command.is(at, "lock") ? LockGuard.of(command, at + 1) : VersionGuard.of(command, at));
        }
        return guards;
    }

    /**
     * Requires a node to have a given version.
     *
     * @param version the expected version; null if the node must not exist
     */
    record VersionGuard(TreePath path, @Nullable Long version) implements CasGuard {
        private static final String MISSING = "missing";

        private static VersionGuard of(Command command, int at) {
            TreePath path = TreePath.of(command, at);
            return new VersionGuard(
                    path,
                    command.is(at + 1, MISSING)
                            ? null
                            : TreeLimits.number("the version of " + path, 0, Long.MAX_VALUE, command, at + 1));
        }

        @Override
        public int argumentCount() {
            return 2;
        }

        @Override
        public Command equivalentRead() {
            return Command.of("key", "get", path.text());
        }

        @Override
        public void check(TreeTransaction draft, BiPredicate<String, Long> holds) {
            TreeNode node = draft.find(path);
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
    record LockGuard(TreePath path, long token) implements CasGuard {
        private static LockGuard of(Command command, int at) {
            TreePath path = TreePath.of(command, at);
            return new LockGuard(path, TreeLimits.number("the token of " + path, 1, Long.MAX_VALUE, command, at + 1));
        }

        @Override
        public int argumentCount() {
            return 3;
        }

        @Override
        public Command equivalentRead() {
            return Command.of("lock", "get", path.text());
        }

        @Override
        public void check(TreeTransaction draft, BiPredicate<String, Long> holds) {
            if (!holds.test(path.text(), token)) {
                throw new CommandException("CONFLICT token " + token + " no longer holds the lock " + path);
            }
        }
    }
}
