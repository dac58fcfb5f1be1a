package dev.huck.runtime.machine;

import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.internal.ReservedErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Counts the writes that have failed by a fault of the program, and the timers that have failed or wait for room, for the health. */
public final class FailedWrites {
    private static final Duration REPORTED_FOR = Duration.ofMinutes(10);
    private static final Set<String> NO_ROOM = Set.of("OOM", "TIMERSFULL", "FEEDFULL");

    /** The last failure, and the number of those that have followed each other within the reported time. */
    private record Last(long count, String what, long index, Instant time) {}

    private volatile @Nullable Last last;

    /** How many failures of the last failure's entry were counted. */
    private int counted;

    /** How many failures this run of the current entry has had. */
    private int inEntry;

    void beginEntry() {
        inEntry = 0;
    }

    void add(String command, WriteContext context) {
        record("'" + command + "'", context);
    }

    void add(SchemaAware.TimerOutcome timer, WriteContext context) {
        String error = timer.error();
        if (error == null || error.equals(ReservedErrors.MIGRATING)) {
            return;
        }
        String code = ReservedErrors.code(error);
        String call = "a timer's call of '" + timer.command().name() + "'";
        record(NO_ROOM.contains(code) ? call + ", which got " + code + " and stays due," : call, context);
    }

    private void record(String what, WriteContext context) {
        Last before = last;
        inEntry++;
        if (before != null
                && (context.index() < before.index || (context.index() == before.index && inEntry <= counted))) {
            return; // A rebuild repeats the write.
        }
        counted = inEntry;
        Instant time = context.wallTime();
        last = new Last(before != null && isReported(before, time) ? before.count + 1 : 1, what, context.index(), time);
    }

    private static boolean isReported(Last failure, Instant now) {
        return now.isBefore(failure.time.plus(REPORTED_FOR));
    }

    /** Returns the end of a sentence about the recent failures; null if there are none. Thread-safe. */
    public @Nullable String describe(Instant now) {
        Last failure = last;
        return failure == null || !isReported(failure, now)
                ? null
                : failure.count + (failure.count == 1 ? " failed write: " : " failed writes, of which the last was ")
                        + failure.what + " at index " + failure.index;
    }
}
