package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.PeerProgress.ReplicationMode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.Applied;
import dev.huck.runtime.message.RaftMessage.RecoveryTarget;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Brings every peer's log up to date with the leader's: heartbeats and pipelined appends (Raft §5.3). */
final class LogReplicator {
    /** A voter that lags by more entries would delay a transfer that a last-resort leader can take at once. */
    private static final int MAX_PREFERRED_LAG_ENTRIES = 100;

    private static final int REMEMBERED_ROUNDS = 1024;
    /** Election timeouts without progress after which a peer no longer holds back compaction. */
    private static final long STUCK_TIMEOUTS = 100;

    final SnapshotTransfers snapshots;

    private final Raft raft;
    /**
     * The peers, sorted by store id. A list is used because there are only a few peers, and every reply looks up
     * several of them.
     */
    final List<PeerProgress> peers = new ArrayList<>();

    private final long[] roundSentAt = new long[REMEMBERED_ROUNDS];
    private long round;
    private long streams;
    private @Nullable Configuration known;
    private boolean knownCommitted;

    LogReplicator(Raft raft) {
        this.raft = raft;
        this.snapshots = new SnapshotTransfers(raft, this);
    }

    void open() {
        followConfiguration();
    }

    /** Adds and removes peers so that they match the current configuration. */
    private void followConfiguration() {
        Configuration configuration = raft.configuration();
        // A member that is being removed still receives entries until its removal is committed.
        boolean committed = configuration.index() <= raft.commit;
        if (configuration.equals(known) && committed == knownCommitted) {
            return;
        }
        known = configuration;
        knownCommitted = committed;
        if (committed) {
            for (PeerProgress peer : peers) {
                if (configuration.member(peer.peer) == null && !peer.isRemoved) {
                    peer.isRemoved = true;
                    peer.removedAt = raft.now;
                }
            }
        }
        dropRemovedPeers();
        for (Member member : configuration.members()) {
            if (member.storeId() != raft.self && progressOf(member.storeId()) == null) {
                PeerProgress added =
                        new PeerProgress(member.storeId(), newStream(), raft.log.lastIndex() + 1, raft.now);
                added.commitAtStart = raft.commit;
                added.abandonedSnapshotsAtStart = raft.applyScheduler.abandonedSnapshots();
                peers.add(added);
            }
        }
        peers.sort(Comparator.comparingLong(peer -> peer.peer));
    }

    /** A removed member briefly stays a peer while it must learn that the writes of its clients are committed. */
    private void dropRemovedPeers() {
        for (int i = peers.size() - 1; i >= 0; i--) {
            PeerProgress peer = peers.get(i);
            if (peer.isRemoved
                    && (peer.announced >= peer.awaited
                            || peer.mode != ReplicationMode.REPLICATE
                            || raft.now - peer.removedAt > raft.settings().electionMinNanos()
                            || raft.configuration().member(peer.peer) != null)) {
                peers.remove(i);
            }
        }
    }

    @Nullable
    PeerProgress progressOf(long peer) {
        for (int i = 0; i < peers.size(); i++) {
            PeerProgress progress = peers.get(i);
            if (progress.peer == peer) {
                return progress;
            }
        }
        return null;
    }

    /**
     * Returns a new stream id. The id contains the term, so a reply from an earlier term is never mistaken for a reply
     * in this term. Followers take the highest id, so it must be positive, also for the large terms that follow a restore.
     */
    long newStream() {
        return ((raft.term % (1L << 38)) << 24) + ++streams;
    }

    /**
     * Returns the index up to which a peer's log counts towards a commit; the index does not advance while the peer is
     * recovering.
     */
    long matchIndexOf(long peer) {
        PeerProgress progress = progressOf(peer);
        return progress == null ? -1 : progress.acknowledged;
    }

    /** Returns the applied index that a peer has reported; null if the peer has not reported it. */
    @Nullable
    Applied appliedOf(long peer) {
        PeerProgress progress = progressOf(peer);
        return progress == null ? null : progress.applied;
    }

