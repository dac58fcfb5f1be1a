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
 * Tests locks on simulated clusters with injected faults. {@link LockInvariants} checks the state after each command, and
 * each lock holder writes to the protected {@link FencedResource}. {@code -Dhuck.storm.seeds=1000} runs more seeds.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS) // Long enough for a thousand seeds.
class LockStormTest {
    private static final int SEEDS = Integer.getInteger("huck.storm.seeds", 15);
    private static final long FROM = Long.getLong("huck.storm.from", 1);

    /**
     * Every partition heals in the end, because a client that is blocked on a permanently isolated node never gets a
     * reply.
     */
    private static Storm storm() {
        return Storm.of(LockOnlyStateMachine::new)
                .from(FROM)
                .seeds(SEEDS)
                .comparingStatesEvery(100)
                .without("core");
    }

    @Test
    void ownerThatRenewsInTimeKeepsItsLocks() {
        storm().without("wall-clock", "wild-clock")
                .programs(random -> owners(random, true))
                .run();
    }

    @Test
    void tokensIncreaseDespiteClockJumps() {
        storm().programs(random -> owners(random, false)).run();
    }

    /** Creates five lock owners. The first one dies at the end, and its locks must pass to the others. */
    private static List<LockOwnerClient> owners(RandomGenerator random, boolean clocksAreGood) {
        FencedResource resource = new FencedResource();
        return IntStream.range(0, 5)
                .mapToObj(i -> new LockOwnerClient(random, resource, clocksAreGood, i == 0))
                .toList();
    }
}
