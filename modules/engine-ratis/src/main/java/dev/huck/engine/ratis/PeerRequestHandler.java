package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.Transport;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and answers the requests that members send to each other as stale reads. The first byte is the request's type,
 * which distinguishes it from the text of an invitation.
 *
 * @param transport answers commands about this node's clients
 * @param frames receives the relay's frames
 */
record PeerRequestHandler(Transport transport, Consumer<byte[]> frames) {
    /** The answer to {@link #supportsGroups}. Older builds answer with an error. */
    static final String SUPPORTED = "supported";

    private static final byte COMMAND = 0;
    private static final byte FRAME = 1;
    private static final byte SUPPORTS_GROUPS = 2;

    /** Returns a request for another member's transport. */
    static Message command(Command command) {
        ByteBuffer bytes = ByteBuffer.allocate(1 + command.encodedLength()).put(COMMAND);
        command.encode(bytes);
        return Message.valueOf(ByteString.copyFrom(bytes.flip()));
    }

    static Message frame(byte[] frame) {
        return Message.valueOf(ByteString.copyFrom(new byte[] {FRAME}).concat(UnsafeByteOperations.unsafeWrap(frame)));
    }

    static Message supportsGroups() {
        return Message.valueOf(ByteString.copyFrom(new byte[] {SUPPORTS_GROUPS}));
    }

    /** Returns the answer; null if the message is of another kind. */
    @Nullable
    Message answer(Message request) {
        ByteString bytes = request.getContent();
        return switch (bytes.isEmpty() ? -1 : bytes.byteAt(0)) {
            case COMMAND ->
                Message.valueOf(transport.answerPeer(
                        Command.decode(ByteBuffer.wrap(bytes.substring(1).toByteArray()))));
            case FRAME -> {
                frames.accept(bytes.substring(1).toByteArray());
                yield Message.EMPTY;
            }
            case SUPPORTS_GROUPS -> Message.valueOf(SUPPORTED);
            default -> null;
        };
    }
}