    /** Whether a peer is responding and lacks only entries that were appended within the last election timeout. */
    boolean isCaughtUp(long peer) {
        PeerProgress progress = progressOf(peer);
        long within = raft.settings().electionMinNanos();
        return progress != null
                && progress.caughtUp
                && progress.mode == ReplicationMode.REPLICATE
                && progress.nonce == 0
                && (progress.match >= progress.catchUpTo || raft.now - progress.catchUpSince <= within)
                && silentFor(progress) <= within
                && hasEntryOfThisTerm(progress)
                && hasAppliedItsJoin(progress);
    }

    /**
     * Whether a peer has acknowledged an entry of this term. Until then, a learner may hold committed entries that the
     * voters have lost in a power failure: it answers heartbeats, but stops when it receives the new entry.
     */
    boolean hasEntryOfThisTerm(PeerProgress peer) {
        return raft.log.contains(new LogPosition(peer.match, raft.term));
    }

    /** A node that can't load its snapshot, or whose program is refused, stops before this is true, so it never becomes a voter. */
    private boolean hasAppliedItsJoin(PeerProgress peer) {
        return peer.applied != null && peer.applied.index() >= peer.lastIndexAtStart;
    }

    /**
     * Whether a voter's acknowledgements count: the voter has answered this heartbeat round or a later one, and was not
     * recovering then.
     */
    boolean countsTowardsQuorum(long voter, long sinceRound) {
        if (voter == raft.self) {
            return !raft.recovery.isActive();
        }
        PeerProgress progress = progressOf(voter);
        return progress != null && progress.round >= sinceRound && progress.nonce == 0;
    }

    // ---- contact

    /** Starts a new heartbeat round, sends a heartbeat to every peer, and returns the round's number. */
    long heartbeat() {
        followConfiguration();
        round++;
        roundSentAt[(int) (round % REMEMBERED_ROUNDS)] = raft.now;
        for (PeerProgress peer : peers) {
            if (peer.mode == ReplicationMode.PROBE) {
                sendProbe(peer);
            } else {
                sendCommitIndex(peer);
            }
        }
        return round;
    }

    private void sendCommitIndex(PeerProgress peer) {
        LogPosition previous = raft.log.knowsTerm(peer.match)
                ? new LogPosition(peer.match, raft.log.termAt(peer.match))
                : LogPosition.START;
        sendAppend(peer, previous, List.of());
    }

    /** Returns the number of the newest heartbeat round. */
    long newestRound() {
        return round;
    }

    /** Returns the newest heartbeat round that a quorum has confirmed. */
    long confirmedRound() {
        return raft.configuration().quorumValue(member -> {
            PeerProgress progress = progressOf(member);
            return member == raft.self ? Long.MAX_VALUE : progress == null ? 0 : progress.round;
        });
    }

    /** Returns when the leader sent the newest heartbeat round that a quorum has confirmed. */
    long confirmedAt() {
        long confirmed = Math.min(confirmedRound(), round);
        if (confirmed <= 0 || round - confirmed >= REMEMBERED_ROUNDS) {
            return raft.now - raft.settings().electionMaxNanos();
        }
        return sentAt(confirmed);
    }

    /**
     * Returns when a heartbeat round was sent. For a round that is too old to be remembered, returns when the oldest
     * remembered round was sent.
     */
    private long sentAt(long sent) {
        return roundSentAt[(int) (Math.max(sent, round - REMEMBERED_ROUNDS + 1) % REMEMBERED_ROUNDS)];
    }

    /**
     * Whether the leader is in contact with a quorum. Each member must have answered a new heartbeat round recently,
     * and that round must not be too old: otherwise delayed replies alone could keep a leader in office that no longer
     * reaches any peer.
     */
    boolean hasQuorum() {
        long shortest = raft.settings().electionMinNanos() + raft.largeEntryGrace.graceNanos();
        long longest = shortest + raft.settings().electionMaxNanos();
        return raft.configuration().isQuorum(member -> {
            PeerProgress progress = progressOf(member);
            return member == raft.self
                    || (progress != null && silentFor(progress) < shortest && raft.now - progress.askedAt < longest);
        });
    }

    /**
     * Returns the best target for a leadership transfer: the most up-to-date voter that responds and has not declined;
     * 0 if there is none. A last-resort leader is chosen only if no other such voter has caught up.
     */
    long mostUpToDateVoter(Set<Long> declined) {
        Set<Long> avoided = new HashSet<>(declined);
        avoided.addAll(raft.lastResortLeaders);
        long wanted = mostUpToDateVoterExcept(avoided);
        PeerProgress progress = progressOf(wanted);
        return progress != null && progress.match + MAX_PREFERRED_LAG_ENTRIES >= raft.commit
                ? wanted
                : mostUpToDateVoterExcept(declined);
    }

