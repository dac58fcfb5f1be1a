package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the translation of replicated commands. {@code NewerServersIT} covers most of these cases with real servers.
 */
class RedisReplicationCommandTranslatorTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "set ifeq ifeq                            | set ifeq ifeq",
                "set k v IFEQ old KEEPTTL                 | set k v KEEPTTL",
                "msetex 2 a 1 nx 2 XX PXAT 5              | set a 1 PXAT 5; set nx 2 PXAT 5",
                "hsetex h FNX FIELDS 1 fields 1 KEEPTTL   | hsetex h KEEPTTL FIELDS 1 fields 1",
                "hsetex h NX FNX FIELDS 1 f v             | hset h f v",
                "hsetex h FIELDS 1 f v FXX PXAT 5         | hsetex h PXAT 5 FIELDS 1 f v",
                "hgetdel h FIELDS 2 a b                   | hdel h a b",
                "xadd s MAXLEN = 2 LIMIT 9 1-1 limit v    | xadd s MAXLEN = 2 1-1 limit v",
                "xadd s IDMP p i KEEPREF 1-1 f v          | xadd s 1-1 f v",
                "xadd s IDMPAUTO p * f v                  | ''",
                "xtrim s MINID 7 KEEPREF                  | xtrim s MINID 7",
                "xdelex s IDS 1 1-1 KEEPREF               | xdel s 1-1",
                "xidmprecord s p i 1-1                    | ''",
                "xcfgset s IDMP-DURATION 5                | ''",
                "xadd s ACKED MAXLEN = 2 LIMIT 9 1-1 f v  | xadd s ACKED MAXLEN = 2 1-1 f v",
                "xtrim s DELREF MINID = 7 LIMIT 9         | xtrim s DELREF MINID = 7",
                "xdelex s DELREF IDS 1 1-1                | xdelex s DELREF IDS 1 1-1"
            })
    void translatedCommandHasTheSameEffectAsTheOriginal(String sent, String expected) {
        assertEquals(expected, translated(sent, false));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "xadd s IDMP p i MAXLEN = 0 1-1 f v | xadd s MAXLEN = 0 1-1 f v; xidmprecord s p i 1-1",
                "xadd s IDMP p i * f v              | ''",
                "xidmprecord s p i 1-1              | xidmprecord s p i 1-1",
                "xcfgset s IDMP-DURATION 5          | xcfgset s IDMP-DURATION 5"
            })
    void clusterWithTheCommandsOfRedis8GetsTheIdempotentIds(String sent, String expected) {
        assertEquals(expected, translated(sent, true));
    }

    private static String translated(String sent, boolean hasRedis8) {
        String[] words = sent.split(" ", -1);
        Command command = Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
        return RedisReplicationCommandTranslator.of(command, hasRedis8).stream()
                .map(RedisReplicationCommandTranslatorTest::line)
                .collect(Collectors.joining("; "));
    }

    private static String line(Command command) {
        return IntStream.range(0, command.count())
                .mapToObj(command::string)
                .collect(Collectors.joining(" ", command.name() + " ", ""));
    }
}
