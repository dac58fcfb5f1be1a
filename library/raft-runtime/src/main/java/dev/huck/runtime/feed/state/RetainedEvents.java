package dev.huck.runtime.feed.state;

import dev.huck.btree.CapturedTree;
import dev.huck.btree.ReadableTree;
import dev.huck.btree.TreeFactory;
import dev.huck.btree.UndoLog;
import dev.huck.btree.WritableTree;
import dev.huck.common.ReplicaRecords;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The newest events of a feed, in order. State machine thread only.
 *
 * <p>Positions are consecutive within a term, and the first event of a term takes the replicated time in nanoseconds. Events are
 * far rarer than nanoseconds, so that time lies beyond all positions that an abandoned history has issued. Every new history begins
 * with a new term: a restore, a forced configuration, a rolled-back volume and a recreated group.
 */
public final class RetainedEvents {
    // These sizes decide what a logged write deletes, so changing them would change a replay.
    static final long DEFAULT_RETENTION_BYTES = 16L << 20;
    static final long DISK_STATE_RETENTION_BYTES = 4L << 20;
    static final int EVENT_OVERHEAD_BYTES = 64;

    /** @param offset the size of all events up to and including this one, from an arbitrary origin */
    public record Event(long position, byte[] content, long offset) {}

    private static final byte[] NO_CONTENT = {};

    /** Takes the place of the count in a commit of tables on disk. */
    private static final int STORED = -1;

    /** Each event's offset and content, by its position. */
    private final WritableTree events;

    // Both are without their content.
    private Event lastDeleted = new Event(0, NO_CONTENT, 0);
    private Event last = lastDeleted;

    /** Collects the deleted events up to the position {@link #savedUpTo}, which the latest savepoint puts back. */
    private List<ReadableTree.Entry> saved = new ArrayList<>();

    private long savedUpTo;
    private long lastTerm;
    private long retentionBytes = DEFAULT_RETENTION_BYTES;
    private boolean isRetentionSet;

    /** The events after this one stay whatever their size; null if no consumer needs any. */
    private @Nullable Event heldAfter;

    RetainedEvents(TreeFactory trees) {
        events = trees.create(new UndoLog());
    }

    /** Lowers the default retention for a state machine with a store of its own, whose commits copy all events. A set or restored retention stays. */
    public void useDiskStateDefault() {
        if (!isRetentionSet) {
            retentionBytes = DISK_STATE_RETENTION_BYTES;
        }
    }

    boolean isRetentionSet() {
        return isRetentionSet;
    }

    /** Adds an event, whose array the caller must not change, and returns its position. */
    public long append(byte[] content, long term, long nanos) {
        long position = term == lastTerm ? latest() + 1 : Math.max(latest() + 1, nanos);
        lastTerm = term;
        add(position, content);
        trim();
        return position;
    }

    private void add(long position, byte[] content) {
        last = new Event(position, NO_CONTENT, last.offset + content.length + EVENT_OVERHEAD_BYTES);
        events.add(
                key(position),
                ByteBuffer.allocate(Long.BYTES + content.length)
                        .putLong(last.offset)
                        .put(content)
                        .array());
    }

    private static byte[] key(long position) {
        return ByteBuffer.allocate(Long.BYTES).putLong(position).array();
    }

    private static Event event(ReadableTree.Entry entry) {
        byte[] value = entry.value();
        return new Event(
                ByteBuffer.wrap(entry.key()).getLong(),
                Arrays.copyOfRange(value, Long.BYTES, value.length),
                ByteBuffer.wrap(value).getLong());
    }

    private static Event withoutContent(ReadableTree.Entry entry) {
        return new Event(
                ByteBuffer.wrap(entry.key()).getLong(),
                NO_CONTENT,
                ByteBuffer.wrap(entry.value()).getLong());
    }

    /** Returns the task that undoes the following appends. It can be run until the next savepoint, or {@link #dropSavepoint}. */
    public Runnable savepoint() {
        List<ReadableTree.Entry> deleted = new ArrayList<>();
        saved = deleted;
        savedUpTo = last.position;
        Event lastBefore = last;
        Event deletedBefore = lastDeleted;
        long termBefore = lastTerm;
        return () -> {
            events.iterator(key(lastBefore.position + 1), null, false)
                    .forEachRemaining(entry -> events.remove(entry.key()));
            deleted.forEach(entry -> events.add(entry.key(), entry.value()));
            last = lastBefore;
            lastDeleted = deletedBefore;
            lastTerm = termBefore;
            dropSavepoint();
        };
    }

    public void dropSavepoint() {
        saved.clear();
        savedUpTo = 0;
    }

    /** The newest event stays whatever its size, so that a consumer which is up to date can read it. */
    private void trim() {
        while (bytes() > retentionBytes && count() > 1 && (heldAfter == null || earliest() < heldAfter.position)) {
            ReadableTree.Entry deleted =
                    events.iterator(key(earliest() + 1), null, false).next();
            events.remove(deleted.key());
            lastDeleted = withoutContent(deleted);
            if (lastDeleted.position <= savedUpTo) {
                saved.add(deleted);
            }
        }
    }

    /** Keeps the events after a position, which must not precede {@link #earliest}. */
    void holdAfter(OptionalLong position) {
        heldAfter = position.isEmpty() ? null : floor(position.getAsLong());
        trim();
    }

