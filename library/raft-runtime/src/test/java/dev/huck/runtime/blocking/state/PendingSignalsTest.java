package dev.huck.runtime.blocking.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.blocking.state.PendingSignals.WakeSignal;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests that the signals of a command take bounded memory, and yet cause the same retries as a plain queue. */
class PendingSignalsTest {
    /** No command is blocked on topic 0. */
    private final PendingSignals signals = new PendingSignals(topic -> topic.get(0) != 0);

    private static byte[] topic(int number) {
        return new byte[] {(byte) number};
    }

    private int drain() {
        int count = 0;
        while (signals.poll() != null) {
            count++;
        }
        return count;
    }

    @Test
    void awaitedSignalsKeepTheirOrderAndNumber() {
        SplittableRandom random = new SplittableRandom(88);
        ArrayDeque<WakeSignal> expected = new ArrayDeque<>();
        for (int command = 0; command < 20_000; command++) {
            boolean blocks = random.nextInt(4) == 0;
            int mark = blocks ? signals.mark() : 0;
            for (int left = random.nextInt(4); left > 0; left--) {
                int number = random.nextInt(3);
                boolean all = random.nextInt(4) == 0;
                signals.add(topic(number), all);
                if (number != 0 && !blocks) {
                    expected.add(new WakeSignal(ByteBuffer.wrap(topic(number)), all));
                }
            }
            if (blocks) {
                signals.rewind(mark);
            }
            for (int left = random.nextInt(3); left > 0; left--) {
                assertEquals(expected.poll(), signals.poll());
            }
        }
    }

    @Test
    void signalThatNoCommandAwaitsIsNotKept() {
        signals.add(topic(0), true);
        assertTrue(signals.isEmpty());
    }

    @Test
    void oneTopicMayBeSignalledAnyNumberOfTimes() {
        for (int i = 0; i < PendingSignals.MAX_RUNS + 10; i++) {
            signals.add(topic(1), true);
        }
        assertEquals(PendingSignals.MAX_RUNS + 10, drain());
    }

    @Test
    void beyondTheLimitOnlyNewSignalsAreAdded() {
        for (int i = 0; i < PendingSignals.MAX_RUNS; i++) {
            signals.add(topic(1 + i % 2), true);
        }
        signals.add(topic(1), true);
        signals.add(topic(3), true);
        assertEquals(PendingSignals.MAX_RUNS + 1, drain());
    }
}
