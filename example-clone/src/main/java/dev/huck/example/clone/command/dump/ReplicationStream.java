package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A group's replication stream, which is part of the replicated state: each replica derives the same bytes from the log, so a follower
 * can continue at any of them. The stream exists from a follower's first ping until an hour after the last. State machine thread only,
 * unless stated otherwise.
 *
 * <p>Each term gives the stream a new replication ID. A cluster that has lost entries, as in a power failure at a low durability,
 * thus refuses a follower that has them.
 */
public final class ReplicationStream {
    /** How many IDs are kept besides the current one. */
    public static final int MAX_EARLIER_IDS = 100;

    static final long DEFAULT_BACKLOG_BYTES = 64 << 20;

    private static final long TTL_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long MIN_PING_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    /** The backlogs of a node may take its heap divided by this number. */
    private static final int HEAP_DIVISOR = 8;

    /** In a snapshot, takes the place of the ID of a stream that has ended, whose earlier IDs follow. */
    private static final String ENDED = "ended";

    /** A replication ID, and the offset at which the next one began. */
    record EarlierId(String id, long end) {}

    /** The work of a write or a tick. */
    public interface Change {
        void apply() throws IOException;
    }

    private final Database database;
    private final EffectEncoder encoder = new EffectEncoder(this::append, this::skip, this::savepoint);
    private long backlogBytes = DEFAULT_BACKLOG_BYTES;
    private volatile @Nullable ReplicationBacklog backlog;

    /** Empty without a stream. Any thread may read the ID, which changes before the first byte that belongs to it. */
    private volatile String id = "";

    private List<EarlierId> earlierIds = List.of();
    private long term;
    private long lastPingNanos;

    /** The time that the last ping has carried; 0 if this replica has applied none since it was restored. Not replicated. */
    private long lastPingMillis;

    public ReplicationStream(Database database) {
        this.database = database;
    }

