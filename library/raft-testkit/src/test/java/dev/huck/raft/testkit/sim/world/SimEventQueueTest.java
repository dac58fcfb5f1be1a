package dev.huck.raft.testkit.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Comparator;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

class SimEventQueueTest {
    private final SimEventQueue queue = new SimEventQueue();
    private final PriorityQueue<SimEvent> expected = new PriorityQueue<>(
            Comparator.<SimEvent>comparingLong(event -> event.at).thenComparingLong(event -> event.sequence));

    @Test
    void eventsAreOrderedByTimeThenByCreationOrder() {
        SimRandom random = new SimRandom(1);
        for (int i = 0; i < 20_000; i++) {
            // The queue grows to thousands of events and shrinks again.
            if (random.chance(i < 10_000 ? 0.7 : 0.3)) {
                SimEvent event =
                        new SimEvent(random.nextLong(500), i, SimEvent.EventType.CONTROL, -1, 0, null, () -> {});
                queue.add(event);
                expected.add(event);
            } else {
                assertEquals(expected.poll(), queue.poll());
            }
        }
        while (!expected.isEmpty()) {
            assertEquals(expected.poll(), queue.poll());
        }
        assertNull(queue.poll());
    }
}
