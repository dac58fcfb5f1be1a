package dev.huck.raft.core.consensus;

import dev.huck.raft.core.consensus.PeerProgress.ReplicationMode;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.message.RaftMessage.ChunkUnavailable;
import dev.huck.runtime.message.RaftMessage.InstallSnapshot;
import dev.huck.runtime.message.RaftMessage.ServeChunk;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import java.util.Comparator;

/**
 * Brings a snapshot to each peer that the leader's log can't bring up to date (Raft §7): chooses the member that sends
 * the snapshot, and requests each chunk. The state of a transfer is in the peer's {@link PeerProgress}.
 */
final class SnapshotTransfers {
    /**
     * A responsive peer that ignores this many chunks may have been downgraded, and may be unable to report that without the
     * snapshot. The peer then gets further chunks in the oldest version of the protocol.
     */
    private static final int MAX_IGNORED_CHUNKS = 8;

    /** Election timeouts without progress after which another member is asked to send the snapshot. */
    private static final long SOURCE_TIMEOUTS = 2;
    /**
     * Election timeouts without progress that are allowed while the sending member is still reading the snapshot, which
     * it verifies completely before it sends the first chunk.
     */
    private static final long READING_TIMEOUTS = 10;

    private final Raft raft;
    private final LogReplicator replicator;

    SnapshotTransfers(Raft raft, LogReplicator replicator) {
        this.raft = raft;
        this.replicator = replicator;
    }

    /** Whether a peer has an empty log, and a program that may not support the first entries of this node's log. */
    boolean mustSkipOldEntries(PeerProgress peer) {
        Member member = peer.next == 1 ? raft.configuration().member(peer.peer) : null;
        return member != null
                && (member.versions().machineMin() > 1 || needsFreshSnapshot(peer))
                && (raft.applyScheduler.snapshot().index() > 0 || awaitsFreshSnapshot(peer));
    }

    private boolean needsFreshSnapshot(PeerProgress peer) {
        return raft.snapshotsForNewMembers
                && peer.next == 1
                && !raft.configuration().isVoter(peer.peer);
    }

    /** If the snapshot fails, the peer is sent an older one or the log, so that it can still join. */
    private boolean awaitsFreshSnapshot(PeerProgress peer) {
        return needsFreshSnapshot(peer)
                && raft.applyScheduler.snapshot().index() < peer.commitAtStart
                && raft.applyScheduler.abandonedSnapshots() == peer.abandonedSnapshotsAtStart;
    }

    void begin(PeerProgress peer) {
        if (awaitsFreshSnapshot(peer)) {
            if (raft.applyScheduler.applied() >= peer.commitAtStart) {
                raft.applyScheduler.takeSnapshot();
            }
            return;
        }
        peer.skippedSources.clear();
        peer.ignoredChunks = 0;
        sendSnapshot(peer);
    }

    private void sendSnapshot(PeerProgress peer) {
        peer.sendSnapshot(replicator.newStream(), chooseSnapshotSource(peer), raft.now);
        readChunk(peer);
    }

    void chunkUnavailable(ChunkUnavailable none) {
        PeerProgress peer = replicator.progressOf(none.peer());
        if (peer != null
                && peer.mode == ReplicationMode.SNAPSHOT
                && peer.stream == none.stream()
                && peer.source == none.from()) {
            if (none.reading()) {
                peer.readingAt = raft.now;
            } else {
                CoverageMark.SNAPSHOT_SOURCE_DECLINES.reach();
                switchSnapshotSource(peer);
            }
        }
    }

    private void switchSnapshotSource(PeerProgress peer) {
        peer.skippedSources.add(peer.source);
        sendSnapshot(peer);
    }

    /**
     * Chooses the member that sends a snapshot to a peer: preferably a learner rather than a voter, then the member
     * that is sending the fewest snapshots, and this leader itself only as a last resort.
     */
    private long chooseSnapshotSource(PeerProgress peer) {
        if (!raft.snapshotsFromMembers || !replicator.hasJustAnswered(peer) || mustSkipOldEntries(peer)) {
            return raft.self;
        }
        return replicator.peers.stream()
                .filter(member -> member != peer && !peer.skippedSources.contains(member.peer) && canServe(member))
                .min(Comparator.<PeerProgress, Boolean>comparing(
                                member -> raft.configuration().isVoter(member.peer))
                        .thenComparingLong(this::snapshotsServedBy))
                .map(member -> member.peer)
                .orElse(raft.self);
    }

    private boolean canServe(PeerProgress member) {
        return raft.configuration().member(member.peer) != null
                && member.mode == ReplicationMode.REPLICATE
                && member.match >= raft.log.base().index()
                && (raft.configuration().isVoter(member.peer) || replicator.hasEntryOfThisTerm(member))
                && member.nonce == 0
                && !isStalled(member)
                && replicator.hasJustAnswered(member);
    }

