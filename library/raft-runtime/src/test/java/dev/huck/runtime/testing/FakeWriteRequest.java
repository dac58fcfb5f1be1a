package dev.huck.runtime.testing;

import dev.huck.raft.api.Command;
import dev.huck.runtime.request.ClientRequest;

/** A client's write that has no connection behind it. */
public record FakeWriteRequest(long connection, long rank, Command command) implements ClientRequest {
    public FakeWriteRequest(long connection, long rank) {
        this(connection, rank, Command.of("pop"));
    }

    @Override
    public long term() {
        return 0;
    }

    @Override
    public Command takeOutgoing() {
        return command;
    }
}
