package dev.huck.bench.load.protocol;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Counts the replies on a connection, however its bytes are split. */
public interface ProtocolReplyCounter {
    /**
     * Processes all available bytes.
     *
     * @return the number of replies that these bytes complete
     */
    int count(ByteBuffer in) throws IOException;
}
