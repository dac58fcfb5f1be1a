package dev.huck.runtime.reply;

import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ClientConnection;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One part of what a group sends to a client whose connection uses several groups.
 *
 * @param bytes in the format of {@link ReplyCodec}; empty for a command without a reply
 * @param whenSent the task of {@link Type#DELIVERY_CHECK}; otherwise it does nothing
 * @param writer writes the output in the place of the bytes, on the client's own node; otherwise null
 */
public record RecordedOutput(
        Type type,
        byte[] bytes,
        Runnable whenSent,
        @Nullable Consumer<ClientConnection> writer) {
    private static final byte[] NO_BYTES = {};

    /** The answer to a command without a reply. */
    public static final RecordedOutput EMPTY = empty(Type.REPLY);

    /** The reply to most writes, which all commands share. */
    static final RecordedOutput OK = new RecordedOutput(Type.REPLY, ReplyCodec.OK);

    /** The memory of an output beside its bytes. */
    private static final int OVERHEAD_BYTES = 48;

    /** The types of output. The relay's frames contain their ordinals. */
    public enum Type {
        /** The reply to the oldest unanswered command. */
        REPLY,
        /** Instead of a reply: the command hands the connection over to another protocol. */
        TAKEOVER,
        /** A message that is no reply, such as a pub/sub message. */
        PUSH,
        /** The keys that a caching client must forget, as an array; null for all keys. */
        INVALIDATION,
        /** A task that must run once all earlier output has been sent to the client. */
        DELIVERY_CHECK
    }

    public RecordedOutput(Type type, byte[] bytes) {
        this(type, bytes, () -> {}, null);
    }

    public static RecordedOutput empty(Type type) {
        return new RecordedOutput(type, NO_BYTES);
    }

    public static RecordedOutput error(String message) {
        return new RecordedOutput(Type.REPLY, ReplyCodec.encoded(message));
    }

    public static RecordedOutput deliveryCheck(Runnable task) {
        return new RecordedOutput(Type.DELIVERY_CHECK, NO_BYTES, task, null);
    }

    /** Returns the message that invalidates keys, or all keys for null. */
    public static RecordedOutput invalidation(@Nullable List<byte[]> keys) {
        ReplyCodec codec = new ReplyCodec();
        codec.value(keys);
        return new RecordedOutput(Type.INVALIDATION, codec.take().get(0));
    }

    /** Returns a copy that the given function writes. */
    public RecordedOutput writtenBy(Consumer<ClientConnection> function) {
        return new RecordedOutput(type, bytes, whenSent, function);
    }

    /** Writes this output in the client's protocol. A takeover and an invalidation need a {@link #writer}. */
    public void writeTo(ClientConnection client) {
        if (writer != null) {
            writer.accept(client);
        } else if (type == Type.DELIVERY_CHECK) {
            client.flush();
            client.whenSent(whenSent);
        } else if (Arrays.equals(bytes, ReplyCodec.OK)) {
            client.replies().ok();
        } else {
            ReplyCodec.replay(bytes, client.replies());
        }
    }

    /** Returns the message of an error reply; null for any other output. */
    public @Nullable String errorMessage() {
        return ReplyCodec.errorOf(bytes);
    }

    /** Whether this output answers a command. */
    public boolean isAnswer() {
        return type == Type.REPLY || type == Type.TAKEOVER;
    }

    /** Whether this output is sent although the client has not asked for it. */
    public boolean isMessage() {
        return type == Type.PUSH || type == Type.INVALIDATION;
    }

    /** Returns the bytes that this output counts for in flow control. */
    public long cost() {
        return OVERHEAD_BYTES + (long) bytes.length;
    }

    /** Returns the keys of an {@link Type#INVALIDATION}; null for all keys. */
    public @Nullable List<byte[]> keys() {
        return decode() instanceof Result.Array keys
                ? keys.elements().stream()
                        .map(key -> ((Result.Bulk) key).bytes())
                        .toList()
                : null;
    }

    /** Decodes the bytes, which must not be empty. */
    public Result decode() {
        ReplyResultCollector collector = new ReplyResultCollector();
        ReplyCodec.replay(bytes, collector);
        return collector.take().get(0).result();
    }
}
