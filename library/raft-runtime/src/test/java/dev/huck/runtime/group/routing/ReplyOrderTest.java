package dev.huck.runtime.group.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.huck.runtime.group.routing.ReplyOrder.Slot;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReplyOrderTest {
    private final ReplyOrder order = new ReplyOrder();
    private final List<String> written = new ArrayList<>();

    private static RecordedOutput output(String text) {
        return RecordedOutput.error(text);
    }

    private Slot command() {
        Slot slot = new Slot();
        slot.markExpectedSoon();
        order.add(slot);
        return slot;
    }

    private void take() {
        order.take().forEach(slot -> written.add(slot.output().errorMessage()));
    }

    @Test
    void repliesAndTheirMessagesKeepTheOrderOfTheCommands() {
        SplittableRandom random = new SplittableRandom(1);
        List<Slot> slots = new ArrayList<>();
        List<Integer> unanswered = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            slots.add(command());
            unanswered.add(i);
            expected.addAll(List.of("before " + i, "reply " + i, "after " + i, "last " + i));
        }
        while (!unanswered.isEmpty()) {
            int i = unanswered.remove(/* index */ random.nextInt(Math.min(5, unanswered.size())));
            order.addBefore(slots.get(i), output("before " + i), null);
            take();
            slots.get(i).fill(output("reply " + i), null);
            order.addAfter(slots.get(i), output("after " + i), null);
            order.addAfter(slots.get(i), output("last " + i), null);
            take();
        }
        assertEquals(expected, written);
        assertEquals(0, order.messageBytes());
    }

    @Test
    void messagesDoNotWaitForTheReplyToALaterCommand() {
        Slot answered = command();
        command();
        answered.fill(output("reply"), null);
        take();
        order.addAfter(answered, output("first"), null);
        order.addAfter(answered, output("second"), null);
        assertNull(order.awaitingRestOfBatch());
        take();
        order.addAfter(answered, output("third"), null);
        take();
        assertEquals(List.of("reply", "first", "second", "third"), written);
    }

    @Test
    void longRepliesDoNotWaitForTheRestOfTheirBatch() {
        Slot first = command();
        Slot second = command();
        command();
        first.fill(output("short"), null);
        assertSame(first, order.awaitingRestOfBatch());
        second.fill(output("x".repeat(ReplyQueue.FLUSH_THRESHOLD_BYTES)), null);
        assertNull(order.awaitingRestOfBatch());
    }
}
