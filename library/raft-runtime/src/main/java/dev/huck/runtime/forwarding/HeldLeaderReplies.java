package dev.huck.runtime.forwarding;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Holds the leader's replies to forwarded writes that this node prefers to answer itself when it applies them. A held
 * reply is used if this node falls behind, or receives the entry as part of a snapshot. For one thread only.
 */
public final class HeldLeaderReplies<W> {
    /** How long a client waits for this node to apply the write before it gets the leader's reply, in nanoseconds. */
    private static final long HOLD_TIMEOUT_NANOS = 1_000_000_000L;

    /** When the held replies exceed this size, the oldest are released early, so that long replies do not pile up. */
    private static final long MAX_HELD_BYTES = 8 << 20;

    /** The leader's reply to a write, and the log index that the reply reflects. */
    @SuppressWarnings("ArrayRecordComponent") // these records are never compared, so array equality does not matter
    public record HeldReply<W>(W write, long index, byte[] reply, long until) {}

    private final Deque<HeldReply<W>> held = new ArrayDeque<>();
    private final Predicate<W> isAnswered;
    private long bytes;

    public HeldLeaderReplies(Predicate<W> isAnswered) {
        this.isAnswered = isAnswered;
    }

    public void hold(W write, long index, byte[] reply, long now) {
        held.add(new HeldReply<>(write, index, reply, now + HOLD_TIMEOUT_NANOS));
        bytes += reply.length;
    }

    /** Whether a reply is held for an entry after the given index. */
    public boolean hasReplyAfter(long index) {
        return !held.isEmpty() && held.getLast().index > index;
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /**
     * Passes on the replies that need not be held any longer, and forgets them.
     *
     * @param applied the last entry that this node has applied
     */
    public void release(long applied, long now, Consumer<HeldReply<W>> action) {
        while (!held.isEmpty()) {
            HeldReply<W> first = held.getFirst();
            if (!isAnswered.test(first.write)
                    && first.index > applied
                    && now - first.until < 0
                    && bytes <= MAX_HELD_BYTES) {
                return;
            }
            bytes -= first.reply.length;
            action.accept(held.removeFirst());
        }
    }
}
