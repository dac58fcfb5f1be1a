package dev.huck.runtime.entry;

/**
 * The time of day that a node believes.
 *
 * @param nanos since the epoch; 0 if the node knows no time, or has not read it
 * @param isConfirmed whether a majority of the clocks has confirmed the time
 */
public record TimeOfDay(long nanos, boolean isConfirmed) {
    public static final TimeOfDay UNKNOWN = new TimeOfDay(0, false);
}
