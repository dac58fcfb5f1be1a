package dev.huck.runtime.shard;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Answer;
import dev.huck.runtime.memory.BudgetReservation;
import dev.huck.runtime.pubsub.state.MessageSource;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a shard that its replica does not yet know to be in the default group's log. When they exceed the node's
 * budget or grow too old, the oldest become a {@linkplain PublishedMessage#isGap gap}. Used on the shard's state machine thread.
 */
final class UndeliveredMessages {
    private static final long UNCOUNTED_BYTES = 256 << 10;
    /** The memory of a batch, which is well below what a single connection may have in progress. */
    static final long MAX_BATCH_BYTES = 256 << 10;
    /** Longer than an election. A node that has restarted may no longer recognize older messages as duplicates. */
    private static final long MAX_KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Kept(PublishedMessage message, long since) {}

    private final ArrayDeque<Kept> kept = new ArrayDeque<>();
    private final BudgetReservation memory;
    private final Predicate<MessageSource> isDelivered;
    private long bytes;
    /** Precedes all kept messages. */
    private @Nullable PublishedMessage gap;
    /** Whether later messages have overtaken some of the gap, so that their delivery says nothing about the gap. */
    private boolean isGapOvertaken;

    /** @param isDelivered tells whether this node has delivered a message, or a later one */
    UndeliveredMessages(SharedBudget budget, Predicate<MessageSource> isDelivered) {
        this.memory = new BudgetReservation(budget, UNCOUNTED_BYTES);
        this.isDelivered = isDelivered;
    }

    /** Adds a message that has a source. */
    void add(PublishedMessage message, long now) {
        prune(now);
        kept.add(new Kept(message, now));
        bytes += message.bytes();
        while (!kept.isEmpty() && !memory.tryResize(bytes)) {
            gap = removeFirst().droppedAfter(gap);
        }
    }

    /** Forgets the messages that this node has delivered, and gives up those that are too old. */
    void prune(long now) {
        if (gap != null && !isGapOvertaken && isDelivered.test(sourceOf(gap))) {
            gap = null;
        }
        while (!kept.isEmpty() && isDelivered.test(sourceOf(kept.getFirst().message))) {
            removeFirst();
        }
        while (!kept.isEmpty() && now - kept.getFirst().since > MAX_KEPT_NANOS) {
            gap = removeFirst().droppedAfter(gap);
        }
        memory.tryResize(bytes);
    }

    /** Whether the messages take memory from the node's other shards. */
    boolean usesBudget() {
        return bytes > UNCOUNTED_BYTES;
    }

    /** Returns what this replica has to send next. A follower sends only a gap of which no other replica knows. */
    List<PublishedMessage> nextBatch(boolean isLeader) {
        if (!isLeader) {
            return gap != null && isGapOvertaken ? List.of(gap) : List.of();
        }
        List<PublishedMessage> batch = new ArrayList<>();
        if (gap != null) {
            batch.add(gap);
        }
        long batchBytes = 0;
        for (Kept each : kept) {
            if (batchBytes > MAX_BATCH_BYTES) {
                break;
            }
            batch.add(each.message);
            batchBytes += each.message.bytes();
        }
        return batch;
    }

    /**
     * Handles the outcomes of the messages of a batch. Failed messages stay to be sent again, unless a later message may
     * have overtaken them: the nodes would then drop them as duplicates, so they become a gap.
     */
    void onSent(List<PublishedMessage> batch, List<Answer.Outcome> outcomes) {
        int answered = skip(outcomes, 0, outcome -> outcome == Answer.Outcome.ANSWERED);
        int unknown = skip(outcomes, answered, outcome -> outcome == Answer.Outcome.UNKNOWN);
        int refused = skip(outcomes, unknown, outcome -> outcome == Answer.Outcome.REFUSED);
        boolean isOvertaken = refused < outcomes.size();
        int settled = isOvertaken ? outcomes.size() : answered;
        if (settled > 0) {
            forgetUpTo(sourceOf(batch.get(settled - 1)));
        }
        for (int i = settled - 1; i >= answered; i--) {
            if (outcomes.get(i) != Answer.Outcome.ANSWERED) {
                gap = gap == null ? batch.get(i).droppedAfter(null) : gap.droppedAfter(batch.get(i));
                isGapOvertaken = true;
            }
        }
    }

    private static int skip(List<Answer.Outcome> outcomes, int from, Predicate<Answer.Outcome> matches) {
        int at = from;
        while (at < outcomes.size() && matches.test(outcomes.get(at))) {
            at++;
        }
        return at;
    }

    private void forgetUpTo(MessageSource last) {
        if (gap != null && sourceOf(gap).compareTo(last) <= 0) {
            gap = null;
            isGapOvertaken = false;
        }
        while (!kept.isEmpty() && sourceOf(kept.getFirst().message).compareTo(last) <= 0) {
            removeFirst();
        }
        memory.tryResize(bytes);
    }

    private PublishedMessage removeFirst() {
        PublishedMessage first = kept.remove().message;
        bytes -= first.bytes();
        return first;
    }

    private static MessageSource sourceOf(PublishedMessage message) {
        return Objects.requireNonNull(message.source());
    }
}
