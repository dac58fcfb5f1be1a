package dev.huck.coordination.tree;

import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.feature.CoordinatorFeature;
import dev.huck.coordination.feature.SessionKeys;
import dev.huck.coordination.tree.state.TreeSnapshotCodec;
import dev.huck.coordination.tree.state.TreeState;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.MemoryAccount;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The feature that provides the tree of values and its commands. */
public final class TreeFeature implements CoordinatorFeature {

    private final TreeStore tree = new TreeStore();
    private final List<TreeWriteOperation> operations;
    private final CasCommand cas;

    /**
     * Creates the feature with an empty tree.
     *
     * @param holds tests whether a token holds the lock at a path, for the lock guards of {@code CAS}
     * @param requireOpenSession throws a {@link CommandException} unless keys can belong to the session with this id
     * @param mayRun tests whether the user of the running write may run a command
     */
    public TreeFeature(BiPredicate<String, Long> holds, Consumer<UUID> requireOpenSession, Predicate<Command> mayRun) {
        operations = Stream.of(
                        TreeNodeCommands.operations(),
                        TreeBlobCommands.operations(),
                        TreeQueueCommands.operations(),
                        TreeSetNodeCommands.operations(),
                        TreeKeyCommands.operations())
                .flatMap(List::stream)
                .map(operation -> operation.requiringOpenSession(requireOpenSession))
                .map(operation -> DeletionRights.requiredBy(operation, mayRun))
                .toList();
        cas = new CasCommand(tree, operations, holds);
    }

    /**
     * Returns the keys that belong to sessions.
     *
     * @return a view of this tree
     */
    public SessionKeys sessionKeys() {
        return tree;
    }

    @Override
    public String name() {
        return "tree";
    }

    @Override
    public void declare(CommandTable.Builder table) {
        table.group("tree");
        new TreeNodeCommands(tree).declare(table);
        TreeBlobCommands.declare(table, tree);
        TreeQueueCommands.declare(table, tree);
        TreeSetNodeCommands.declare(table, tree);
        new TreeKeyCommands(tree).declare(table);
        operations.forEach(operation -> operation.declare(table, tree));
        cas.declare(table);
        new TreeChangesCommand(tree).declare(table);
        NamespaceCommands.declare(table);
        TreeMemoryCommands.declare(table, tree);
    }

    /**
     * Refuses a command if the client lacks permission for a command nested in it, because the engine checks only the
     * paths that a command declares.
     */
    @Override
    public Command complete(Caller caller, Command command) {
        if (command.name().equals(CasCommand.NAME)) {
            cas.forEachNestedCommand(command, part -> {
                String refusal = caller.refusal(part);
                if (refusal != null) {
                    throw new CommandException(refusal);
                }
                checkForVersion(caller, part);
            });
        } else if (TreeMemoryCommands.isWrite(command)) {
            CommandVersions.require(caller, CommandVersions.STRICT_RIGHTS);
        } else {
            checkForVersion(caller, command);
        }
        return command;
    }

    private void checkForVersion(Caller caller, Command command) {
        if (caller.version() < CommandVersions.SESSION_KEYS) {
            requireVersion(caller, command);
        }
        if (caller.version() < CommandVersions.STRICT_RIGHTS) {
            DeletionRights.checkWhileRouting(caller, command, tree.state().root());
        }
    }

    private void requireVersion(Caller caller, Command command) {
        for (TreeWriteOperation operation : operations) {
            if (operation.isNameOf(command) && operation.needsSessionKeysVersion(command)) {
                CommandVersions.require(caller, CommandVersions.SESSION_KEYS);
            }
        }
    }

    @Override
    public Snapshot snapshot() {
        return TreeSnapshotCodec.capture(tree);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        TreeSnapshotCodec.read(in, tree);
    }

    @Override
    public ComparableState comparableState() {
        return TreeSnapshotCodec.comparableState(tree);
    }

    @Override
    public void afterBackup(WriteContext context) {
        tree.afterBackup(context.nanos() / 1_000);
    }

    @Override
    public long nextTick() {
        return tree.state().nextDeadline();
    }

    @Override
    public void tick(WriteContext context) {
        tree.expire(context);
    }

    /** Moves the deadlines of the tree. The leases of locks need no correction, because their clock never jumps. */
    public void timeCorrected(WriteContext context, TimeCorrection correction) {
        tree.moveDeadlines(context, correction);
    }

    @Override
    public Map<String, Long> memoryByKind() {
        return Map.of(
                "keys",
                tree.state().bytes(),
                MemoryAccount.HISTORY,
                tree.history().bytes());
    }

    /**
     * Returns the write that shortens the history.
     *
     * @param bytes how much may stay
     * @return a write that is refused before it is proposed while a member lacks it
     */
    public Command trimHistory(long bytes) {
        return Command.of(TreeMemoryCommands.TRIM_HISTORY, bytes);
    }

    @Override
    public Map<String, String> info() {
        TreeState state = tree.state();
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("tree_nodes", Long.toString(state.items()));
        fields.put("tree_expiring", Integer.toString(state.deadlines().size()));
        fields.put("tree_newest_change", Long.toString(state.newest()));
        fields.put("tree_kept_changes", Integer.toString(tree.history().size()));
        return fields;
    }
}
