package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.util.List;

/** The wire protocol of a load: encodes its requests and creates counters for its replies. */
public interface LoadProtocol {
    /** Returns the length of the longest request, in bytes. */
    int maxRequestBytes();

    /** Writes the next request to the buffer. */
    void writeNextRequest(ByteBuffer out);

    /** Creates the reply counter for a new connection. */
    ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors);

    /** Returns the requests that a new connection must send first, one at a time. Each request has one reply. */
    default List<byte[]> handshakeRequests() {
        return List.of();
    }

    /** Returns the protocol that writes the requests for the load's target with this index. */
    default LoadProtocol forTarget(int index) {
        return this;
    }
}
