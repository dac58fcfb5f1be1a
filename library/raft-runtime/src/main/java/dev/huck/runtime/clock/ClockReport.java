package dev.huck.runtime.clock;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells another about the time, in nanoseconds since the epoch.
 *
 * @param wall the node's own clock
 * @param believed the time that the node believes; 0 if it has none yet
 * @param basis what has confirmed that time
 * @param clockId see {@link dev.huck.runtime.env.NodeEnvironment#clockId}
 */
@SuppressWarnings("EnumOrdinal") // The order of Basis is part of the protocol.
public record ClockReport(long wall, long believed, Basis basis, long clockId) {
    private static final String WALL = "wall";
    private static final String BELIEVED = "agreed";
    private static final String BASIS = "basis";
    private static final String CLOCK_ID = "clock";

    /** What has confirmed a time. Nodes send each other the ordinal. */
    public enum Basis {
        /** Nothing: the clocks that have answered disagree. */
        NONE,
        /** A clock that is a majority by itself. Further voters must confirm the time again. */
        ONE_CLOCK,
        /** A majority of several clocks. The time stays confirmed while the monotonic clock continues it. */
        MAJORITY
    }

    /** Returns the report as named numbers. */
    public Map<String, Long> encode() {
        return Map.of(WALL, wall, BELIEVED, believed, BASIS, (long) basis.ordinal(), CLOCK_ID, clockId);
    }

    /** Returns null for the answer of a release that does not tell its clock. Huck 1.0 tells no basis, and may have had none. */
    public static @Nullable ClockReport decode(Map<String, Long> numbers) {
        Long wall = numbers.get(WALL);
        long basis = numbers.getOrDefault(BASIS, (long) Basis.ONE_CLOCK.ordinal());
        return wall == null
                ? null
                : new ClockReport(
                        wall,
                        numbers.getOrDefault(BELIEVED, 0L),
                        basis > 0 && basis < Basis.values().length ? Basis.values()[(int) basis] : Basis.NONE,
                        numbers.getOrDefault(CLOCK_ID, 0L));
    }
}
