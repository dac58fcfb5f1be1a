package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandSpecSyntaxTest {
    private static final int ANY = Integer.MAX_VALUE;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "ticket; 0; 0",
                "get key; 1; 1",
                "ping [message]; 0; 1",
                "query name [start [end]]; 1; 3",
                "del key ...; 1; " + ANY,
                "mset key value ...; 2; " + ANY,
                "info [section ...]; 0; " + ANY,
                "set key value [NX|XX] [EX seconds|PX milliseconds|KEEPTTL]; 2; 5",
                "copy from to DB number; 4; 4",
            })
    void arityIsDerivedFromTheSyntax(String syntax, int least, int most) {
        CommandSpec spec = CommandSpec.parse(syntax);
        assertEquals(syntax.split(" ")[0], spec.name());
        assertEquals(new Arity(least, most), spec.arity());
    }

    @ParameterizedTest
    @ValueSource(strings = {"get key [x", "get key]", "get ]x[", "say word ... word"})
    void malformedSyntaxIsRejected(String syntax) {
        assertThrows(IllegalArgumentException.class, () -> CommandSpec.parse(syntax));
    }
}
