package dev.huck.raft.core.group.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.core.engine.reply.RecordedOutput;
import dev.huck.raft.core.engine.reply.ReplyCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReplyMergerTest {
    private final ReplyMerger merger = new ReplyMerger();
    private final List<String> written = new ArrayList<>();
    private long releasedBytes;

    private static ReplyMerger.Item item(String text) {
        return new ReplyMerger.Item(RecordedOutput.error(text), null, null);
    }

    private void take() {
        ReplyMerger.Batch batch = merger.take();
        if (batch != null) {
            batch.items()
                    .forEach(
                            item -> written.add(ReplyCodec.errorOf(item.output().bytes())));
            releasedBytes += batch.reservedBytes();
        }
    }

    @Test
    void repliesAndTheirMessagesKeepTheOrderOfTheCommands() {
        SplittableRandom random = new SplittableRandom(1);
        List<ReplyMerger.Slot> slots = new ArrayList<>();
        List<Integer> unanswered = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            slots.add(merger.reserve(10));
            unanswered.add(i);
            expected.addAll(List.of("ERR before " + i, "ERR reply " + i, "ERR after " + i));
        }
        while (!unanswered.isEmpty()) {
            int i = unanswered.remove(random.nextInt(Math.min(5, unanswered.size())));
            merger.addBefore(slots.get(i), item("ERR before " + i));
            take();
            slots.get(i).accept(item("ERR reply " + i));
            merger.addAfter(slots.get(i), item("ERR after " + i));
            take();
        }
        assertEquals(expected, written);
        assertEquals(2000, releasedBytes);
        assertEquals(0, merger.waitingBytes());
    }

    @Test
    void messageDoesNotWaitForTheReplyToALaterCommand() {
        ReplyMerger.Slot answered = merger.reserve(0);
        merger.reserve(0);
        answered.accept(item("ERR reply"));
        take();
        merger.addAfter(answered, item("ERR message"));
        take();
        assertEquals(List.of("ERR reply", "ERR message"), written);
    }
}
