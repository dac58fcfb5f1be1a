package dev.huck.example.timeseries;

import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.Protocol;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A plain-text protocol for programs that have no Redis client: {@code echo put load 0.4 | nc -w 1 localhost 11001}.
 */
public final class LineProtocol implements Protocol {
    /** The first bytes of this protocol, which match neither a Redis command nor HTTP's upper-case {@code PUT}. */
    private static final ByteBuffer START = StandardCharsets.US_ASCII.encode("put ");

    /** Called by {@link java.util.ServiceLoader}. */
    public LineProtocol() {}

    @Override
    public String name() {
        return "lines";
    }

    @Override
    public Match match(ByteBuffer start) {
        int different = start.mismatch(START);
        if (different < 0 || different == START.remaining()) {
            return Match.YES;
        }
        return different == start.remaining() ? Match.UNDECIDED : Match.NO;
    }

    @Override
    public ByteHandler connected(ByteConnection connection) {
        return new LineProtocolHandler(connection);
    }
}
