package dev.huck.coordination.lock;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;

/** A state machine with only the lock feature, which checks the lock invariants before each command. */
final class LockMachine implements Machine {
    private final LockPart part = new LockPart();
    private final Invariants invariants = new Invariants();
    private final CommandTable commands;

    LockMachine() {
        CommandTable.Builder table = CommandTable.builder();
        part.declare(table);
        commands = table.build();
    }

    private void check() {
        try {
            invariants.check(part.locks);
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
        return part.nextTick();
    }

    @Override
    public void tick(WriteContext context) {
        part.tick(context);
    }

    @Override
    public Snapshot snapshot() {
        return part.snapshot();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        part.restore(in);
    }
}
