package dev.huck.transport.redcon;

import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.Protocol;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** A protocol whose matcher and handler a test supplies. */
record StubProtocol(Function<ByteBuffer, Match> matcher, Function<ByteConnection, ByteHandler> opener)
        implements Protocol {

    /** Creates a protocol that fails the test if a client is assigned to it. */
    static StubProtocol neverMatched(Function<ByteBuffer, Match> matcher) {
        return new StubProtocol(matcher, connection -> {
            throw new AssertionError("nobody speaks it");
        });
    }

    /** Creates a protocol whose clients send {@code !} first. */
    static StubProtocol of(Function<ByteConnection, ByteHandler> opener) {
        return new StubProtocol(start -> start.get(0) == '!' ? Match.YES : Match.NO, opener);
    }

    @Override
    public String name() {
        return "test";
    }

    @Override
    public Match match(ByteBuffer start) {
        return matcher.apply(start);
    }

    @Override
    public ByteHandler connected(ByteConnection connection) {
        return opener.apply(connection);
    }
}