    /** Must be the outermost wrapper, because the effects of a transaction or script stay together. */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            if (backlog == null || database.effects().isRecording()) {
                handler.run(context, command, reply);
            } else if (command.name().equals(ReplicationCommands.PING)
                    || command.name().equals(ReplicationCommands.GETACK)) {
                recordAfterwards(context, () -> handler.run(context, command, reply));
            } else {
                record(context, true, () -> handler.run(context, command, reply));
            }
        };
    }

    /** Runs a tick, and ends a stream that nobody follows. */
    public void tick(WriteContext context, Change tick) throws IOException {
        if (context.nanos() >= nextTick()) {
            end(context);
        }
        if (backlog == null) {
            tick.apply();
        } else {
            record(context, false, tick);
        }
    }

    /** Keeps a jump of the time from ending the stream. */
    public void moveDeadline(TimeCorrection correction) {
        if (backlog != null) {
            lastPingNanos = correction.move(lastPingNanos);
        }
    }

    public long nextTick() {
        return backlog == null ? Long.MAX_VALUE : lastPingNanos + TTL_NANOS;
    }

    /** The changes before an exception stay, as those of a script do. After any other failure, the node replaces its state machine. */
    private void record(WriteContext context, boolean isAtomic, Change change) throws IOException {
        encoder.begin(isAtomic);
        database.effects().begin(encoder);
        try {
            change.apply();
        } catch (RuntimeException e) {
            publish(context);
            throw e;
        }
        publish(context);
    }

    /** Runs a write that adds a command of its own to the stream. The deletions of a batch of evicted keys follow that command. */
    private void recordAfterwards(WriteContext context, Change change) throws IOException {
        DeferredEffects deletions = new DeferredEffects();
        database.effects().begin(deletions);
        try {
            change.apply();
        } finally {
            record(context, true, () -> deletions.sendTo(encoder));
        }
    }

    private void publish(WriteContext context) {
        database.effects().end();
        ReplicationBacklog current = backlog;
        if (encoder.end() && current != null) {
            renewIdInNewTerm(context, current);
            current.publish();
        }
    }

    /** The running write may have ended the stream. */
    private void append(ByteBuffer bytes) {
        ReplicationBacklog current = backlog;
        if (current != null) {
            current.append(bytes, ownBacklogBytes());
        }
    }

    private void skip(long bytes) {
        ReplicationBacklog current = backlog;
        if (current != null) {
            current.skip(bytes);
        }
    }

    private Runnable savepoint() {
        ReplicationBacklog current = backlog;
        return current == null ? () -> {} : current.savepoint();
    }

    private void renewIdInNewTerm(WriteContext context, ReplicationBacklog current) {
        if (id.isEmpty() || context.term() != term) {
            retireId(current);
            term = context.term();
            id = String.format(Locale.ROOT, "%016x%016x%08x", context.random().nextLong(), context.nanos(), (int) term);
        }
    }

    private void retireId(ReplicationBacklog current) {
        List<EarlierId> kept = new ArrayList<>(earlierIds);
        if (!id.isEmpty()) {
            kept.add(new EarlierId(id, current.end()));
        }
        earlierIds = List.copyOf(kept.subList(Math.max(0, kept.size() - MAX_EARLIER_IDS), kept.size()));
    }

    /**
     * Starts the stream if there is none, and tells the followers up to when they have all writes.
     *
     * @param sourceMillis up to when a standby has the writes of its own source; 0 for any other cluster
     */
    void ping(WriteContext context, long sourceMillis) {
        if (backlog == null) {
            backlog = new ReplicationBacklog(offset());
        } else if (context.nanos() - lastPingNanos < MIN_PING_INTERVAL_NANOS) {
            return;
        }
        lastPingNanos = context.nanos();
        lastPingMillis = sourceMillis == 0 ? ExpiryIndex.now(context) : sourceMillis;
        write(context, Command.of("PING", lastPingMillis));
    }

    /** Returns a Unix time before which all writes are in the data; 0 if unknown. */
    long completeUpToMillis() {
        return backlog == null ? 0 : lastPingMillis;
    }

    /** Asks each follower that is a server to say at once how far it has got. */
    void requestAcknowledgements(WriteContext context) {
        if (backlog != null) {
            write(context, Command.of("REPLCONF", "GETACK", "*"));
        }
    }

    private void write(WriteContext context, Command command) {
        if (encoder.isInWrite()) { // A client has queued the internal command in a transaction.
            encoder.add(0, command);
            return;
        }
        encoder.begin(false);
        encoder.add(0, command);
        publish(context);
    }

    /** Ends the stream. Its IDs stay known, so that a standby can tell whether this cluster has lost writes that it has. */
    void end(WriteContext context) {
        ReplicationBacklog current = backlog;
        if (CommandVersionGate.isBeforeRedis8(context)) {
            stop();
        } else if (current != null) {
            retireId(current);
            backlog = null;
            id = "";
        }
    }

    /** Records, after the stream's {@link #end}, that the data lacks writes of any age. A standby then keeps its copy. */
    void onWritesLost() {
        earlierIds =
                earlierIds.stream().map(each -> new EarlierId(each.id(), 0)).toList();
    }

    /** Returns the stream's length. The writes after its {@link #end} count as one byte, which no follower gets. */
    long offset() {
        ReplicationBacklog current = backlog;
        if (current != null) {
            return current.end();
        }
        return earlierIds.isEmpty() ? 0 : earlierIds.get(earlierIds.size() - 1).end() + 1;
    }

    /** Ends the stream, and forgets its IDs. */
    void stop() {
        backlog = null;
        id = "";
        earlierIds = List.of();
    }

    /** Thread-safe. */
    String id() {
        return id;
    }

    List<EarlierId> earlierIds() {
        return earlierIds;
    }

    /** Thread-safe. */
    @Nullable
    ReplicationBacklog backlog() {
        return backlog;
    }

    /** Whether the stream up to an offset is the one that a follower has received under a replication ID. */
    boolean continues(String followed, long offset) {
        return followed.equals(id)
                || earlierIds.stream().anyMatch(each -> each.id().equals(followed) && offset <= each.end());
    }

    /** Returns the size that {@code REPLICATION BACKLOG} has asked for. */
    long requestedBacklogBytes() {
        return backlogBytes;
    }

    /** Returns the real size of the backlogs of all shards together. */
    long backlogBytes() {
        long heap = database.settings().heapSize();
        return heap == 0 ? backlogBytes : Math.min(backlogBytes, heap / HEAP_DIVISOR);
    }

    /** Returns this group's part of {@link #backlogBytes}. */
    long ownBacklogBytes() {
        return backlogBytes() / Math.max(1, database.settings().shard().count());
    }

    void setBacklogBytes(long bytes) {
        backlogBytes = bytes;
    }

    /** Whether a snapshot needs no {@link #capture}. */
    boolean isDefault() {
        return backlog == null && earlierIds.isEmpty() && backlogBytes == DEFAULT_BACKLOG_BYTES;
    }

    /** Describes what all replicas agree on. That excludes the backlog's bytes, which a replica may drop. */
    String describeReplicatedState() {
        StringBuilder text = new StringBuilder(backlogBytes + " " + id + " " + offset());
        earlierIds.forEach(
                each -> text.append(' ').append(each.id()).append(' ').append(each.end()));
        // Without a stream these two have no meaning, and a snapshot may lack them.
        return backlog == null ? text.toString() : text + " " + term + " " + lastPingNanos;
    }

    Snapshot capture() {
        long size = backlogBytes;
        String capturedId = id;
        List<EarlierId> ids = earlierIds;
        long capturedTerm = term;
        long lastPing = lastPingNanos;
        ReplicationBacklog.Captured bytes = backlog == null ? null : backlog.capture();
        return out -> {
            out.writeLong(size);
            out.writeUTF(bytes == null && !ids.isEmpty() ? ENDED : capturedId);
            if (bytes != null || !ids.isEmpty()) {
                out.writeLong(capturedTerm);
                out.writeLong(lastPing);
                out.writeInt(ids.size());
                for (EarlierId each : ids) {
                    out.writeUTF(each.id());
                    out.writeLong(each.end());
                }
            }
            if (bytes != null) {
                bytes.write(out);
            }
        };
    }

    void restore(DataInput in) throws IOException {
        backlogBytes = in.readLong();
        String stored = in.readUTF();
        if (!stored.isEmpty()) {
            term = in.readLong();
            lastPingNanos = in.readLong();
            List<EarlierId> ids = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                ids.add(new EarlierId(in.readUTF(), in.readLong()));
            }
            earlierIds = List.copyOf(ids);
        }
        if (!stored.isEmpty() && !stored.equals(ENDED)) {
            id = stored;
            backlog = ReplicationBacklog.read(in);
        }
    }
}
