package dev.huck.raft.testkit.storm;

import org.junit.jupiter.api.Test;

/** The one storm that every build runs; {@link StormTest} shows that storms find mistakes. */
class QuickStormTest {
    @Test
    void deterministicStateMachinePassesAShortStorm() {
        Storm.of(StormTest.WordCountMachine::new)
                .commands(StormTest::words)
                .seeds(2)
                .run();
    }
}
