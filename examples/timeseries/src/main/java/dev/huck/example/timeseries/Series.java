package dev.huck.example.timeseries;

import dev.huck.raft.api.ReadContext;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.DoubleStream;

/** The points of one series, and how long they are kept. Times are nanoseconds since the epoch. */
final class Series {
    static final long SECOND = 1_000_000_000L;

    /** The blocks of points, in order of time. No block is empty. */
    private final List<PointBlock> blocks;
    /** How long points are kept, in nanoseconds; 0 means forever. */
    private long retention;

    Series() {
        this(new ArrayList<>(), 0);
    }

    private Series(List<PointBlock> blocks, long retention) {
        this.blocks = blocks;
        this.retention = retention;
    }

    /** Returns a copy that shares the immutable blocks. */
    Series copy() {
        return new Series(List.copyOf(blocks), retention);
    }

    void write(long time, double value) {
        int at = PointBlock.first(blocks.size(), each -> blocks.get(each).last() >= time);
        if (at == blocks.size()) {
            if (at == 0 || blocks.get(at - 1).size() == PointBlock.MAX_POINTS) {
                blocks.add(PointBlock.EMPTY.with(time, value));
                return;
            }
            at--;
        }
        PointBlock block = blocks.get(at).with(time, value);
        if (block.size() <= PointBlock.MAX_POINTS) {
            blocks.set(at, block);
        } else {
            int half = block.size() / 2;
            blocks.set(at, block.slice(0, half));
            blocks.add(at + 1, block.slice(half, block.size()));
        }
    }

    /** Sets how long points are kept. Points that have already expired do not reappear. */
    void retain(long nanos, ReadContext context) {
        removeExpired(context, Integer.MAX_VALUE);
        retention = nanos;
    }

    /**
     * Returns when a point expires. All points of one second expire together, because each expiry time costs a log
     * entry.
     */
    private long expiry(long time) {
        return retention == 0 ? Long.MAX_VALUE : ((time + retention) / SECOND + 1) * SECOND;
    }

    private boolean isExpired(long time, ReadContext context) {
        return context.isPast(withLead(expiry(time), context.leadNanos()));
    }

    /** Converts a time of day to replicated time, which is ahead if the clocks were set back. */
    static long withLead(long time, long leadNanos) {
        return Math.min(time, Long.MAX_VALUE - leadNanos) + leadNanos;
    }

    /** Returns when the next point expires; {@link Long#MAX_VALUE} for never. */
    long nextExpiry() {
        return blocks.isEmpty() ? Long.MAX_VALUE : expiry(blocks.get(0).first());
    }

    /**
     * Removes expired points, the oldest first.
     *
     * @param limit the maximum number of points to remove. It does not count blocks, because a node that has restored a
     *     snapshot has different blocks
     * @return the number of points removed
     */
    int removeExpired(ReadContext context, int limit) {
        int removed = 0;
        while (removed < limit && !blocks.isEmpty()) {
            PointBlock oldest = blocks.get(0);
            int expired = Math.min(limit - removed, oldest.firstIndexWhere(time -> !isExpired(time, context)));
            if (expired == 0) {
                break;
            }
            if (expired == oldest.size()) {
                blocks.remove(0);
            } else {
                blocks.set(0, oldest.slice(expired, oldest.size()));
            }
            removed += expired;
        }
        return removed;
    }

    /**
     * Returns the points of a time range, in blocks. Expired points are omitted, even if no tick has removed them yet.
     */
    List<PointBlock> between(long from, long to, ReadContext context) {
        LongPredicate isShown = time -> time >= from && !isExpired(time, context);
        LongPredicate isAfter = time -> time > to;
        int first = PointBlock.first(
                blocks.size(), each -> isShown.test(blocks.get(each).last()));
        int end = PointBlock.first(
                blocks.size(), each -> isAfter.test(blocks.get(each).first()));
        List<PointBlock> found = new ArrayList<>();
        for (PointBlock block : blocks.subList(Math.min(first, end), end)) {
            int start = block.firstIndexWhere(isShown);
            PointBlock part = block.slice(start, Math.max(start, block.firstIndexWhere(isAfter)));
            if (part.size() > 0) {
                found.add(part);
            }
        }
        return found;
    }

    Map<String, Object> statistics(ReadContext context) {
        List<PointBlock> all = between(Long.MIN_VALUE, Long.MAX_VALUE, context);
        Map<String, Object> lines = new LinkedHashMap<>();
        DoubleSummaryStatistics values = all.stream()
                .flatMapToDouble(part -> DoubleStream.of(part.values()))
                .summaryStatistics();
        lines.put("points", values.getCount());
        if (!all.isEmpty()) {
            lines.put("first", all.get(0).first());
            lines.put("last", all.get(all.size() - 1).last());
            lines.put("min", values.getMin());
            lines.put("max", values.getMax());
            lines.put("mean", values.getAverage());
        }
        return lines;
    }

    /** Writes the series to a snapshot. Called on a {@link #copy}, while commands continue to run. */
    void writeTo(DataOutput out) throws IOException {
        out.writeLong(retention);
        out.writeInt(blocks.stream().mapToInt(PointBlock::size).sum());
        for (PointBlock block : blocks) {
            for (int i = 0; i < block.size(); i++) {
                out.writeLong(block.times()[i]);
                out.writeDouble(block.values()[i]);
            }
        }
    }

    static Series read(DataInput in) throws IOException {
        Series series = new Series();
        series.retention = in.readLong();
        int size = in.readInt();
        check(series.retention >= 0
                && series.retention <= TimeSeriesArguments.MAX_RETENTION_SECONDS * SECOND
                && size >= 0);
        long last = -1;
        for (int i = 0; i < size; i++) {
            long time = in.readLong();
            double value = in.readDouble();
            check(time > last && time <= TimeSeriesArguments.MAX_TIME && Double.isFinite(value));
            series.write(time, value);
            last = time;
        }
        return series;
    }

    /** Rejects a snapshot whose contents this program cannot have written. */
    static void check(boolean isSound) throws IOException {
        if (!isSound) {
            throw new IOException("the snapshot is damaged, or of another program");
        }
    }
}
