package dev.huck.bench.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("long")
class HttpCommandTest {
    /** A load fails at its first error reply. */
    @Test
    void everyCallSucceedsByEveryWay() {
        assertEquals(0, new CommandLine(new HttpCommand()).execute("--rounds=1", "--warmup=0.5", "--seconds=0.5"));
    }
}
