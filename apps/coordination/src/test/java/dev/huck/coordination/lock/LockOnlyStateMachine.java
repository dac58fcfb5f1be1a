package dev.huck.coordination.lock;

import dev.huck.coordination.feature.SessionKeys;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.UnescapedErrors;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.util.Optional;

/** A state machine with only the lock feature, which checks the lock invariants before each command. */
final class LockOnlyStateMachine implements Machine, UnescapedErrors {
    private final LockFeature feature = new LockFeature(SessionKeys.NONE);
    private final LockInvariants invariants = new LockInvariants();
    private final CommandTable commands;

    LockOnlyStateMachine() {
        CommandTable.Builder table = CommandTable.builder();
        feature.declare(table);
        commands = table.build();
    }

    @Override
    public boolean isSentUnescaped(String error) {
        return error.startsWith("BUSY ");
    }

    private void check() {
        try {
            invariants.check(feature.locks);
        } catch (AssertionError e) {
            throw new IllegalStateException(e); // An AssertionError would only stop the node, and not fail the test.
        }
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public void command(Applier applier, Command command) {
        check();
        commands.dispatch(applier, command);
    }

    @Override
    public long nextTick() {
        return feature.nextTick();
    }

    @Override
    public void tick(WriteContext context) {
        feature.tick(context);
    }

    @Override
    public Snapshot snapshot() {
        return feature.snapshot();
    }

    @Override
    public Optional<ComparableState> comparableState() {
        return Optional.of(feature.comparableState());
    }

    @Override
    public void restore(DataInput in) throws IOException {
        feature.restore(in);
    }
}
