package dev.huck.raft.core.testing;

import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.testing.TestTransport;
import java.util.function.BiConsumer;

/** A transport that passes the message of each frame to the test at once, with its destination address. */
public final class DecodingTransport extends TestTransport {
    public DecodingTransport(BiConsumer<String, PeerMessage> sent) {
        super((address, frame) -> {
            try {
                sent.accept(address, PeerCodec.decode(frame).message());
            } catch (MalformedFrameException e) {
                throw new AssertionError(e);
            }
        });
    }
}
