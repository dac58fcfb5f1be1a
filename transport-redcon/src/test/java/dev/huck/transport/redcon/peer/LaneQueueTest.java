package dev.huck.transport.redcon.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LaneQueueTest {
    private static final int LONG = 1 << 20;
    private static final byte[] BYTES = new byte[LONG];

    private final LaneQueue lane = new LaneQueue(64L * LONG);

    private static OutboundFrame frame(long group, int length) {
        return OutboundFrame.of(group, List.of(ByteBuffer.wrap(BYTES, 0, length)));
    }

    private void fillWithGroupsThatCatchUp() {
        for (int group = 1; group <= 64; group++) {
            assertTrue(lane.offer(frame(group, LONG)));
        }
    }

    @Test
    void fullLaneStillTakesTheDefaultGroupAndOneShortFrameOfEachGroup() {
        fillWithGroupsThatCatchUp();

        assertFalse(lane.offer(frame(65, LONG)));
        assertTrue(lane.offer(frame(65, 100)));
        assertFalse(lane.offer(frame(65, 100)));
        for (int i = 0; i < 64; i++) {
            assertTrue(lane.offer(frame(0, LONG)));
        }
        assertFalse(lane.offer(frame(0, 1)));
    }

    @Test
    void shortFrameWaitsForAtMostOneLongFrame() {
        fillWithGroupsThatCatchUp();

        for (int i = 0; i < 20; i++) {
            lane.poll();
            OutboundFrame urgent = frame(i % 2 == 0 ? 0 : 100, 100);
            lane.offer(urgent);
            assertTrue(Stream.generate(lane::poll).limit(2).anyMatch(urgent::equals));
        }
    }

    @Test
    void shortFramesDoNotStarveLongFrames() {
        fillWithGroupsThatCatchUp();
        for (int i = 0; i < 1_000; i++) {
            lane.offer(frame(0, LONG / 16));
        }

        int longFrames = 0;
        for (int i = 0; i < 10 * 17; i++) {
            longFrames += lane.poll().group() == 0 ? 0 : 1;
        }
        assertEquals(10, longFrames);
    }

    @Test
    void framesOfEachGroupKeepTheirOrder() {
        Random random = new Random(1);
        Map<Long, ArrayDeque<OutboundFrame>> expected = new HashMap<>();
        for (int step = 0; step < 20_000; step++) {
            if (step < 10_000 && random.nextInt(3) > 0) {
                OutboundFrame frame = frame(random.nextInt(5), 1 << random.nextInt(21));
                if (lane.offer(frame)) {
                    expected.computeIfAbsent(frame.group(), none -> new ArrayDeque<>())
                            .add(frame);
                }
            } else if (expected.values().stream().allMatch(ArrayDeque::isEmpty)) {
                assertNull(lane.poll());
            } else {
                OutboundFrame frame = lane.poll();
                assertSame(expected.get(frame.group()).remove(), frame);
            }
        }
        assertNull(lane.poll());
    }
}
