package dev.huck.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class RedisLogLayoutTest {

    @ParameterizedTest
    @CsvSource({"ERROR, #", "WARN, #", "INFO, *", "DEBUG, -", "TRACE, ."})
    void logLineHasPidTimeLevelCharacterAndMessage(String level, String sign) {
        String line = lineOf(Level.valueOf(level), "ready", null);
        assertTrue(
                line.matches(
                        "\\d+ \\d\\d \\p{Alpha}{3} \\d{4} \\d\\d:\\d\\d:\\d\\d\\.\\d{3} \\Q" + sign + "\\E ready\n"),
                line);
    }

    @Test
    void changeOfTheLogLevelDoesNotTurnTheAuditLinesOff() {
        Logging.configure(LogLevel.WARNING);
        Logging.level(LogLevel.QUIET);
        assertTrue(LoggerFactory.getLogger("dev.huck.audit").isInfoEnabled());
        Logging.configure(LogLevel.QUIET);
        assertFalse(LoggerFactory.getLogger("dev.huck.audit").isInfoEnabled());
    }

    @Test
    void lineBreakInAMessageCannotForgeALogLine() {
        assertEquals(1, lineOf(Level.INFO, "a\r\nb", null).lines().count());
    }

    @Test
    void loggedExceptionIsFollowedByItsStackTrace() {
        String text = lineOf(Level.WARN, "it broke", new IllegalStateException("why"));
        assertTrue(text.contains("java.lang.IllegalStateException: why"), text);
        assertTrue(text.contains(getClass().getSimpleName()), text);
    }

    @Test
    void lineOfAReplicaNamesItsGroup() {
        String line = lineOf(Level.INFO, "ready", null, Map.of("group", "orders"));
        assertTrue(line.endsWith(" * [orders] ready\n"), line);
    }

    @Test
    void auditLineDoesNotNameTheGroupOfItsThread() {
        LoggingEvent event = new LoggingEvent(
                "", new LoggerContext().getLogger(Logging.AUDIT_LOGGER), Level.INFO, "audit:", null, new Object[0]);
        event.setMDCPropertyMap(Map.of("group", "shard-1"));
        assertTrue(new RedisLogLayout().doLayout(event).endsWith(" * audit:\n"));
    }

    private static String lineOf(Level level, String message, Throwable thrown) {
        return lineOf(level, message, thrown, Map.of());
    }

    private static String lineOf(Level level, String message, Throwable thrown, Map<String, String> mdc) {
        LoggingEvent event =
                new LoggingEvent("", new LoggerContext().getLogger("test"), level, message, thrown, new Object[0]);
        event.setMDCPropertyMap(mdc);
        return new RedisLogLayout().doLayout(event);
    }
}
