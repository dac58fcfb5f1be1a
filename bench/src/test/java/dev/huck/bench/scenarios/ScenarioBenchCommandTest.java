package dev.huck.bench.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ScenarioBenchCommandTest {
    @Test
    void unknownScenarioNameIsRejectedWithTheListOfValidNames() {
        StringWriter said = new StringWriter();
        CommandLine line = new CommandLine(new ScenarioBenchCommand()).setErr(new PrintWriter(said));
        assertEquals(2, line.execute("--only", "keys,nonsense"));
        assertTrue(said.toString().contains("no scenario 'nonsense'; choose from followed, "), said::toString);
    }
}
