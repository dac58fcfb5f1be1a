package dev.huck.bench.peers;

import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/** What an Aeron thread does when it has found no work. Aeron's threads poll, and nothing wakes them. */
enum AeronIdleStrategy {
    /** Spins, then yields, then sleeps for up to a millisecond. This is Aeron's default. */
    BACKOFF,
    YIELD,
    /** Sleeps for the shortest time that the operating system allows. */
    SLEEP,
    /** Needs a core for each thread. */
    SPIN;

    /** Returns a strategy for one thread. */
    IdleStrategy create() {
        return switch (this) {
            case BACKOFF -> new BackoffIdleStrategy();
            case YIELD -> new YieldingIdleStrategy();
            case SLEEP -> new SleepingIdleStrategy();
            case SPIN -> new BusySpinIdleStrategy();
        };
    }
}
