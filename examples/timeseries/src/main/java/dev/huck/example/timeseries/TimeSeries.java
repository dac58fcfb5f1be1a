package dev.huck.example.timeseries;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.server.HuckServer;
import java.io.DataInput;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A state machine that stores measurements as series of points, each with a time and a value. */
public class TimeSeries implements Machine {
    /** Limits the points that one tick removes, because client commands wait meanwhile. */
    private static final int MAX_EXPIRED_PER_TICK = 10_000;

    /** Sorted by name, so that every node iterates over the series in the same order. */
    private final Map<String, Series> series = new TreeMap<>();

    private long nextTick = Long.MAX_VALUE;

    private final CommandTable commands = CommandTable.builder()
            .group("time series")
            .write(
                    "write",
                    atLeast(2),
                    this::write,
                    spec -> spec.keys(1, 1, 1)
                            .flags("denyoom")
                            .help("Adds points; without a time, one of now.", "series", "value [time [value time ...]]")
                            .check(TimeSeries::checkPoints))
            .read(
                    "query",
                    atLeast(3),
                    this::query,
                    spec -> spec.keys(1, 1, 1)
                            .help(
                                    "Returns the points of a period, and can wait for the first.",
                                    "series",
                                    "from",
                                    "to",
                                    "[COUNT points]",
                                    "[WAIT milliseconds]"))
            .write(
                    "retain",
                    arity(2),
                    this::retain,
                    spec -> spec.keys(1, 1, 1)
                            .help("Sets how long points are kept. 0: forever.", "series", "seconds")
                            .check(command -> {
                                TimeSeriesArguments.series(command, 0);
                                TimeSeriesArguments.seconds(command, 1);
                            }))
            .read(
                    "stats",
                    arity(0, 1),
                    this::stats,
                    spec -> spec.help("Describes the points of a series, or of each.", "[series]"))
            .build();

    /**
     * Routes {@code WRITE} without a time and {@code QUERY} with {@code WAIT} itself, because their handling depends on
     * the arguments. The command table dispatches all other commands by name.
     */
    @Override
    public void command(Applier applier, Command command) {
        if (command.name().equals("write") && command.count() == 2) {
            // Take the time now, from the clock of the client's node, because the write may be committed much later.
            applier.prepare(() -> Command.of(
                    "write",
                    command.bytes(0),
                    command.bytes(1),
                    ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now())));
        } else if (command.name().equals("query")
                && !RangeQuery.of(command).timeout().isZero()) {
            applier.writeOrWait(this::queryOrWait, command);
        } else {
            commands.dispatch(applier, command);
        }
    }

    private static void checkPoints(Command command) {
        TimeSeriesArguments.series(command, 0);
        for (int i = 1; i < command.count(); i += 2) {
            TimeSeriesArguments.value(command, i);
            TimeSeriesArguments.time(command, i + 1);
        }
    }

    private void write(WriteContext context, Command command, Reply reply) {
        Series written = series.computeIfAbsent(command.string(0), none -> new Series());
        for (int i = 1; i < command.count(); i += 2) {
            written.write(command.integer(i + 1), TimeSeriesArguments.value(command, i));
        }
        nextTick = Math.min(nextTick, written.nextExpiry());
        context.signalAll(command.bytes(0));
        reply.ok();
    }

    private void query(ReadContext context, Command command, Reply reply) {
        RangeQuery query = RangeQuery.of(command);
        reply(points(query, context), query.count(), reply);
    }

    private void queryOrWait(WriteContext context, Command command, Reply reply) {
        RangeQuery query = RangeQuery.of(command);
        List<PointBlock> found = points(query, context);
        if (!found.isEmpty() || !context.await(query.timeout(), command.bytes(0))) {
            reply(found, query.count(), reply);
        }
    }

    private List<PointBlock> points(RangeQuery query, ReadContext context) {
        return find(query.series()).between(query.from(), query.to(), context);
    }

    private Series find(String name) {
        return series.getOrDefault(name, new Series());
    }

    private static void reply(List<PointBlock> found, long limit, Reply reply) {
        long left = Math.min(limit, found.stream().mapToInt(PointBlock::size).sum());
        reply.array((int) left);
        for (PointBlock part : found) {
            for (int i = 0; i < part.size() && left > 0; i++) {
                reply.array(2);
                reply.integer(part.times()[i]);
                reply.decimal(part.values()[i]);
                left--;
            }
        }
    }

    private void retain(WriteContext context, Command command, Reply reply) {
        Series changed = series.computeIfAbsent(command.string(0), none -> new Series());
        changed.retain(command.integer(1) * Series.SECOND, context);
        nextTick = Math.min(nextTick, changed.nextExpiry());
        reply.ok();
    }

    private void stats(ReadContext context, Command command, Reply reply) {
        if (command.count() == 1) {
            reply.value(find(command.string(0)).statistics(context));
            return;
        }
        reply.map(series.size());
        series.forEach((name, each) -> {
            reply.text(name);
            reply.value(each.statistics(context));
        });
    }

    @Override
    public long nextTick() {
        return nextTick;
    }

    @Override
    public long nextTick(long leadNanos) {
        return Series.withLead(nextTick, leadNanos);
    }

    @Override
    public void tick(WriteContext context) {
        int left = MAX_EXPIRED_PER_TICK;
        for (Series each : series.values()) {
            left -= each.removeExpired(context, left);
        }
        schedule();
    }

    private void schedule() {
        nextTick = series.values().stream().mapToLong(Series::nextExpiry).min().orElse(Long.MAX_VALUE);
    }

    /** Captures references to the immutable blocks, which are written later while commands continue to run. */
    @Override
    public Snapshot snapshot() {
        Map<String, Series> captured = new TreeMap<>();
        series.forEach((name, each) -> captured.put(name, each.copy()));
        return out -> {
            out.writeInt(captured.size());
            for (Map.Entry<String, Series> each : captured.entrySet()) {
                out.writeUTF(each.getKey());
                each.getValue().writeTo(out);
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        int size = in.readInt();
        Series.check(size >= 0);
        for (int i = 0; i < size; i++) {
            Series.check(series.put(in.readUTF(), Series.read(in)) == null);
        }
        schedule();
    }

    /** Lets the replicas compare their states. Equal points give equal snapshots, however they are divided into blocks. */
    @Override
    public Optional<ComparableState> comparableState() {
        return Optional.of(ComparableState.of(snapshot()));
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    /** Starts a node of the time series server. */
    public static void main(String[] arguments) {
        HuckServer.of("timeseries", TimeSeries::new).run(arguments);
    }
}
