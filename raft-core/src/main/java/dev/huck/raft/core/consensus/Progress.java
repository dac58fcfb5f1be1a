package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.message.Message;
import java.util.ArrayDeque;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How far one peer is, as its leader sees it (etcd's tracker, plus streams). Data only; {@link Replication} changes it.
 *
 * <p>A stream is one attempt to bring the peer up to date. An answer counts only in the stream that it belongs to, so a
 * late answer to an earlier attempt, or from an earlier term, changes nothing.
 */
final class Progress {
    /** How the peer is being brought up to date. */
    enum Mode {
        /** Looking for the last entry on which both logs agree: one message at a time. */
        PROBE,
        /** Streaming, optimistically, within the window. */
        REPLICATE,
        /** The entries that it needs have been compacted: a snapshot is on its way. */
        SNAPSHOT
    }

    /** How much longer than the last answer the next one may take. */
    private static final long GAPS = 3;
    /** The most that patience is increased to, in multiples of the shortest. */
    private static final long SLOWEST = 64;

    /** A message that has been sent and not answered. */
    record Inflight(long lastIndex, long bytes) {}

    final long peer;
    final ArrayDeque<Inflight> inflight = new ArrayDeque<>();
    Mode mode = Mode.PROBE;
    long stream;
    long next;
    /** Up to here its log equals the leader's and is written to its store. */
    long match;
    /** Up to here its log counts towards a commit. What a peer receives while it is recovering does not count. */
    long acknowledged;
    /** Up to here it was told that its log is committed. */
    long announced;
    /** Not zero while the peer is recovering. */
    long nonce;

    long inflightBytes;
    /**
     * The next message, which begins with this entry, is larger than a window: it is sent once nothing else is in
     * flight; 0 for none.
     */
    long alone;
    /** Bytes that may be in flight: fewer than allowed while the connection to the peer is slow. */
    long window = Long.MAX_VALUE;
    /** How long an answer may take before the message is treated as lost; learned from earlier answers. */
    long patience;
    /** While probing: whether a probe is under way, and where it ends. */
    boolean probing;

    long probeEnd;
    /** Token of the read of old entries that is under way for it; 0 for none. */
    long reading;
    /** When it last answered a round for the first time, and when that round was sent. */
    long answeredAt;

    long askedAt;

    /** When the match index last moved (or sending began), and when something was last sent. */
    long movedAt;

    long sentAt;
    /** Newest round that it answered. */
    long round;
    /**
     * Until it becomes a voter: where the leader's log ended when the current round of catching up began, and when that
     * was.
     */
    long catchUpTo;

    long catchUpSince;
    /** Whether the last round of catching up took less than an election timeout. */
    boolean caughtUp;
    /** How far its machine has come, as it reports; null while it uses version 1 of the protocol. */
    Message.@Nullable Applied applied;
    /** The snapshot that is on its way. */
    LogPosition snapshot = LogPosition.START;
    /**
     * The member that sends the snapshot, when that member last said that it is still reading it, and the members that
     * were asked before and made no progress.
     */
    long source;

    long readingAt;

    final TreeSet<Long> passedOver = new TreeSet<>();
    long snapshotOffset;
    boolean readingChunk;
    /** The furthest offset that this transfer has reached, and when the transfer, or the peer's log, last advanced. */
    long snapshotReached;

    long advancedAt;

    /** For a peer of which nothing is known yet. */
    Progress(long peer, long stream, long next, long now) {
        this.peer = peer;
        this.stream = stream;
        this.next = next;
        this.answeredAt = now;
        this.askedAt = now;
        this.movedAt = now;
        this.advancedAt = now;
        this.catchUpTo = next - 1;
        this.catchUpSince = now;
    }

    /**
     * Rounds of catching up (dissertation §4.2.1): a round ends when the peer has everything that the leader had when
     * the round began. So a short round shows that the peer keeps up with new entries.
     */
    void catchUp(long lastIndex, long now, long within) {
        if (match >= catchUpTo) {
            caughtUp = now - catchUpSince <= within;
            catchUpTo = lastIndex;
            catchUpSince = now;
        }
    }

    /** Begins a new stream that looks for agreement from here. */
    void probe(long newStream, long from) {
        enter(Mode.PROBE, newStream);
        next = Math.max(match + 1, from);
    }

    void sendSnapshot(long newStream, long from, long now) {
        enter(Mode.SNAPSHOT, newStream);
        source = from;
        readingAt = now;
        restartSnapshot();
        advancedAt = now;
        caughtUp = false;
    }

    /** Starts the transfer again, with the newest snapshot there is. */
    void restartSnapshot() {
        snapshot = LogPosition.START;
        snapshotOffset = 0;
        snapshotReached = 0;
    }

    /** Starts the transfer again with a newer snapshot, which has replaced the earlier one at its source. */
    void adoptSnapshot(LogPosition newer) {
        restartSnapshot();
        snapshot = newer;
    }

    void snapshotWanted(long offset, long now) {
        if (offset > snapshotReached) {
            snapshotReached = offset;
            advancedAt = now;
        }
        snapshotOffset = offset;
    }

    /** The last entry that it no longer needs. */
    long needsAfter() {
        return mode == Mode.SNAPSHOT && snapshot.index() > 0 ? snapshot.index() : match;
    }

    private void enter(Mode newMode, long newStream) {
        mode = newMode;
        stream = newStream;
        probing = false;
        reading = 0;
        readingChunk = false;
        inflight.clear();
        inflightBytes = 0;
    }

    void sent(long lastIndex, long bytes, long now) {
        if (inflight.isEmpty()) {
            movedAt = now;
        }
        inflight.addLast(new Inflight(lastIndex, bytes));
        inflightBytes += bytes;
        next = lastIndex + 1;
        sentAt = now;
    }

    /**
     * The messages in flight have not been answered in time. On a slow connection they may still arrive, so the next
     * attempt is smaller and is given more time, until answers come.
     */
    void lost(long shortestPatience, long smallestWindow) {
        patience = Math.min(2 * Math.max(patience, shortestPatience), SLOWEST * shortestPatience);
        window = Math.max(inflightBytes / 2, smallestWindow);
    }

    void matched(long index, long now) {
        if (index > match) {
            if (!inflight.isEmpty()) {
                patience = Math.max(patience / 2, GAPS * (now - movedAt));
            }
            match = index;
            movedAt = now;
            advancedAt = now;
        }
        while (!inflight.isEmpty() && inflight.getFirst().lastIndex() <= match) {
            long bytes = inflight.removeFirst().bytes();
            inflightBytes -= bytes;
            window = window > Long.MAX_VALUE - bytes ? Long.MAX_VALUE : window + bytes;
        }
        next = Math.max(next, match + 1);
    }

    /** Bytes in flight, by the running count, without the newest message. */
    long inflightBeforeLast() {
        return inflight.isEmpty() ? 0 : inflightBytes - inflight.getLast().bytes();
    }

    /** The same, recounted from what is there. */
    long inflightBeforeLastAnew() {
        long bytes = 0;
        for (Inflight message : inflight) {
            bytes += message.bytes();
        }
        return inflight.isEmpty() ? 0 : bytes - inflight.getLast().bytes();
    }
}
