package dev.huck.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Formats log lines as Redis does: process id, time, a character for the level, and the message. The message of a replica
 * begins with its group in brackets.
 */
final class RedisLogLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "dd MMM yyyy HH:mm:ss.SSS", Locale.ENGLISH)
            .withZone(ZoneId.systemDefault());

    private static final long PROCESS = ProcessHandle.current().pid();

    @Override
    public String doLayout(ILoggingEvent event) {
        // An audit line names its own group. The thread that writes it may belong to another one.
        String group = Logging.AUDIT_LOGGER.equals(event.getLoggerName())
                ? null
                : event.getMDCPropertyMap().get("group");
        String message = (group == null ? "" : "[" + group + "] ") + event.getFormattedMessage();
        String line = line(event.getTimeStamp(), event.getLevel(), message);
        IThrowableProxy thrown = event.getThrowableProxy();
        return thrown == null ? line : line + ThrowableProxyUtil.asString(thrown);
    }

    /** Formats a warning that does not pass through Logback. */
    static String warning(String message) {
        return line(System.currentTimeMillis(), Level.WARN, message);
    }

    private static String line(long millis, Level level, String message) {
        return PROCESS + " " + TIME.format(Instant.ofEpochMilli(millis)) + " " + levelCharacter(level) + " "
                + message.replace('\n', ' ').replace('\r', ' ') + "\n";
    }

    private static char levelCharacter(Level level) {
        if (level.isGreaterOrEqual(Level.WARN)) {
            return '#';
        }
        if (level.isGreaterOrEqual(Level.INFO)) {
            return '*';
        }
        return level.isGreaterOrEqual(Level.DEBUG) ? '-' : '.';
    }
}
