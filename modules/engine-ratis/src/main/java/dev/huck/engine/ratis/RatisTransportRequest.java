package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import java.nio.ByteBuffer;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a command for another member's transport as a stale read. The first byte is 0, which distinguishes the
 * request from an invitation.
 */
final class RatisTransportRequest {
    private RatisTransportRequest() {}

    static Message encode(Command command) {
        ByteBuffer bytes = ByteBuffer.allocate(1 + command.encodedLength()).put((byte) 0);
        command.encode(bytes);
        return Message.valueOf(ByteString.copyFrom(bytes.flip()));
    }

    /** Returns the command; null if the message is of another kind. */
    static @Nullable Command decode(Message message) {
        ByteBuffer bytes = ByteBuffer.wrap(message.getContent().toByteArray());
        return bytes.hasRemaining() && bytes.get() == 0 ? Command.decode(bytes) : null;
    }
}
