package dev.huck.transport.redcon.service;

import dev.huck.raft.api.spi.Protocol;
import dev.huck.raft.api.spi.Protocol.Match;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects from a client's first bytes which protocol the client speaks. Each connection has its own detector, used on
 * its event loop.
 */
public final class ProtocolDetector {
    private static final Logger log = LoggerFactory.getLogger(ProtocolDetector.class);

    /** A protocol that is still undecided after this many bytes is ruled out. */
    private static final int MAX_PREFIX_BYTES = 4 << 10;

    /** The protocols that have not been ruled out yet. */
    private List<Protocol> candidates;

    public ProtocolDetector(List<Protocol> protocols) {
        this.candidates = protocols;
    }

    /** Whether more bytes may still identify a protocol. */
    public boolean isUndecided() {
        return !candidates.isEmpty();
    }

    /**
     * Matches the client's first bytes against the remaining protocols.
     *
     * @param start all bytes received so far, at least one
     * @return the client's protocol; null if no protocol has recognised the bytes so far
     */
    public @Nullable Protocol detect(ByteBuf start) {
        if (candidates.isEmpty()) {
            return null;
        }
        int length = Math.min(MAX_PREFIX_BYTES, start.readableBytes());
        List<Protocol> left = new ArrayList<>();
        for (Protocol each : candidates) {
            Match match = match(each, start, length);
            if (match == Match.YES) {
                return each;
            }
            if (match == Match.UNDECIDED) {
                left.add(each);
            }
        }
        candidates = length < MAX_PREFIX_BYTES ? left : List.of();
        return null;
    }

    /**
     * Asks one protocol. An exception counts as no match, so that a faulty protocol does not lock out the clients of
     * other protocols.
     */
    private static Match match(Protocol protocol, ByteBuf start, int length) {
        try {
            return protocol.match(start.nioBuffer(start.readerIndex(), length).asReadOnlyBuffer());
        } catch (RuntimeException | Error e) {
            log.error("protocol {} threw an exception while matching a client's first bytes", protocol.name(), e);
            return Match.NO;
        }
    }
}
