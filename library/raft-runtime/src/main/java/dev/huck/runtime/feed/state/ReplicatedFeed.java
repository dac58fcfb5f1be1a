package dev.huck.runtime.feed.state;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;

/**
 * The replicated state of a group's feed. Replies have positions as text, because some clients round integers beyond 2^53. State
 * machine thread only.
 */
public final class ReplicatedFeed {
    /** The first byte of the feed's section in a snapshot. An unused feed has no section. */
    public static final byte FORMAT = 'E';

    /** The peer protocol that all members must speak before the log may have a {@linkplain #isChange change}. */
    public static final int MIN_PROTOCOL = 6;

    static final int MAX_CONSUMERS = 1_000;

    private final RetainedEvents events = new RetainedEvents();
    private final Map<String, Long> consumers = new TreeMap<>();

    public RetainedEvents events() {
        return events;
    }

    /** Whether an internal command of the log is a subcommand of {@code RAFT FEED}. */
    public static boolean isChange(Command command) {
        return command.count() > 2 && command.is(0, "feed");
    }

    /** Applies {@code RAFT FEED COMMIT}, {@code FORGET} or {@code RETAIN}, whose syntax the client's node has checked. */
    public void apply(Command change, Reply reply) {
        if (change.is(1, "commit")) {
            reply.text(Long.toString(commit(change.string(2), change.integer(3))));
        } else if (change.is(1, "forget")) {
            reply.integer(consumers.remove(change.string(2)) == null ? 0 : 1);
        } else if (change.is(1, "retain")) {
            events.retain(change.integer(2));
            reply.ok();
        } else {
            throw CommandException.syntax();
        }
    }

    /** A position never goes back, because the retry of an earlier commit may arrive late. */
    long commit(String consumer, long position) {
        events.requireIssued(position);
        if (consumers.size() >= MAX_CONSUMERS && !consumers.containsKey(consumer)) {
            throw new CommandException(
                    "ERR a feed has at most " + MAX_CONSUMERS + " named consumers: remove one with RAFT FEED FORGET");
        }
        return consumers.merge(consumer, position, Math::max);
    }

    /** Returns a consumer's position; 0 if none is stored. */
    public long position(String consumer) {
        return consumers.getOrDefault(consumer, 0L);
    }

    private boolean isUsed() {
        return events.latest() > 0 || !consumers.isEmpty() || events.isRetentionSet();
    }

    /** Returns the reply to {@code RAFT FEED INFO}. */
    public Map<String, Object> info() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("earliest", Long.toString(events.earliest()));
        fields.put("latest", Long.toString(events.latest()));
        fields.put("events", events.count());
        fields.put("bytes", events.bytesAfter(0));
        fields.put("retention-bytes", events.retentionBytes());
        fields.put(
                "consumers", consumers.keySet().stream().map(this::consumerInfo).toList());
        return fields;
    }

    private Map<String, Object> consumerInfo(String name) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("position", Long.toString(position(name)));
        fields.put("lag-bytes", events.bytesAfter(position(name)));
        fields.put("trimmed", position(name) < events.earliest() ? "yes" : "no");
        return fields;
    }

    /** Returns the feed's metrics; none if the feed is unused. */
    public List<Metric> measurements() {
        if (!isUsed()) {
            return List.of();
        }
        return List.of(
                Metric.gauge("huck_feed_bytes", "Size of the feed's retained events.", (double) events.bytesAfter(0)),
                Metric.gauge("huck_feed_retention_bytes", "Size beyond which the feed deletes events.", (double)
                        events.retentionBytes()),
                ofConsumers(
                        "huck_feed_consumer_lag_bytes",
                        "Size of the retained events that a consumer has not committed.",
                        position -> (double) events.bytesAfter(position)),
                ofConsumers(
                        "huck_feed_consumer_trimmed",
                        "1 if the feed has deleted events that a consumer has not committed.",
                        position -> position < events.earliest() ? 1 : 0));
    }

    private Metric ofConsumers(String name, String help, LongToDoubleFunction valueAtPosition) {
        return new Metric(
                name,
                Metric.Type.GAUGE,
                help,
                consumers.entrySet().stream()
                        .map(each -> new Metric.Sample(
                                Map.of("consumer", each.getKey()),
                                valueAtPosition.applyAsDouble(each.getValue()),
                                List.of()))
                        .toList());
    }

    /** Captures the section: {@link #FORMAT}, the events, the number of consumers (4 bytes), and each one's name and position (8). */
    public Snapshot capture() {
        if (!isUsed()) {
            return out -> {};
        }
        Snapshot retained = events.capture();
        Map<String, Long> positions = new TreeMap<>(consumers);
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                out.writeByte(FORMAT);
                retained.writeTo(out);
                out.writeInt(positions.size());
                for (Map.Entry<String, Long> each : positions.entrySet()) {
                    out.writeUTF(each.getKey());
                    out.writeLong(each.getValue());
                }
            }

            @Override
            public void discard() {
                retained.discard();
            }
        };
    }

    /** Reads what follows {@link #FORMAT}. */
    public static ReplicatedFeed read(DataInput in) throws IOException {
        ReplicatedFeed feed = new ReplicatedFeed();
        feed.events.restore(in);
        for (int left = in.readInt(); left > 0; left--) {
            feed.consumers.put(in.readUTF(), in.readLong());
        }
        return feed;
    }
}
