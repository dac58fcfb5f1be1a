package dev.huck.server;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;

/** A state machine with no state and no commands. */
final class EmptyMachine implements Machine {
    @Override
    public void command(Applier applier, Command command) {
        throw CommandException.unknown(command);
    }

    @Override
    public Snapshot snapshot() {
        return out -> {};
    }

    @Override
    public void restore(DataInput in) {}
}