    /** Returns the size of the events that are held. */
    long heldBytes() {
        return heldAfter == null ? 0 : last.offset - heldAfter.offset;
    }

    void retain(long bytes) {
        retentionBytes = bytes;
        isRetentionSet = true;
        trim();
    }

    long retentionBytes() {
        return retentionBytes;
    }

    /** Returns the position of the last deleted event; 0 if none was deleted. */
    long earliest() {
        return lastDeleted.position;
    }

    /** Returns the position of the newest event; 0 if there is none. */
    public long latest() {
        return last.position;
    }

    public int count() {
        return (int) events.size();
    }

    /** Returns the size of the retained events after a position. */
    long bytesAfter(long position) {
        return last.offset - floor(position).offset;
    }

    /** Returns the size of the retained events. */
    public long bytes() {
        return last.offset - lastDeleted.offset;
    }

    /**
     * Returns the events after a position; at least one if there is any.
     *
     * @throws CommandException if the consumer would miss events, or has events that this feed lacks
     */
    public List<Event> after(long position, long maxEvents, long maxBytes) {
        if (position < earliest()) {
            throw new CommandException(
                    "TRIMMED " + earliest() + " the feed has deleted events after position " + position
                            + ". To go on without them, continue after position " + earliest()
                            + " (RAFT FEED COMMIT for a named consumer). RAFT FEED RETAIN keeps more events");
        }
        requireIssued(position);
        long start = floor(position).offset;
        List<Event> batch = new ArrayList<>();
        Iterator<ReadableTree.Entry> each = events.iterator(key(position + 1), null, false);
        while (each.hasNext() && (batch.isEmpty() || batch.size() < maxEvents)) {
            Event next = event(each.next());
            if (!batch.isEmpty() && next.offset - start > maxBytes) {
                break;
            }
            batch.add(next);
        }
        return batch;
    }

    /** Returns the events before a position, beginning with the newest. */
    public Iterator<ReplicaRecords.Event> before(long position) {
        byte[] first = key(earliest() + 1);
        Iterator<ReadableTree.Entry> entries =
                events.iterator(first, key(Math.max(earliest() + 1, Math.min(position, latest() + 1))), true);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public ReplicaRecords.Event next() {
                Event event = event(entries.next());
                return new ReplicaRecords.Event(event.position, event.content);
            }
        };
    }

    /** Refuses a position that no event of this history has had, as far as the retained events can tell. */
    void requireIssued(long position) {
        long floor = floor(position).position;
        if (floor < position) {
            throw new CommandException("UNDONE " + floor + " the feed has no event at position " + position
                    + ": a restore has undone it, or it belongs to another feed. Discard the events after position "
                    + floor + ", and continue there");
        }
    }

    /** Returns the last event at or before a position, without its content; the last deleted event if there is none. */
    private Event floor(long position) {
        if (position >= last.position) {
            return last;
        } else if (position <= lastDeleted.position) {
            return lastDeleted;
        }
        Iterator<ReadableTree.Entry> earlier = events.iterator(key(earliest() + 1), key(position + 1), true);
        return earlier.hasNext() ? withoutContent(earlier.next()) : lastDeleted;
    }

    /**
     * Captures: retention (8 bytes), last term (8), earliest position (8), count (4), and each event's position (8), length (4) and content.
     * After {@link #STORED} come the earliest position's offset (8), the latest position (8) and its offset (8), and a reference to the tree.
     */
    Snapshot capture() {
        long[] header = {retentionBytes, lastTerm, earliest()};
        long[] bounds = {lastDeleted.offset, last.position, last.offset};
        CapturedTree retained = events.capture();
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                for (long field : header) {
                    out.writeLong(field);
                }
                if (retained.isReference()) {
                    out.writeInt(STORED);
                    for (long bound : bounds) {
                        out.writeLong(bound);
                    }
                    retained.writeReference(out);
                    return;
                }
                out.writeInt((int) retained.size());
                for (var each = retained.iterator(NO_CONTENT, null, false); each.hasNext(); ) {
                    Event event = event(each.next());
                    out.writeLong(event.position);
                    out.writeInt(event.content.length);
                    out.write(event.content);
                }
            }

            @Override
            public void discard() {
                retained.release();
            }
        };
    }

    /** Fills this empty instance. */
    void restore(DataInput in, boolean keepsEvents) throws IOException {
        retain(in.readLong());
        lastTerm = in.readLong();
        lastDeleted = new Event(in.readLong(), NO_CONTENT, 0);
        last = lastDeleted;
        int count = in.readInt();
        if (count == STORED) {
            lastDeleted = new Event(lastDeleted.position, NO_CONTENT, in.readLong());
            last = new Event(in.readLong(), NO_CONTENT, in.readLong());
            if (keepsEvents) {
                events.readReference(in);
            } else {
                in.readFully(new byte[CapturedTree.REFERENCE_BYTES]);
            }
        }
        for (int left = count; left > 0; left--) {
            long position = in.readLong();
            int length = in.readInt();
            if (position <= latest() || length < 0) {
                throw new IOException("the saved feed is damaged after position " + latest());
            }
            byte[] content = new byte[length];
            in.readFully(content);
            if (keepsEvents) {
                add(position, content);
            }
        }
    }
}
