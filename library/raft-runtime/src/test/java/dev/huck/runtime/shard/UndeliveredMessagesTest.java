package dev.huck.runtime.shard;

import static dev.huck.raft.api.Answer.Outcome.ANSWERED;
import static dev.huck.raft.api.Answer.Outcome.REFUSED;
import static dev.huck.raft.api.Answer.Outcome.UNKNOWN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.SharedBudget;
import dev.huck.runtime.pubsub.state.MessageSource;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that each message of a shard is either passed on to the default group, or covered by a gap. */
class UndeliveredMessagesTest {
    private final SharedBudget budget = new SharedBudget(1 << 20);
    private long delivered;
    private final UndeliveredMessages messages = new UndeliveredMessages(budget, source -> source.index() <= delivered);

    private void add(int count, int bytes) {
        for (int index = 1; index <= count; index++) {
            PublishedMessage message = new PublishedMessage(("ch" + index).getBytes(UTF_8), new byte[bytes], false);
            messages.add(message.withSource(new MessageSource(1, 1, index, 1)), 0);
        }
    }

    private String nextBatch(boolean isLeader) {
        return messages.nextBatch(isLeader).stream()
                .map(each -> (each.isGap() ? "gap " : "") + new String(each.channel(), UTF_8))
                .toList()
                .toString();
    }

    @Test
    void oldestMessagesBecomeAGapWhenTheBudgetIsUsedUp() {
        add(9, 400_000);
        assertTrue(budget.held() <= budget.limit());
        assertEquals("[gap ch, ch7]", nextBatch(true));
        messages.onSent(messages.nextBatch(true), List.of(ANSWERED, ANSWERED));
        assertEquals("[ch8]", nextBatch(true));
    }

    @Test
    void followerForgetsWhatItsNodeHasDelivered() {
        add(9, 400_000);
        assertEquals("[]", nextBatch(false));
        delivered = 9;
        messages.prune(0);
        assertEquals("[]", nextBatch(true));
        assertEquals(0, budget.held());
    }

    @Test
    void oldMessagesBecomeAGap() {
        add(1, 10);
        messages.prune(TimeUnit.MINUTES.toNanos(1));
        assertEquals("[gap ch1]", nextBatch(true));
    }

    @Test
    void failedMessagesAtTheEndOfABatchAreSentAgain() {
        add(3, 10);
        messages.onSent(messages.nextBatch(true), List.of(ANSWERED, UNKNOWN, REFUSED));
        assertEquals("[ch2, ch3]", nextBatch(true));
    }

    @Test
    void overtakenMessageBecomesAGapThatEvenAFormerLeaderSends() {
        add(3, 10);
        messages.onSent(messages.nextBatch(true), List.of(ANSWERED, REFUSED, ANSWERED));
        delivered = 3;
        messages.prune(0);
        assertEquals("[gap ch2]", nextBatch(false));
        messages.onSent(messages.nextBatch(false), List.of(ANSWERED));
        assertEquals("[]", nextBatch(true));
    }
}
