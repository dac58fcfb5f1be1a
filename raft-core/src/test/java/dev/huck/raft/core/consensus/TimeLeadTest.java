package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.ReplicatedTime;
import dev.huck.runtime.entry.TimeOfDay;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What becomes of replicated time when the clocks are set back. */
class TimeLeadTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long HOUR = 3_600 * SECOND;
    private static final long START = 1_800_000_000L * SECOND;

    private ReplicatedTime time = new ReplicatedTime(START, 0, 0);
    private int protocol = LogEntryCodec.LEAD_PROTOCOL;
    private long now;

    /** Lets time pass, and appends an entry by a wall clock with the given error. */
    private byte[] append(long after, long error) {
        now += after;
        long wall = START + now + error;
        byte[] payload = time.stamped(LogEntryCodec.noop(0), new TimeOfDay(wall, true), 0, now, protocol);
        time.observe(payload, now, protocol);
        return payload;
    }

    @Test
    void wallTimeIsRightAtOnceAndTheLeadIsGoneAfterTenTimesItsLength() {
        append(SECOND, HOUR);
        byte[] corrected = append(10 * SECOND, 0);
        assertEquals(START + now, LogEntryCodec.wallStamp(corrected));
        assertEquals(HOUR - SECOND, LogEntryCodec.lead(corrected));
        assertEquals(HOUR / 2 - SECOND, LogEntryCodec.lead(append(5 * HOUR, 0)));
        byte[] last = append(5 * HOUR, 0);
        assertEquals(0, LogEntryCodec.lead(last));
        assertEquals(START + now, LogEntryCodec.stamp(last));
    }

    @Test
    void idleLogNeedsOneEntryWhenALeadAppearsAndOneWhenItIsGone() {
        append(SECOND, HOUR);
        int entries = 0;
        for (int minute = 0; minute < 12 * 60; minute++) {
            now += 60 * SECOND;
            if (time.isOutdated(new TimeOfDay(START + now, true), now, protocol)) {
                assertEquals(entries++ == 0, LogEntryCodec.lead(append(0, 0)) > 0);
            }
        }
        assertEquals(2, entries);
    }

    @Test
    void leadOfYearsStaysAndLengthensNoDuration() {
        append(SECOND, 20_000 * HOUR);
        assertEquals(20_000 * HOUR, LogEntryCodec.lead(append(SECOND, 0)));
        assertEquals(20_000 * HOUR, LogEntryCodec.lead(append(100 * HOUR, 0)));
    }

    @Test
    void leaderThatHasReadNoClockContinuesTheWallTimeOfItsLog() {
        append(SECOND, HOUR);
        byte[] last = append(SECOND, 0);
        time = new ReplicatedTime(LogEntryCodec.stampEnd(last), LogEntryCodec.lead(last), 0);
        assertEquals(
                LogEntryCodec.wallStamp(last) + 1 + SECOND,
                LogEntryCodec.wallStamp(time.stamped(LogEntryCodec.noop(0), TimeOfDay.UNKNOWN, 0, SECOND, protocol)));
    }

    @Test
    void earlierProtocolGetsNoLeadAndKeepsItsPace() {
        protocol = LogEntryCodec.LEAD_PROTOCOL - 1;
        append(SECOND, HOUR);
        byte[] next = append(HOUR, 0);
        assertEquals(0, LogEntryCodec.lead(next));
        assertEquals(START + now + HOUR, LogEntryCodec.stamp(next));
    }

    @Test
    void timeNeverGoesBackNorOutrunsRealTimeUnlessTheClocksDo() {
        SplittableRandom random = new SplittableRandom(89);
        long error = 0;
        byte[] last = append(SECOND, 0);
        for (int i = 0; i < 20_000; i++) {
            if (random.nextInt(20) == 0) {
                error = random.nextBoolean() ? 0 : (long) (random.nextGaussian() * Math.pow(10, random.nextInt(6, 17)));
            }
            long passed = 10 + (long) Math.pow(10, random.nextDouble(12));
            byte[] next = append(passed, error);
            long wall = START + now + error;
            long advance = LogEntryCodec.stamp(next) - LogEntryCodec.stamp(last);
            assertTrue(advance >= passed - passed / 10, "step " + i);
            assertTrue(advance <= passed || LogEntryCodec.stamp(next) == wall, "step " + i);
            assertTrue(LogEntryCodec.wallStamp(next) >= wall, "step " + i);
            assertTrue(LogEntryCodec.wallStamp(next) <= wall + SECOND, "step " + i);
            last = next;
        }
    }
}
