package dev.huck.coordination.lock;

import dev.huck.raft.testkit.storm.Storm;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Locks on simulated clusters in which much goes wrong. After each command the state is checked ({@link Invariants}), and the holder of a
 * lock writes to what it protects ({@link Resource}). {@code -Dhuck.storm.seeds=1000} runs more of it.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS) // For a thousand seeds.
class LockStormTest {
    private static final int SEEDS = Integer.getInteger("huck.storm.seeds", 15);
    private static final long FROM = Long.getLong("huck.storm.from", 1);

    /** All nodes are healed in the end, as a client that waits at one that is cut off for good hears nothing. */
    private static Storm storm() {
        return Storm.of(LockMachine::new)
                .from(FROM)
                .seeds(SEEDS)
                .comparingStatesEvery(100)
                .without("core");
    }

    @Test
    void anOwnerThatRenewsInTimeKeepsWhatItHolds() {
        storm().without("wall-clock", "wild-clock")
                .programs(random -> owners(random, true))
                .run();
    }

    @Test
    void tokensOnlyGrowWhateverClocksDo() {
        storm().programs(random -> owners(random, false)).run();
    }

    /** One of them dies at last, and what it has must come to the others. */
    private static List<Owner> owners(RandomGenerator random, boolean clocksAreGood) {
        Resource resource = new Resource();
        return IntStream.range(0, 5)
                .mapToObj(i -> new Owner(random, resource, clocksAreGood, i == 0))
                .toList();
    }
}
