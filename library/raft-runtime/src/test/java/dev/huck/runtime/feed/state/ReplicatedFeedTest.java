package dev.huck.runtime.feed.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.btree.TreeFactory;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Snapshot;
import dev.huck.runtime.feed.state.RetainedEvents.Event;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class ReplicatedFeedTest {
    private ReplicatedFeed feed = new ReplicatedFeed(TreeFactory.HEAP);

    private static byte[] bytes(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static ReplicatedFeed restored(Snapshot snapshot) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes(snapshot)));
        assertEquals(ReplicatedFeed.FORMAT, in.readByte());
        ReplicatedFeed copy = new ReplicatedFeed(TreeFactory.HEAP);
        copy.read(in, true);
        return copy;
    }

    private static void assertRefused(String beginning, Executable action) {
        String error = assertThrows(CommandException.class, action).getMessage();
        assertTrue(error.startsWith(beginning), error);
    }

    @Test
    void unusedFeedAddsNothingToSnapshotsOrMetrics() throws IOException {
        assertEquals(0, bytes(feed.capture()).length);
        assertEquals(List.of(), feed.measurements());
    }

    @Test
    void randomHistoryWithSnapshotsAgreesWithAModel() throws IOException {
        Random random = new Random(1);
        TreeMap<Long, byte[]> model = new TreeMap<>();
        long earliest = 0;
        feed.events().retain(2_000);
        for (int step = 1; step < 5_000; step++) {
            byte[] content = new byte[random.nextInt(random.nextInt(50) == 0 ? 3_000 : 100)];
            random.nextBytes(content);
            long position = feed.events().append(content, 1 + step / 7, step * 1_000L);
            assertEquals(step == 1 || step % 7 == 0 ? step * 1_000L : model.lastKey() + 1, position);
            model.put(position, content);
            while (model.size() > 1
                    && model.values().stream()
                                    .mapToLong(each -> each.length + 64L)
                                    .sum()
                            > 2_000) {
                earliest = model.pollFirstEntry().getKey();
            }
            if (random.nextInt(60) == 0) {
                feed = restored(feed.capture());
            }
            for (long after = earliest; after < position; ) {
                List<Event> batch = feed.events().after(after, 3, random.nextInt(1_000));
                assertTrue(!batch.isEmpty() && batch.size() <= 3);
                for (Event event : batch) {
                    assertEquals(model.higherKey(after), event.position());
                    assertArrayEquals(model.get(event.position()), event.content());
                    after = event.position();
                }
            }
            long tooLate = earliest - 1;
            assertRefused("TRIMMED " + earliest + " ", () -> feed.events().after(tooLate, 1, 1));
        }
    }

    @Test
    void restoredFeedNeitherRepeatsNorAcceptsAnUndonePosition() throws IOException {
        long kept = feed.events().append(new byte[1], 1, 1_000);
        Snapshot backup = feed.capture();
        long undone = feed.events().append(new byte[1], 1, 9_000);
        feed = restored(backup);
        assertRefused("UNDONE " + kept + " ", () -> feed.events().after(undone, 1, 1));
        assertTrue(feed.events().append(new byte[1], 2, 2_000) > undone, "although the clock is behind");
        assertRefused("UNDONE " + kept + " ", () -> feed.events().after(undone, 1, 1));
        assertRefused("UNDONE " + kept + " ", () -> feed.commit("relay", undone));
    }

    @Test
    void lateCommitDoesNotMoveAConsumerBack() throws IOException {
        long first = feed.events().append(new byte[1], 1, 1_000);
        long second = feed.events().append(new byte[1], 1, 1_001);
        feed.commit("relay", second);
        assertEquals(second, feed.commit("relay", first));
        assertEquals(second, restored(feed.capture()).position("relay"));
    }

    @Test
    void limitOfConsumersRefusesOnlyNewNames() {
        for (int i = 0; i < ReplicatedFeed.MAX_CONSUMERS; i++) {
            feed.commit("c" + i, 0);
        }
        assertRefused("ERR a feed has at most", () -> feed.commit("further", 0));
        assertEquals(0, feed.commit("c0", 0));
    }
}
