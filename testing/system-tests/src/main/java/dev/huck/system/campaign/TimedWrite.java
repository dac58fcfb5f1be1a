package dev.huck.system.campaign;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A string that was written once, to a new key, with the true wall-clock times of the write in milliseconds.
 *
 * @param key the key
 * @param length the length of the value
 * @param expires whether the key was given {@link #TTL_MILLIS}, as a relative or an absolute time
 * @param split whether the command had keys in several slots
 * @param sent when the command was sent
 * @param acknowledged when the reply arrived; {@link #NEVER} if the write may or may not have happened
 */
record TimedWrite(String key, int length, boolean expires, boolean split, long sent, long acknowledged) {
    static final long NEVER = Long.MAX_VALUE;

    /** Longer than any run, and shorter than the jump of a clock by an hour. */
    static final long TTL_MILLIS = TimeUnit.MINUTES.toMillis(50);

    /** The cluster's time may follow a clock that is off by less than this. */
    static final long CLOCK_TOLERANCE_MILLIS = 2_000;

    /** A restore may go back this much further, to keep commands whole that were split among shards. */
    private static final long SPLIT_TOLERANCE_MILLIS = 2_000;

    /** A command without a reply may still be executed this much later. */
    private static final long MAX_DELAY_MILLIS = 30_000;

    static String value(String key, int length) {
        return (key + " ").repeat(length / key.length() + 1).substring(0, length);
    }

    /** Returns what is wrong with data that must have all writes acknowledged before one time, and none sent after another. */
    static List<String> check(List<TimedWrite> writes, Map<String, StoredValue> data, long before, long after) {
        Map<String, List<TimedWrite>> wrong = new TreeMap<>();
        for (TimedWrite write : writes) {
            String fault = write.fault(data.get(write.key), before, after);
            if (fault != null) {
                wrong.computeIfAbsent(fault, none -> new ArrayList<>()).add(write);
            }
        }
        List<String> violations = new ArrayList<>();
        wrong.forEach((fault, some) -> violations.add(some.size() + " of " + writes.size() + " keys " + fault
                + ", from " + some.get(0) + " to " + some.get(some.size() - 1)));
        return violations;
    }

    private String fault(StoredValue stored, long before, long after) {
        if (stored == null) {
            return acknowledged >= before
                    ? null
                    : "are lost, though acknowledged" + (expires ? " and not yet expired" : "");
        } else if (sent > after) {
            return "exist, though sent later";
        } else if (stored.checksum() != StoredValue.checksum(value(key, length))) {
            return "have another value";
        } else if (expires != stored.expiresAt() >= 0) {
            return "have lost or gained an expiry";
        } else if (expires && stored.expiresAt() < sent + TTL_MILLIS - CLOCK_TOLERANCE_MILLIS) {
            return "will expire early";
        } else if (expires && stored.expiresAt() - TTL_MILLIS - CLOCK_TOLERANCE_MILLIS > acknowledged) {
            return "will expire late";
        }
        return null;
    }

    /** Returns the time before which a restore of shards to a moment must have every acknowledged write. */
    static long completeBefore(List<TimedWrite> writes, long moment) {
        return writes.stream()
                        .filter(write -> write.split && write.sent < moment)
                        .filter(write ->
                                (write.acknowledged == NEVER ? write.sent + MAX_DELAY_MILLIS : write.acknowledged)
                                        >= moment)
                        .mapToLong(TimedWrite::sent)
                        .min()
                        .orElse(moment)
                - SPLIT_TOLERANCE_MILLIS;
    }

    @Override
    public String toString() {
        return key + " (sent " + Instant.ofEpochMilli(sent) + ")";
    }
}
