package dev.huck.runtime.pubsub.state;

import dev.huck.common.SharedBudget;
import dev.huck.runtime.memory.BudgetReservation;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that the running command has published. They are delivered only when the command has ended, because it may
 * still block or fail, and its client's reply is half written. Messages that exceed the node's budget become a
 * {@linkplain PublishedMessage#isGap gap}. Nothing here affects the replicated state. State machine thread only.
 */
public final class PendingMessages {
    /** Up to this size, keeping the messages costs less than looking for their receivers or counting them. */
    private static final long UNCHECKED_BYTES = 64 << 10;

    /** @param ordinal the message's number among those of its entry, from 1; the same on every node */
    public record Numbered(PublishedMessage message, int ordinal) {}

    private final Predicate<PublishedMessage> hasReceiver;
    private final BudgetReservation memory;
    private final ArrayDeque<Numbered> messages = new ArrayDeque<>();
    private @Nullable Numbered gap;
    private long bytes;
    private int publishedInEntry;

    /** @param hasReceiver tells whether anything on this node would receive a message */
    public PendingMessages(Predicate<PublishedMessage> hasReceiver, SharedBudget budget) {
        this.hasReceiver = hasReceiver;
        this.memory = new BudgetReservation(budget, UNCHECKED_BYTES);
    }

    public void beginEntry() {
        publishedInEntry = 0;
    }

    public void add(PublishedMessage message) {
        publishedInEntry++;
        long needed = bytes + message.bytes();
        if ((gap != null || needed > UNCHECKED_BYTES) && !hasReceiver.test(message)) {
            return;
        }
        // A single message always fits, because the command has held it too.
        if (gap == null && (memory.tryResize(needed) || messages.isEmpty())) {
            messages.add(new Numbered(message, publishedInEntry));
            bytes = needed;
        } else {
            gap = new Numbered(message.droppedAfter(gap == null ? null : gap.message), publishedInEntry);
        }
    }

    public boolean isEmpty() {
        return messages.isEmpty() && gap == null;
    }

    /** Removes and returns the next message; null if no message remains. */
    public @Nullable Numbered poll() {
        Numbered next = messages.poll();
        if (next == null) {
            next = gap;
            gap = null;
        } else {
            release(next);
        }
        return next;
    }

    /** Returns the position to which {@link #rewind} can return. */
    public int mark() {
        return publishedInEntry;
    }

    /** Discards the messages that were added after a mark. */
    public void rewind(int mark) {
        while (!messages.isEmpty() && messages.getLast().ordinal > mark) {
            release(messages.removeLast());
        }
        gap = gap == null || mark == 0 ? null : new Numbered(gap.message, Math.min(gap.ordinal, mark));
        publishedInEntry = mark;
    }

    private void release(Numbered removed) {
        bytes -= removed.message.bytes();
        memory.tryResize(bytes);
    }
}
