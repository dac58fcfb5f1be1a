package dev.huck.raft.core.testing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.engine.ClientRequest;

/** A client's write that has no connection behind it. */
public record FakeWriteRequest(long connection, long rank, Command command) implements ClientRequest {
    public FakeWriteRequest(long connection, long rank) {
        this(connection, rank, Command.of("pop"));
    }

    @Override
    public boolean isWrite() {
        return true;
    }

    @Override
    public Consistency consistency() {
        return null;
    }

    @Override
    public long minIndex() {
        return 0;
    }

    @Override
    public long cost() {
        return 0;
    }

    @Override
    public long term() {
        return 0;
    }

    @Override
    public boolean isForwarded() {
        return false;
    }

    @Override
    public Command takeOutgoing() {
        return command;
    }
}
