package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.storm.Storm;
import dev.huck.raft.testkit.storm.StormFailure;
import java.time.Instant;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class RaffleTest {
    private static Command command(RandomGenerator random) {
        return random.nextInt(3) == 0 ? Command.of("draw") : Command.of("enter", "guest " + random.nextInt(100));
    }

    @Test
    void everyNodeDrawsTheSameWinner() {
        int seeds = Integer.getInteger("huck.storm.seeds", 10);
        Storm.of(Raffle::new).commands(RaffleTest::command).seeds(seeds).run();
    }

    /** A deliberately wrong raffle that reads the computer's clock instead of replicated time. */
    private static final class WrongRaffle extends Raffle {
        @Override
        String draw(WriteContext context) {
            return Instant.now().toEpochMilli() % 2 == 0 ? null : super.draw(context);
        }
    }

    @Test
    void stormDetectsUseOfLocalClock() {
        StormFailure failure = assertThrows(
                StormFailure.class,
                () -> Storm.of(WrongRaffle::new)
                        .commands(RaffleTest::command)
                        .seeds(50)
                        .run());
        assertTrue(String.valueOf(failure.getMessage()).contains("replicas agree"), failure.getMessage());
    }
}
