package dev.huck.server;

import ch.qos.logback.classic.LoggerContext;
import dev.huck.raft.api.spi.LiveSetting;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** Makes the log level changeable at run time, with {@code CONFIG SET loglevel}. */
public final class LogLevelSetting implements LiveSetting {

    /** Called by {@link java.util.ServiceLoader}. */
    public LogLevelSetting() {}

    @Override
    public String name() {
        return "loglevel";
    }

    @Override
    public String value() {
        return Logging.level().toString();
    }

    @Override
    public Runnable change(String text) {
        LogLevel wanted = Arrays.stream(LogLevel.values())
                .filter(level -> level.toString().equals(text.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("argument(s) must be one of the following: "
                        + Arrays.stream(LogLevel.values())
                                .map(LogLevel::toString)
                                .collect(Collectors.joining(", "))));
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext)) {
            throw new IllegalArgumentException("this program logs by other means than Logback");
        }
        return () -> Logging.level(wanted);
    }
}
