package dev.huck.runtime.feed.state;

import dev.huck.btree.TreeFactory;
import dev.huck.common.ReplicaRecords;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a group's feed. Replies have positions as text, because some clients round integers beyond 2^53. State
 * machine thread only.
 */
public final class ReplicatedFeed {
    /** The first byte of the feed's section in a snapshot. An unused feed has no section. */
    public static final byte FORMAT = 'E';

    /** The peer protocol that all members must speak before the log may have a {@linkplain #isChange change}. */
    public static final int MIN_PROTOCOL = 6;

    /** The first byte of the section that follows while the feed refuses writes. */
    public static final byte REFUSED_FORMAT = 'X';

    /** From this peer protocol on, the feed keeps what a named consumer has not read. */
    static final int HOLDING_PROTOCOL = 7;

    static final int MAX_CONSUMERS = 1_000;

    private final RetainedEvents events;
    private final Map<String, Long> consumers = new TreeMap<>();

    /** The writes that have filled the feed, or added to the full feed. Empty while it has room. Never changed, only replaced. */
    private SortedSet<String> refused = Collections.emptySortedSet();

    /** The consumer that holds back the oldest events; null if none holds any. */
    private @Nullable String slowest;

    private boolean holdsEvents;

    public ReplicatedFeed(TreeFactory trees) {
        events = new RetainedEvents(trees);
    }

    public RetainedEvents events() {
        return events;
    }

    public void setPeerProtocol(int protocol) {
        holdsEvents = protocol >= HOLDING_PROTOCOL;
        updateHold();
    }

    /** A consumer whose events are already deleted holds nothing back. */
    private void updateHold() {
        slowest = consumers.keySet().stream()
                .filter(name -> holdsEvents && position(name) >= events.earliest())
                .min(Comparator.comparingLong(this::position))
                .orElse(null);
        events.holdAfter(slowest == null ? OptionalLong.empty() : OptionalLong.of(position(slowest)));
        if (!isFull()) {
            refused = Collections.emptySortedSet();
        }
    }

    private boolean isFull() {
        return events.heldBytes() >= events.retentionBytes();
    }

    /** Throws a {@link CommandException} if a write of this name must not begin. */
    public void admit(String write) {
        if (!refused.isEmpty() && refused.contains(write)) {
            throw new CommandException(
                    "FEEDFULL '" + write + "' emits events, and the feed is full of those that the consumer '" + slowest
                            + "' has not read; nothing was done: start that consumer, or give up its events with RAFT FEED FORGET");
        }
    }

    /**
     * Adds an event even if the feed is full, so that the running write can finish. Returns the event's position.
     *
     * @param write the name by which later writes are refused; null if they can't be
     */
    public long append(byte[] content, long term, long nanos, @Nullable String write) {
        long position = events.append(content, term, nanos);
        if (write != null && isFull() && !refused.contains(write)) {
            refused = new TreeSet<>(refused);
            refused.add(write);
        }
        return position;
    }

    /** See {@link RetainedEvents#savepoint}. */
    public Runnable savepoint() {
        Runnable undoEvents = events.savepoint();
        SortedSet<String> before = refused;
        return () -> {
            undoEvents.run();
            refused = before;
        };
    }

    /** Returns the consumer whose unread events take more than half of the retention; null if there is none. */
    public @Nullable String laggingConsumer() {
        return events.heldBytes() > events.retentionBytes() / 2 ? slowest : null;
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
        updateHold();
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

    public List<String> consumerNames() {
        return List.copyOf(consumers.keySet());
    }

    public ReplicaRecords.Consumer consumer(String name) {
        long position = position(name);
        return new ReplicaRecords.Consumer(position, events.bytesAfter(position), position < events.earliest());
    }

    private Map<String, Object> consumerInfo(String name) {
        ReplicaRecords.Consumer consumer = consumer(name);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("position", Long.toString(consumer.position()));
        fields.put("lag-bytes", consumer.lagBytes());
        fields.put("trimmed", consumer.isTrimmed() ? "yes" : "no");
        return fields;
    }

    /** Returns the feed's metrics; none if the feed is unused. */
    public List<Metric> measurements() {
        if (!isUsed()) {
            return List.of();
        }
        return List.of(
                Metric.gauge("huck_feed_bytes", "Size of the feed's retained events.", (double) events.bytesAfter(0)),
                Metric.gauge(
                        "huck_feed_retention_bytes",
                        "Size beyond which the feed deletes events, or refuses writes.",
                        (double) events.retentionBytes()),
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
        SortedSet<String> refusedWrites = refused;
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
                if (!refusedWrites.isEmpty()) {
                    out.writeByte(REFUSED_FORMAT);
                    out.writeInt(refusedWrites.size());
                    for (String write : refusedWrites) {
                        out.writeUTF(write);
                    }
                }
            }

            @Override
            public void discard() {
                retained.discard();
            }
        };
    }

    /** Fills this empty feed from what follows {@link #FORMAT}. */
    public void read(DataInput in, boolean keepsEvents) throws IOException {
        events.restore(in, keepsEvents);
        for (int left = in.readInt(); left > 0; left--) {
            consumers.put(in.readUTF(), in.readLong());
        }
    }

    /** Reads what follows {@link #REFUSED_FORMAT}: the number of names (4 bytes), and the names. */
    public void readRefused(DataInput in) throws IOException {
        refused = new TreeSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            refused.add(in.readUTF());
        }
    }
}
