package dev.huck.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import dev.huck.server.logback.RatisLifecycleFilter;
import org.slf4j.LoggerFactory;

/** Configures logging to standard error. */
final class Logging {
    static final String AUDIT_LOGGER = "dev.huck.audit";

    private static volatile LogLevel level = LogLevel.NOTICE;

    private Logging() {}

    static LogLevel level() {
        return level;
    }

    /** Changes the level while the program runs. */
    static void level(LogLevel wanted) {
        level = wanted;
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        // From libraries, log only warnings and errors.
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
                .setLevel(wanted == LogLevel.QUIET ? Level.OFF : Level.WARN);
        // Ratis logs a warning for every retry, so only its errors are logged.
        context.getLogger("org.apache.ratis").setLevel(wanted == LogLevel.QUIET ? Level.OFF : Level.ERROR);
        context.getLogger("dev.huck").setLevel(wanted.level());
        // A client must not be able to turn the audit lines off, so only a start with quiet does that.
        if (wanted != LogLevel.QUIET) {
            context.getLogger(AUDIT_LOGGER).setLevel(Level.INFO);
        }
    }

    static void configure(LogLevel wanted) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();

        RedisLogLayout layout = new RedisLogLayout();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.addFilter(new RatisLifecycleFilter());
        appender.start();

        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        level(wanted);
    }
}
