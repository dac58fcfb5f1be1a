package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayDeque;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The leader's record of one peer's replication progress (like etcd's tracker, plus streams). Data only;
 * {@link LogReplicator} and {@link SnapshotTransfers} change it.
 *
 * <p>A stream is one attempt to bring the peer up to date. A reply counts only in the stream that it belongs to, so a
 * late reply to an earlier attempt, or from an earlier term, changes nothing.
 */
final class PeerProgress {
    /** How the peer is being brought up to date. */
    enum ReplicationMode {
        /** The leader searches for the last entry on which both logs agree, one message at a time. */
        PROBE,
        /** The leader pipelines entries without waiting for replies, within the flow-control window. */
        REPLICATE,
        /** The entries that the peer needs have been compacted, so a snapshot is being sent. */
        SNAPSHOT
    }

    /** The next reply may take this many times as long as the last reply took. */
    private static final long REPLY_TIMEOUT_FACTOR = 3;
    /** The upper limit of the reply timeout, in multiples of the minimum reply timeout. */
    private static final long MAX_TIMEOUT_BACKOFF = 64;

    /** An append message that has been sent and not yet acknowledged. */
    record InflightAppend(long lastIndex, long bytes) {}

    final long peer;
    /** The leader's last index when it began to replicate to the peer. */
    final long lastIndexAtStart;
    /** The leader's commit index at that time. */
    long commitAtStart;
    /** How many snapshots the leader had abandoned by that time. */
    long abandonedSnapshotsAtStart;

    final ArrayDeque<InflightAppend> inflight = new ArrayDeque<>();
    ReplicationMode mode = ReplicationMode.PROBE;
    long stream;
    long next;
    /** The index up to which the peer's log matches the leader's log and is written to the peer's log store. */
    long match;
    /**
     * The index up to which the peer's log counts towards a commit. Entries that a peer receives while it is recovering
     * do not count.
     */
    long acknowledged;
    /** The commit index that was last sent to the peer. */
    long announced;
    /** The last entry with commands of the peer's own clients, which the peer answers when it learns of the commit. */
    long awaited;
    /** Whether the peer's removal from the cluster is committed, and since when. */
    boolean isRemoved;

    long removedAt;
    /** The peer's recovery nonce, which is not zero while the peer is recovering. */
    long nonce;

    long inflightBytes;
    /**
     * Index of the first entry of a message that is larger than the window, and is sent once no other message is in
     * flight; 0 for none.
     */
    long oversizedIndex;
    /** Bytes that may be in flight: reduced below the configured limit while the connection to the peer is slow. */
    long window = Long.MAX_VALUE;
    /** How long a reply may take before the message is treated as lost; adapted to the timing of earlier replies. */
    long replyTimeout;
    /** While probing: whether a probe is in progress, and where it ends. */
    boolean probing;

    long probeEnd;
    /** Token of the pending log store read of old entries for this peer; 0 for none. */
    long readToken;
    /** When the peer last answered a new heartbeat round, and when that round was sent. */
    long answeredAt;

    long askedAt;

    /** When the match index last moved (or sending began), and when something was last sent. */
    long matchMovedAt;

    long sentAt;
    /** The newest heartbeat round that the peer has answered. */
    long round;
    /**
     * Until the peer becomes a voter: where the leader's log ended when the current catch-up round began, and when that
     * round began.
     */
    long catchUpTo;

    long catchUpSince;
    /** Whether the last round of catching up took less than an election timeout. */
    boolean caughtUp;
    /** The applied index that the peer reports; null while the peer uses version 1 of the protocol. */
    RaftMessage.@Nullable Applied applied;
    /** The snapshot that is being sent to the peer. */
    LogPosition snapshot = LogPosition.START;
    /** How often a chunk of the current transfer was repeated since the peer was last silent. */
    int ignoredChunks;
    /**
     * The member that sends the snapshot, when that member last reported that it is still reading the snapshot, and the
     * members that were asked before and made no progress.
     */
    long source;

    long readingAt;

    final TreeSet<Long> skippedSources = new TreeSet<>();
    long snapshotOffset;
    boolean readingChunk;
    /** The furthest offset that this transfer has reached, and when the transfer, or the peer's log, last advanced. */
    long snapshotReached;

    long advancedAt;

    /** Creates the record for a peer whose log is not known yet. */
    PeerProgress(long peer, long stream, long next, long now) {
        this.peer = peer;
        this.lastIndexAtStart = next - 1;
        this.stream = stream;
        this.next = next;
        this.answeredAt = now;
        this.askedAt = now;
        this.matchMovedAt = now;
        this.advancedAt = now;
        this.catchUpTo = next - 1;
        this.catchUpSince = now;
    }

    /**
     * Tracks catch-up rounds (dissertation §4.2.1): a round ends when the peer has all entries that the leader had when
     * the round began. A short round therefore shows that the peer keeps up with new entries.
     */
    void catchUp(long lastIndex, long now, long within) {
        if (match >= catchUpTo) {
            caughtUp = now - catchUpSince <= within;
            catchUpTo = lastIndex;
            catchUpSince = now;
        }
    }

    /** Begins a new stream that probes for the last matching entry, starting at the given index. */
    void probe(long newStream, long from) {
        enter(ReplicationMode.PROBE, newStream);
        next = Math.max(match + 1, from);
    }

    void sendSnapshot(long newStream, long from, long now) {
        enter(ReplicationMode.SNAPSHOT, newStream);
        source = from;
        readingAt = now;
        restartSnapshot();
        advancedAt = now;
        caughtUp = false;
    }

    /** Restarts the snapshot transfer with the newest available snapshot. */
    void restartSnapshot() {
        snapshot = LogPosition.START;
        snapshotOffset = 0;
        snapshotReached = 0;
    }

    /**
     * Restarts the snapshot transfer with a newer snapshot, which has replaced the earlier one on the sending member.
     */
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

    /** Returns the index of the last entry that the peer no longer needs. */
    long needsAfter() {
        return mode == ReplicationMode.SNAPSHOT && snapshot.index() > 0 ? snapshot.index() : match;
    }

    private void enter(ReplicationMode newMode, long newStream) {
        mode = newMode;
        stream = newStream;
        probing = false;
        readToken = 0;
        readingChunk = false;
        inflight.clear();
        inflightBytes = 0;
    }

    void sent(long lastIndex, long bytes, long now) {
        if (inflight.isEmpty()) {
            matchMovedAt = now;
        }
        inflight.addLast(new InflightAppend(lastIndex, bytes));
        inflightBytes += bytes;
        next = lastIndex + 1;
        sentAt = now;
    }

    /**
     * Backs off after the messages in flight were not acknowledged in time. On a slow connection they may still arrive,
     * so the next attempt has a smaller window and a longer timeout, until replies come.
     */
    void backOff(long minReplyTimeout, long minWindow) {
        replyTimeout = Math.min(2 * Math.max(replyTimeout, minReplyTimeout), MAX_TIMEOUT_BACKOFF * minReplyTimeout);
        window = Math.max(inflightBytes / 2, minWindow);
    }

    void matched(long index, long now) {
        if (index > match) {
            if (!inflight.isEmpty()) {
                replyTimeout = Math.max(replyTimeout / 2, REPLY_TIMEOUT_FACTOR * (now - matchMovedAt));
            }
            match = index;
            matchMovedAt = now;
            advancedAt = now;
        }
        while (!inflight.isEmpty() && inflight.getFirst().lastIndex() <= match) {
            long bytes = inflight.removeFirst().bytes();
            inflightBytes -= bytes;
            window = window > Long.MAX_VALUE - bytes ? Long.MAX_VALUE : window + bytes;
        }
        next = Math.max(next, match + 1);
    }

    /** Bytes in flight according to the running counter, without the newest message. */
    long inflightBeforeLast() {
        return inflight.isEmpty() ? 0 : inflightBytes - inflight.getLast().bytes();
    }

    /** Recomputes {@link #inflightBeforeLast} from the messages themselves instead of the running counter. */
    long recomputeInflightBeforeLast() {
        long bytes = 0;
        for (InflightAppend message : inflight) {
            bytes += message.bytes();
        }
        return inflight.isEmpty() ? 0 : bytes - inflight.getLast().bytes();
    }
}