    /** Whether a member responds but stores no entries: its disk may hang, and then it can't read a snapshot either. */
    private boolean isStalled(PeerProgress member) {
        return !member.inflight.isEmpty()
                && raft.now - member.matchMovedAt
                        > SOURCE_TIMEOUTS * raft.settings().electionMaxNanos();
    }

    /** How many peers a member is sending a snapshot to. */
    private long snapshotsServedBy(PeerProgress member) {
        return replicator.peers.stream()
                .filter(peer -> peer.mode == ReplicationMode.SNAPSHOT && peer.source == member.peer)
                .count();
    }

    /** Whether the member that sends a peer's snapshot is responding, and the transfer has not stalled for too long. */
    private boolean isSourceProgressing(PeerProgress peer) {
        PeerProgress source = replicator.progressOf(peer.source);
        long timeout = raft.settings().electionMaxNanos();
        return source != null
                && replicator.isResponsive(source)
                && !isStalled(source)
                && raft.now - Math.max(peer.advancedAt, peer.readingAt) <= SOURCE_TIMEOUTS * timeout
                && raft.now - peer.advancedAt <= READING_TIMEOUTS * timeout;
    }

    private void readChunk(PeerProgress peer) {
        if (peer.readingChunk) {
            return;
        }
        peer.sentAt = raft.now;
        if (peer.source != raft.self) {
            raft.send(new ServeChunk(
                    raft.self,
                    peer.source,
                    raft.term,
                    peer.peer,
                    peer.stream,
                    replicator.newestRound(),
                    peer.snapshot,
                    peer.snapshotOffset,
                    raft.log.base().index()));
            return;
        }
        peer.readingChunk = true;
        raft.outbox.add(new RaftEffect.ReadSnapshotChunk(peer.peer, peer.stream, peer.snapshot, peer.snapshotOffset));
    }

    void chunkRead(RaftEvent.SnapshotChunkRead chunk) {
        PeerProgress peer = replicator.progressOf(chunk.peer());
        if (peer == null || peer.stream != chunk.stream() || peer.mode != ReplicationMode.SNAPSHOT) {
            return;
        }
        peer.readingChunk = false;
        peer.sentAt = raft.now;
        if (chunk.total() == 0) {
            return; // No snapshot is readable at the moment; the chunk is read again when the reply timeout expires.
        }
        peer.snapshot = chunk.position();
        peer.snapshotOffset = chunk.offset();
        raft.send(new InstallSnapshot(
                raft.self,
                peer.peer,
                raft.term,
                raft.self,
                peer.stream,
                replicator.newestRound(),
                chunk.position(),
                chunk.total(),
                chunk.offset(),
                chunk.bytes(),
                raft.maySendCommittedTerms() && peer.ignoredChunks < MAX_IGNORED_CHUNKS
                        ? raft.committedTerms()
                        : CommittedTerms.UNKNOWN));
    }

    /** Requests a chunk again after the reply timeout, from another member if the transfer has stalled. */
    void resend(PeerProgress peer) {
        peer.ignoredChunks = Math.min(peer.ignoredChunks + 1, MAX_IGNORED_CHUNKS);
        if (peer.source != raft.self && !isSourceProgressing(peer)) {
            CoverageMark.SNAPSHOT_SOURCE_TIMES_OUT.reach();
            switchSnapshotSource(peer);
            return;
        }
        if (peer.snapshotOffset == 0 || peer.snapshot.index() < raft.log.base().index()) {
            // The sending member has no snapshot, or the peer needs a newer snapshot by now.
            CoverageMark.SNAPSHOT_OUTDATED_IN_TRANSFER.reachIf(peer.snapshotOffset > 0);
            peer.restartSnapshot();
            if (peer.source == raft.self && !peer.readingChunk) {
                // Choose again: the peer may have been unresponsive when the source was last chosen.
                peer.source = chooseSnapshotSource(peer);
            }
        }
        readChunk(peer);
    }

    /** Requests the chunk that a peer's reply asks for. Returns true if the peer has the whole snapshot instead. */
    boolean advance(PeerProgress peer, SnapshotReply reply) {
        if (peer.source != raft.self && reply.position().index() > peer.snapshot.index()) {
            // Only the sending member knows which snapshot it sends, so the leader learns that from the reply.
            peer.adoptSnapshot(reply.position());
        }
        if (!reply.position().equals(peer.snapshot)) {
            return false;
        }
        // A reply with the same offset is a duplicate and is ignored.
        if (!reply.done() && reply.next() != peer.snapshotOffset) {
            peer.snapshotWanted(reply.next(), raft.now);
            readChunk(peer);
        }
        return reply.done();
    }
}
