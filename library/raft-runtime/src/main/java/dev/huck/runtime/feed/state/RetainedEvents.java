package dev.huck.runtime.feed.state;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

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
    private static final Event START = new Event(0, NO_CONTENT, 0);

    /** At {@link #head}, the last deleted event without its content. The retained events follow. */
    private List<Event> events = new ArrayList<>(List.of(START));

    private int head;
    private long lastTerm;
    private long retentionBytes = DEFAULT_RETENTION_BYTES;
    private boolean isRetentionSet;

    /** Lowers the default retention for a state on disk, whose commits copy all events. A set or restored retention stays. */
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
        events.add(new Event(position, content, last().offset + content.length + EVENT_OVERHEAD_BYTES));
    }

    /** The newest event stays whatever its size, so that a consumer which is up to date can read it. */
    private void trim() {
        while (bytesAfterIndex(head) > retentionBytes && count() > 1) {
            events.set(head++, START);
            Event deleted = events.get(head);
            events.set(head, new Event(deleted.position, NO_CONTENT, deleted.offset));
        }
        if (head > count()) {
            events = new ArrayList<>(events.subList(head, events.size()));
            head = 0;
        }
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
        return events.get(head).position;
    }

    /** Returns the position of the newest event; 0 if there is none. */
    public long latest() {
        return last().position;
    }

    private Event last() {
        return events.get(events.size() - 1);
    }

    int count() {
        return events.size() - 1 - head;
    }

    /** Returns the size of the retained events after a position. */
    long bytesAfter(long position) {
        return bytesAfterIndex(floorIndex(position));
    }

    /** Returns the size of the retained events. */
    public long bytes() {
        return bytesAfterIndex(head);
    }

    private long bytesAfterIndex(int index) {
        return last().offset - events.get(index).offset;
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
        int from = floorIndex(position);
        int to = Math.min(from + 2, events.size());
        while (to < events.size()
                && to - from <= maxEvents
                && events.get(to).offset - events.get(from).offset <= maxBytes) {
            to++;
        }
        return List.copyOf(events.subList(from + 1, to));
    }

    /** Refuses a position that no event of this history has had, as far as the retained events can tell. */
    void requireIssued(long position) {
        long floor = events.get(floorIndex(position)).position;
        if (floor < position) {
            throw new CommandException("UNDONE " + floor + " the feed has no event at position " + position
                    + ": a restore has undone it, or it belongs to another feed. Discard the events after position "
                    + floor + ", and continue there");
        }
    }

    /** Returns the index of the last event at or before a position; {@link #head} if there is none. */
    private int floorIndex(long position) {
        int low = head;
        int high = events.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (events.get(middle).position <= position) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Captures: retention (8 bytes), last term (8), earliest position (8), count (4), and each event's position (8), length (4) and content. */
    Snapshot capture() {
        long[] header = {retentionBytes, lastTerm, earliest()};
        Event[] retained = events.subList(head + 1, events.size()).toArray(Event[]::new);
        return out -> {
            for (long field : header) {
                out.writeLong(field);
            }
            out.writeInt(retained.length);
            for (Event event : retained) {
                out.writeLong(event.position);
                out.writeInt(event.content.length);
                out.write(event.content);
            }
        };
    }

    /** Fills this empty instance. */
    void restore(DataInput in) throws IOException {
        retain(in.readLong());
        lastTerm = in.readLong();
        events.set(head, new Event(in.readLong(), NO_CONTENT, 0));
        for (int left = in.readInt(); left > 0; left--) {
            long position = in.readLong();
            int length = in.readInt();
            if (position <= latest() || length < 0) {
                throw new IOException("the saved feed is damaged after position " + latest());
            }
            byte[] content = new byte[length];
            in.readFully(content);
            add(position, content);
        }
    }
}
