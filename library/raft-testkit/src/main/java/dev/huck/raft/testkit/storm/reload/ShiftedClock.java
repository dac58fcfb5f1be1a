package dev.huck.raft.testkit.storm.reload;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The system clock, a number of steps ahead. {@link CallRewriter} makes reloaded classes call the static methods. */
public final class ShiftedClock extends Clock {
    /** One step changes every field of a date and a time, including the day of the week. */
    private static final Duration STEP = Duration.parse("P400DT7H13M17.123S");

    private static final ThreadLocal<@Nullable Set<String>> CALLERS = new ThreadLocal<>();

    private final Clock base;
    private final int steps;

    private ShiftedClock(Clock base, int steps) {
        this.base = base;
        this.steps = steps;
    }

    /** Adds the places that read a shifted clock on the calling thread to a set; null to stop. */
    public static void recordCallers(@Nullable Set<String> callers) {
        CALLERS.set(callers);
    }

    public static Clock shift(Clock clock, int steps) {
        return new ShiftedClock(clock, steps);
    }

    public static InstantSource shift(InstantSource source, int steps) {
        return new ShiftedClock(source.withZone(ZoneOffset.UTC), steps);
    }

    public static Calendar shift(Calendar calendar, int steps) {
        calendar.setTimeInMillis(currentTimeMillis(steps));
        return calendar;
    }

    public static Clock system(ZoneId zone, int steps) {
        return new ShiftedClock(Clock.system(zone), steps);
    }

    public static Clock system(int steps) {
        return system(ZoneId.systemDefault(), steps);
    }

    public static long currentTimeMillis(int steps) {
        return new ShiftedClock(Clock.systemUTC(), steps).millis();
    }

    @Override
    public Instant instant() {
        Set<String> callers = CALLERS.get();
        if (callers != null) {
            StackWalker.getInstance()
                    .walk(frames -> frames.filter(ShiftedClock::isCaller).findFirst())
                    .ifPresent(frame -> callers.add(frame.getClassName() + "." + frame.getMethodName() + "("
                            + frame.getFileName() + ":" + frame.getLineNumber() + ")"));
        }
        return base.instant().plus(STEP.multipliedBy(steps));
    }

    private static boolean isCaller(StackWalker.StackFrame frame) {
        return !frame.getClassName().startsWith("java.")
                && !frame.getClassName().equals(ShiftedClock.class.getName())
                && !frame.getMethodName().startsWith(CallRewriter.ADDED_METHOD);
    }

    @Override
    public ZoneId getZone() {
        return base.getZone();
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return new ShiftedClock(base.withZone(zone), steps);
    }
}
