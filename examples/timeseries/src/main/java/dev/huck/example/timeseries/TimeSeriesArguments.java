package dev.huck.example.timeseries;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.regex.Pattern;

/** Parses the arguments of the time series commands. The error replies describe the expected form. */
final class TimeSeriesArguments {
    /** A time in the year 2116, low enough that adding a retention of {@link #MAX_RETENTION_SECONDS} cannot overflow. */
    static final long MAX_TIME = Long.MAX_VALUE / 2;

    /** One hundred years. */
    static final long MAX_RETENTION_SECONDS = 3_155_760_000L;

    private static final Pattern NAME = Pattern.compile("[\\w.:/-]{1,100}");
    /** Stricter than {@code Double.parseDouble}, which also accepts words, hexadecimal numbers and spaces. */
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

    private TimeSeriesArguments() {}

    static String series(Command command, int argument) {
        String name = command.string(argument);
        if (!NAME.matcher(name).matches()) {
            throw new CommandException("ERR a series needs a name of 1 to 100 letters, digits and ._:/-");
        }
        return name;
    }

    static double value(Command command, int argument) {
        String text = command.string(argument);
        double value = NUMBER.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
        if (!Double.isFinite(value)) {
            throw new CommandException("ERR a value must be a number such as 21.5 or -3e8");
        }
        return value;
    }

    static long time(Command command, int argument) {
        return number("a time (nanoseconds since 1970)", 0, MAX_TIME, command, argument);
    }

    static long seconds(Command command, int argument) {
        return number("the retention (seconds; 0: forever)", 0, MAX_RETENTION_SECONDS, command, argument);
    }

    static long number(String what, long min, long max, Command command, int argument) {
        long number;
        try {
            number = command.integer(argument);
        } catch (CommandException e) {
            number = -1;
        }
        if (number < min || number > max) {
            throw new CommandException("ERR " + what + " must be a whole number from " + min + " to " + max);
        }
        return number;
    }
}
