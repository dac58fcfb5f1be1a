package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.Storm;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs {@link DeterminismTestMachine} on simulated clusters with all kinds of faults. {@code -Dhuck.storms=1000} runs more seeds.
 */
@Tag("ci")
@Timeout(value = 1, unit = TimeUnit.HOURS) // Long enough for a thousand seeds.
class DeterminismSimulationTest {
    private static Command command(RandomGenerator random) {
        String parcel = "p" + random.nextInt(12);
        int millis = 1 + random.nextInt(400);
        return switch (random.nextInt(8)) {
            case 0, 1, 2 -> Command.of("leave", parcel, "content " + random.nextInt(1000), millis);
            case 3, 4 -> Command.of("invent", parcel, millis);
            case 5, 6 -> Command.of("take", parcel, 1 + millis / 8);
            default -> Command.of("state");
        };
    }

    @Test
    void allNodesHaveIdenticalStateAfterEveryStorm() {
        Set<String> done = new HashSet<>();
        Storm.of(() -> new DeterminismTestMachine(done::add))
                .commands(DeterminismSimulationTest::command)
                .seeds(Integer.getInteger("huck.storms", 8))
                .run();
        assertEquals(Set.of("restore", "tick", "take", "take an invention", "give up waiting"), done);
    }
}
