package dev.huck.example.timeseries;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.Storm;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class TimeSeriesStormTest {
    /** The time at which simulated clusters start. */
    private static final long START = 1_700_000_000 * Series.SECOND;

    private static Command command(RandomGenerator random) {
        String series = "s" + random.nextInt(3);
        // Some points are already expired when written, and simulated clocks jump by up to an hour.
        long time = START + random.nextLong(-360, 360) * 10 * Series.SECOND;
        return switch (random.nextInt(8)) {
            case 0 -> Command.of("retain", series, random.nextInt(1_000));
            case 1 -> Command.of("query", series, time, "+", "count", 5, "wait", 1_000);
            case 2 -> Command.of("query", series, "-", time);
            case 3 -> Command.of("stats");
            default -> Command.of("write", series, random.nextInt(100), time, random.nextInt(100), time + 1);
        };
    }

    @Test
    void everyNodeHasTheSamePoints() {
        Storm.of(TimeSeries::new)
                .commands(TimeSeriesStormTest::command)
                .seeds(Integer.getInteger("huck.storm.seeds", 5))
                .run();
    }
}
