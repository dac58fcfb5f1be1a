package dev.huck.runtime.group.directory;

import java.time.Duration;

/**
 * The leases that clients may still have from a group that was dropped or replaced.
 *
 * @param seconds how long the longest of them lasts
 * @param end the default group's replicated time by which all of them have expired
 */
public record FormerLeases(long seconds, long end) {

    /** How long the removal of a group may take. The group renews its leases meanwhile, but grants no new ones. */
    public static final Duration REMOVAL_TIME = Duration.ofSeconds(15);

    static FormerLeases recordedAt(long nanos, long seconds) {
        return new FormerLeases(
                seconds, nanos + REMOVAL_TIME.plusSeconds(seconds).toNanos());
    }
}
