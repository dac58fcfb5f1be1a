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

    private final long process = ProcessHandle.current().pid();

    @Override
    public String doLayout(ILoggingEvent event) {
        String group = event.getMDCPropertyMap().get("group");
        StringBuilder line = new StringBuilder(128)
                .append(process)
                .append(' ')
                .append(TIME.format(Instant.ofEpochMilli(event.getTimeStamp())))
                .append(' ')
                .append(levelCharacter(event.getLevel()))
                .append(' ')
                .append(group == null ? "" : "[" + group + "] ")
                .append(event.getFormattedMessage().replace('\n', ' ').replace('\r', ' '))
                .append('\n');
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) {
            line.append(ThrowableProxyUtil.asString(thrown));
        }
        return line.toString();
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
