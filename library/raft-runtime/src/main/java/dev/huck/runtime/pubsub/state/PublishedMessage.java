package dev.huck.runtime.pubsub.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A pub/sub message for an ordinary channel or for a Redis Cluster shard channel, or a gap, which stands for messages that
 * were dropped.
 *
 * @param channel for a gap, a prefix of the channels of all dropped messages
 * @param source null unless a shard has passed the message on to the default group; for a gap, that of its last message
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record PublishedMessage(
        byte[] channel,
        byte[] content,
        boolean isSharded,
        @Nullable MessageSource source,
        boolean isGap) {
    /** The approximate memory of the objects around a queued message, in bytes. */
    private static final int OVERHEAD_BYTES = 160;

    private static final int MAX_PREFIX_BYTES = 256;

    public PublishedMessage(byte[] channel, byte[] content, boolean isSharded) {
        this(channel, content, isSharded, null, false);
    }

    /** Returns the approximate memory of this message while it is queued, in bytes. */
    public long bytes() {
        return OVERHEAD_BYTES + (long) channel.length + content.length;
    }

    public PublishedMessage withSource(MessageSource from) {
        return new PublishedMessage(channel, content, isSharded, from, isGap);
    }

    /** Returns the gap that stands for this message, and for the messages of an earlier gap. */
    public PublishedMessage droppedAfter(@Nullable PublishedMessage earlier) {
        int differs = earlier == null ? -1 : Arrays.mismatch(channel, earlier.channel);
        int length = Math.min(MAX_PREFIX_BYTES, differs < 0 ? channel.length : differs);
        return new PublishedMessage(Arrays.copyOf(channel, length), new byte[0], false, source, true);
    }
}
