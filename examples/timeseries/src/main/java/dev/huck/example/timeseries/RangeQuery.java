package dev.huck.example.timeseries;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.time.Duration;

/**
 * The parsed arguments of {@code QUERY}.
 *
 * @param from the start of the time range, inclusive
 * @param to the end of the time range, inclusive
 * @param count the maximum number of points to return
 * @param timeout how long to block if the range has no point yet
 */
record RangeQuery(String series, long from, long to, long count, Duration timeout) {
    /** The timeout is limited because a blocked command takes memory on every node. */
    private static final long MAX_WAIT_MILLIS = 60_000;

    static RangeQuery of(Command command) {
        String series = TimeSeriesArguments.series(command, 0);
        long from = command.is(1, "-") ? 0 : TimeSeriesArguments.time(command, 1);
        long to = command.is(2, "+") ? TimeSeriesArguments.MAX_TIME : TimeSeriesArguments.time(command, 2);
        long count = Long.MAX_VALUE;
        long millis = 0;
        for (int i = 3; i < command.count(); i += 2) {
            if (command.is(i, "COUNT")) {
                count = TimeSeriesArguments.number("COUNT", 1, Integer.MAX_VALUE, command, i + 1);
            } else if (command.is(i, "WAIT")) {
                millis = TimeSeriesArguments.number("WAIT (milliseconds)", 1, MAX_WAIT_MILLIS, command, i + 1);
            } else {
                throw new CommandException("ERR after the times, QUERY takes COUNT points and WAIT milliseconds");
            }
        }
        return new RangeQuery(series, from, to, count, Duration.ofMillis(millis));
    }
}