    private long mostUpToDateVoterExcept(Set<Long> declined) {
        long best = 0;
        long match = -1;
        for (PeerProgress peer : peers) {
            if (mayTakeOver(peer.peer) && !declined.contains(peer.peer) && peer.match > match) {
                best = peer.peer;
                match = peer.match;
            }
        }
        return best;
    }

    /**
     * Of the voters that may take over the leadership, returns the one whose applied index is furthest beyond the given
     * index; 0 if none is beyond it. A voter that has not reported its applied index is assumed to be
     * one entry ahead.
     */
    long voterAheadOf(long index) {
        PeerProgress best = null;
        long furthest = index + 1;
        for (PeerProgress peer : peers) {
            Applied reported = peer.applied;
            long applied = reported == null ? index + 1 : reported.index();
            boolean isBetter = applied > furthest || (applied == furthest && (best == null || peer.match > best.match));
            if (isBetter && mayTakeOver(peer.peer)) {
                best = peer;
                furthest = applied;
            }
        }
        return best == null ? 0 : best.peer;
    }

    /** Whether leadership may be transferred to a peer: the peer is a voter, responds, and is not recovering. */
    boolean mayTakeOver(long store) {
        PeerProgress peer = progressOf(store);
        Member member = raft.configuration().member(store);
        return peer != null
                && member != null
                && member.votesInNew()
                && peer.nonce == 0
                && silentFor(peer) < raft.settings().electionMinNanos();
    }

    /** Returns the largest number of bytes in flight to any one peer, as {@code bytes} measures them. */
    long maxInflightBytes(ToLongFunction<PeerProgress> bytes) {
        long max = 0;
        for (PeerProgress peer : peers) {
            max = Math.max(max, bytes.applyAsLong(peer));
        }
        return max;
    }

    /** Returns the largest number of messages in flight to any one peer. */
    int maxInflightMessages() {
        int max = 0;
        for (PeerProgress peer : peers) {
            max = Math.max(max, peer.inflight.size());
        }
        return max;
    }

    // ---- appends

    /**
     * Whether every peer that is replicating normally has been sent the commit index, as far as that peer's log
     * reaches.
     */
    boolean hasAnnounced(long commit) {
        for (int i = 0; i < peers.size(); i++) {
            PeerProgress peer = peers.get(i);
            if (peer.mode == ReplicationMode.REPLICATE && peer.announced < Math.min(commit, peer.match)) {
                return false;
            }
        }
        return true;
    }

    /** Sends as many entries to each peer as its flow-control window allows. */
    void flush() {
        followConfiguration();
        dropRemovedPeers();
        for (PeerProgress peer : peers) {
            flush(peer);
            if (peer.mode == ReplicationMode.REPLICATE
                    && peer.announced < Math.min(peer.awaited, Math.min(raft.commit, peer.match))) {
                CoverageMark.COMMIT_ANNOUNCED_TO_ORIGIN.reach();
                sendCommitIndex(peer);
            }
        }
    }

    void announceCommitsTo(long store) {
        PeerProgress peer = progressOf(store);
        if (peer != null) {
            peer.awaited = raft.log.lastIndex();
        }
    }

    private void flush(PeerProgress peer) {
        if (peer.mode == ReplicationMode.PROBE && !peer.probing) {
            sendProbe(peer);
        }
        while (peer.mode == ReplicationMode.REPLICATE
                && peer.readToken == 0
                && peer.next <= raft.log.lastIndex()
                && (peer.next != peer.oversizedIndex || peer.inflight.isEmpty())
                && peer.inflightBytes < Math.min(peer.window, raft.limits.windowBytes())
                && peer.inflight.size() < raft.limits.windowMessages()) {
            if (peer.next <= raft.log.base().index() || snapshots.mustSkipOldEntries(peer)) {
                snapshots.begin(peer);
                return;
            }
            List<LogEntry> entries = raft.log.slice(peer.next, Long.MAX_VALUE, raft.limits.appendBytes());
            if (entries == null) {
                peer.readToken = -raft.nextToken();
                raft.outbox.add(new RaftEffect.ReadEntries(peer.readToken, peer.next, raft.limits.appendBytes()));
            } else {
                sendEntries(peer, entries);
            }
        }
    }

