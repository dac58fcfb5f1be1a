package dev.huck.server;

import ch.qos.logback.classic.Level;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Redis's log levels, with Uhaha's names as aliases. */
enum LogLevel {
    /** Logs nothing. */
    QUIET("silent"),
    /** Logs problems that need attention. */
    WARNING("warn"),
    /** Also logs important events. */
    NOTICE("info"),
    /** Also logs details. */
    VERBOSE("verb"),
    /** Logs everything. */
    DEBUG("debug");

    private final String alias;

    LogLevel(String alias) {
        this.alias = alias;
    }

    /** The corresponding level of Logback. */
    Level level() {
        return switch (this) {
            case QUIET -> Level.OFF;
            case WARNING -> Level.WARN;
            case NOTICE -> Level.INFO;
            case VERBOSE -> Level.DEBUG;
            case DEBUG -> Level.TRACE;
        };
    }

    static LogLevel of(SettingValue given) {
        String wanted = given.value().toLowerCase(Locale.ROOT);
        if (wanted.equals("nothing")) {
            return QUIET; // This is Redis's name for the level.
        }
        for (LogLevel level : values()) {
            if (wanted.equals(level.toString()) || wanted.equals(level.alias)) {
                return level;
            }
        }
        throw given.invalid(
                "allowed are " + Arrays.stream(values()).map(LogLevel::toString).collect(Collectors.joining(", "))
                        + " (or silent, warn, info, verb)");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
