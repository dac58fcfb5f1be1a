package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockingTimeoutsTest {
    @ParameterizedTest
    @CsvSource({
        "BLPOP a b 10, BLPOP a b 7.500",
        "BLPOP a 0, BLPOP a 0",
        "BRPOP a 1e0, BRPOP a 0.001",
        "BLMOVE a b LEFT LEFT 3, BLMOVE a b LEFT LEFT 0.500",
        "BZMPOP 4 1 a MIN, BZMPOP 1.500 1 a MIN",
        "XREAD COUNT 1 BLOCK 3000 STREAMS block 1, XREAD COUNT 1 BLOCK 500 STREAMS block 1",
        "xread-block BLOCK 0 STREAMS a 1, xread-block BLOCK 0 STREAMS a 1",
        "XREADGROUP GROUP block 9000 BLOCK 9000 STREAMS a >, XREADGROUP GROUP block 9000 BLOCK 6500 STREAMS a >",
        "lean-in-database 3 BLPOP a 10, lean-in-database 3 BLPOP a 7.500",
        "BLPOP a x, BLPOP a x",
        "SETBIT a 9000 1, SETBIT a 9000 1"
    })
    void resentCommandHasTheRestOfItsTimeout(String sent, String resent) {
        assertEquals(
                RandomCommandGenerator.spelled(parse(resent)),
                RandomCommandGenerator.spelled(BlockingTimeouts.shorten(parse(sent), Duration.ofMillis(2_500))));
    }

    private static Command parse(String line) {
        String[] words = line.split(" ");
        return Command.of(words[0], Stream.of(words).skip(1).toArray());
    }
}