    /** Handles entries that were read from the log store for a peer. This class uses negative read tokens. */
    void read(RaftEvent.EntriesRead read) {
        for (PeerProgress peer : peers) {
            if (peer.readToken == read.token()) {
                peer.readToken = 0;
                List<LogEntry> entries = raft.log.unchangedPrefix(read.entries(), Long.MAX_VALUE);
                if (!entries.isEmpty() && entries.get(0).index() == peer.next && raft.log.knowsTerm(peer.next - 1)) {
                    sendEntries(peer, entries);
                }
                return;
            }
        }
    }

    /**
     * Restarts the peers' reply timers after a process pause, because the pause would distort the measured reply times.
     */
    void resetTimingAfterPause() {
        CoverageMark.LEADER_RESUMES_WITH_APPENDS_IN_FLIGHT.reachIf(maxInflightMessages() > 0);
        peers.forEach(peer -> peer.matchMovedAt = raft.now);
    }

    private void sendEntries(PeerProgress peer, List<LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.cost();
        }
        if (bytes > raft.limits.windowBytes() && !peer.inflight.isEmpty()) {
            // A peer accepts a message larger than the window only while no other message is queued there; otherwise it
            // drops the message.
            CoverageMark.OVERSIZED_ENTRY_WAITS.reach();
            peer.oversizedIndex = peer.next;
            return;
        }
        long before = entries.get(0).index() - 1;
        sendAppend(peer, new LogPosition(before, raft.log.termAt(before)), entries);
        peer.sent(entries.get(entries.size() - 1).index(), bytes, raft.now);
    }

    private void sendProbe(PeerProgress peer) {
        long before = peer.next - 1;
        if (before < raft.log.base().index()) {
            snapshots.begin(peer);
            return;
        }
        peer.probing = true;
        peer.probeEnd = before;
        peer.sentAt = raft.now;
        sendAppend(peer, new LogPosition(before, raft.log.termAt(before)), List.of());
    }

    private void sendAppend(PeerProgress peer, LogPosition previous, List<LogEntry> entries) {
        // Only heartbeats carry the applied index. They are frequent enough.
        Applied applied = entries.isEmpty() ? raft.applyScheduler.appliedReport() : null;
        // A heartbeat may overtake entries, and then does not commit those entries on the peer.
        peer.announced = Math.min(raft.commit, Math.max(peer.match, previous.index() + entries.size()));
        raft.send(new Append(
                raft.self, peer.peer, raft.term, peer.stream, round, previous, entries, raft.commit, applied));
    }

    /** Whether a peer has answered within half an election timeout. */
    boolean hasJustAnswered(PeerProgress peer) {
        return silentFor(peer) < raft.settings().electionMinNanos() / 2;
    }

    void appendReply(AppendReply reply) {
        PeerProgress peer = progressOf(reply.from());
        if (peer == null || reply.stream() != peer.stream) {
            return; // The reply belongs to another replication stream and says nothing about the current one.
        }
        handleRecoveryNonce(peer, reply.round(), reply.nonce());
        answered(peer, reply.round());
        if (reply.applied() != null) {
            peer.applied = reply.applied();
        }
        if (!reply.accepted()) {
            long agreed = reply.hint().index() < raft.log.base().index()
                    ? reply.hint().index()
                    : raft.log.lastPossibleMatch(reply.hint());
            CoverageMark.MATCH_INDEX_LOWERED.reachIf(agreed < peer.match);
            // Trust the peer's latest report, even if it is lower than the match index so far.
            peer.match = Math.min(peer.match, agreed);
            peer.acknowledged = Math.min(peer.acknowledged, agreed);
            peer.probe(newStream(), agreed + 1);
            return;
        }
        matched(peer, reply.match(), reply.nonce());
        peer.catchUp(raft.log.lastIndex(), raft.now, raft.settings().electionMinNanos());
        if (peer.mode == ReplicationMode.PROBE) {
            peer.mode = ReplicationMode.REPLICATE;
            peer.probing = false;
            peer.next = Math.max(peer.match, peer.probeEnd) + 1;
        }
    }

    /**
     * Records a peer's match index. A recovering peer's match index is used to bring it up to date, but does not count
     * towards a commit.
     */
    private void matched(PeerProgress peer, long match, long nonce) {
        peer.matched(match, raft.now);
        if (nonce == 0) {
            peer.acknowledged = Math.max(peer.acknowledged, match);
        }
    }

    /**
     * Sends a recovering peer its recovery target: the end of the leader's log at this moment, which is after the
     * peer's start.
     */
    private void handleRecoveryNonce(PeerProgress peer, long ofRound, long nonce) {
        if (nonce != 0) {
            if (nonce != peer.nonce) {
                peer.acknowledged = 0;
            }
            raft.send(new RecoveryTarget(raft.self, peer.peer, raft.term, nonce, raft.log.lastIndex()));
        }
        if (ofRound >= peer.round) {
            // Ignore the nonce of an older reply, which may have been sent before the restart that made the peer
            // recover.
            peer.nonce = nonce;
        }
    }

    /**
     * Records a peer's first reply to a heartbeat round. A second reply to the same round proves nothing: it was
     * delayed, or is a duplicate.
     */
    private void answered(PeerProgress peer, long answeredRound) {
        if (answeredRound > peer.round && answeredRound <= round) {
            if (silentFor(peer) > raft.settings().electionMinNanos()) {
                peer.ignoredChunks = 0; // The peer may have stopped because of a chunk's terms.
            }
            peer.round = answeredRound;
            peer.answeredAt = raft.now;
            peer.askedAt = sentAt(answeredRound);
        }
    }

    private long silentFor(PeerProgress peer) {
        return raft.now - peer.answeredAt;
    }

    /** Treats messages that have gone unacknowledged for too long as lost, and sends them again. */
    void resend() {
        long minReplyTimeout = raft.settings().electionMinNanos() / 2;
        for (PeerProgress peer : peers) {
            if (peer.mode == ReplicationMode.REPLICATE
                    && !peer.inflight.isEmpty()
                    && raft.now - peer.matchMovedAt
                            > Math.max(minReplyTimeout, peer.replyTimeout)
                                    + raft.limits.extraTimeoutFor(
                                            peer.inflight.getFirst().bytes())) {
                peer.backOff(minReplyTimeout, raft.limits.appendBytes());
                peer.probe(newStream(), peer.match + 1);
            } else if (peer.mode == ReplicationMode.SNAPSHOT
                    && isResponsive(peer)
                    && raft.now - peer.sentAt > minReplyTimeout) {
                snapshots.resend(peer);
            }
        }
    }

    // ---- snapshots

    /**
     * Returns the index of the last entry that no peer needs any more, considering each peer's log or the snapshot that
     * it is receiving. Only peers that respond and make progress count: the others would let the log grow forever.
     *
     * @return an index; {@link Long#MAX_VALUE} if there is no such peer
     */
    long lastUnneeded() {
        long stuck = STUCK_TIMEOUTS * raft.settings().electionMaxNanos();
        long needed = Long.MAX_VALUE;
        for (PeerProgress peer : peers) {
            long after = peer.needsAfter();
            if (after > 0 && after < needed && isResponsive(peer) && raft.now - peer.advancedAt < stuck) {
                needed = after;
            }
        }
        return needed;
    }

    /** Whether a member has responded within the maximum election timeout. A newly added peer counts as responsive. */
    boolean isResponsive(long peer) {
        PeerProgress progress = progressOf(peer);
        return peer == raft.self || (progress != null && isResponsive(progress));
    }

    boolean isResponsive(PeerProgress peer) {
        return silentFor(peer) < raft.settings().electionMaxNanos();
    }

    void snapshotReply(SnapshotReply reply) {
        PeerProgress peer = progressOf(reply.from());
        if (peer == null || reply.stream() != peer.stream) {
            return;
        }
        handleRecoveryNonce(peer, reply.round(), reply.nonce());
        answered(peer, reply.round());
        if (peer.mode == ReplicationMode.SNAPSHOT && snapshots.advance(peer, reply)) {
            matched(peer, reply.match(), reply.nonce());
            // The peer has answered again. A timeout from before the transfer could delay a lost probe for many
            // seconds.
            peer.replyTimeout = 0;
            peer.probe(newStream(), reply.position().index() + 1);
        }
    }
}
