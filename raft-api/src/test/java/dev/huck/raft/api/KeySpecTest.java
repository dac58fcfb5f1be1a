package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.command.KeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that key specifications find the same keys as Redis's {@code COMMAND GETKEYS}. */
class KeySpecTest {
    private static final List<CommandSpec> SPECS = List.of(
            spec("set").keys(1, 1, 1),
            spec("mset").keys(1, -1, 2),
            spec("blpop").keys(1, -2, 1),
            spec("bitop").keys(KeySpec.at(2), KeySpec.range(3, -1, 1)),
            spec("zunion").keys(KeySpec.counted(1)),
            spec("zunionstore").keys(KeySpec.at(1), KeySpec.counted(2)),
            spec("xread").keys(KeySpec.after("STREAMS", 1, -1, 2)),
            spec("migrate").keys(KeySpec.at(3).access("incomplete"), KeySpec.after("KEYS", -2, -1, 0)),
            spec("georadius").keys(KeySpec.at(1), KeySpec.after("STORE", 6, 0, 0)));

    private static CommandSpec spec(String name) {
        return CommandSpec.of(name, Arity.atLeast(0), "write");
    }

    private static CommandSpec named(String name) {
        return SPECS.stream()
                .filter(spec -> spec.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "set k v, k",
        "mset a 1 b 2, a b",
        "blpop a b 0, a b",
        "bitop and d a b, d a b",
        "zunion 2 a b withscores, a b",
        "zunion x a b, ''",
        "zunion 0 a b, ''",
        "zunion 3 a b, ''",
        "zunion, ''",
        "zunionstore d 2 a b weights 1 2, d a b",
        "xread count 2 Streams a b 1 2, a b",
        "xread count 2, ''",
        "xread streams, ''",
        "migrate h 1 k 0 1, k",
        "migrate h 1 x 0 1 copy keys a b, x a b",
        "georadius k 1 2 3 km store d, k d",
        "georadius k 1 2 3 km, k",
    })
    void keySpecsFindTheKeysOfACommand(String typed, String keys) {
        String[] words = typed.split(" ");
        Command command = Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
        String found = named(words[0]).keySpecs().stream()
                .flatMapToInt(spec -> Arrays.stream(command.keyPlaces(spec)))
                .mapToObj(command::string)
                .collect(Collectors.joining(" "));
        assertEquals(keys, found);
    }

    @ParameterizedTest
    @CsvSource({
        "set, 1 1 1 false",
        "mset, 1 -1 2 false",
        "bitop, 2 -1 1 false",
        "zunion, 0 0 0 true",
        "zunionstore, 1 1 1 true",
        "xread, 0 0 0 true",
        "migrate, 3 3 1 true",
        "georadius, 1 1 1 true",
    })
    void firstLastAndStepAreDerivedFromKeySpecs(String name, String numbers) {
        CommandSpec spec = named(name);
        assertEquals(
                numbers,
                spec.firstKey() + " " + spec.lastKey() + " " + spec.keyStep() + " "
                        + spec.flags().contains("movablekeys"));
    }

    @Test
    void keyAccessFlagsDefaultFromTheCommandFlags() {
        assertEquals(
                KeySpec.at(1).access("RO", "access"),
                CommandSpec.of("get", Arity.arity(1), "readonly")
                        .keys(1, 1, 1)
                        .keySpecs()
                        .get(0));
        assertEquals(
                KeySpec.at(1).access("RW", "access", "update"),
                spec("incr").keys(1, 1, 1).keySpecs().get(0));
    }
}
