package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.testkit.storm.Storm;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the sharded clone on simulated clusters, whose replicas move during the other faults. */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS) // The timeout is long enough for a thousand seeds.
class ShardedCloneStormTest {
    private final Set<String> answered = new TreeSet<>();

    private Storm storm() {
        return Storm.of(CloneMachine::new)
                .sharded()
                .comparingStatesEvery(200)
                .programs(random ->
                        List.of(new ShardedKeysWorkload(new SplittableRandom(random.nextLong()), answered::add)));
    }

    @Test
    void historyOfEachKeyIsLinearizable() {
        storm().seeds(Integer.getInteger("huck.storm.seeds", 20))
                .from(Long.getLong("huck.storm.from", 1))
                .run();

        assertEquals(
                Set.of("append", "del", "eval", "exec", "get", "mget", "mset", "multi", "set"),
                answered,
                "the commands that were answered");
    }
}
