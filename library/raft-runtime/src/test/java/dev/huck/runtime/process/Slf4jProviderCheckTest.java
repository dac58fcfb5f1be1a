package dev.huck.runtime.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;

final class Slf4jProviderCheckTest {

    @Test
    void missingSlf4jProviderIsReportedOnce() {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        PrintStream errors = new PrintStream(written, true, StandardCharsets.UTF_8);
        Slf4jProviderCheck.check(LoggerFactory.getILoggerFactory(), errors);
        assertEquals(0, written.size(), "tests have a provider");
        Slf4jProviderCheck.check(new NOPLoggerFactory(), errors);
        Slf4jProviderCheck.check(new NOPLoggerFactory(), errors);
        String text = written.toString(StandardCharsets.UTF_8);
        assertTrue(text.startsWith("huck: no SLF4J provider found"), text);
        assertEquals(1, text.lines().count());
    }
}
