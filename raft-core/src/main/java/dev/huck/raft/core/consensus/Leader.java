package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.TimeOfDay;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import java.util.ArrayDeque;
import java.util.TreeSet;

/**
 * The leader role: appends, replicates and commits entries, and confirms reads. Steps down when it has lost contact
 * with a quorum.
 */
final class Leader implements RoleState {
    /** The maximum number of early heartbeats that announce a new commit index, per heartbeat interval. */
    private static final long MAX_COMMIT_ANNOUNCEMENTS = 50;

    final Raft raft;
    final LogReplicator replication;
    final ReadIndex reads;
    final MembershipChanger membership;
    /**
     * Index of the no-op entry that begins the term. Until that entry is committed, the leader can't serve linearizable
     * reads (Raft §8).
     */
    final long firstIndexOfTerm;

    private final ArrayDeque<long[]> proposed = new ArrayDeque<>();
    private long proposedBytes;
    private long heartbeatAt;
    /**
     * When an early heartbeat is due to announce a new commit index to the peers; {@link Long#MAX_VALUE} if there is
     * nothing to announce.
     */
    private long announceAt = Long.MAX_VALUE;
    /** When this leader last saw that no other voter's state machine was ahead of its own. */
    private long notBehindAt;

    private long transferee;
    private long transferUntil;
    private boolean timeoutNowSent;
    /** Voters that did not take over when this leader, unable to do its work, offered them the leadership. */
    private final TreeSet<Long> declined = new TreeSet<>();

    private boolean leaseVoided;
    /**
     * Whether the process was paused since this leader last had a quorum. If so, the leader does not step down for lack
     * of a quorum before {@code keepLeadingUntil}.
     */
    private boolean wasPaused;

    private long keepLeadingUntil;

    /** The first heartbeat round that a lease may be based on. */
    private long leaseRound = 1;

    Leader(Raft raft) {
        this.raft = raft;
        this.firstIndexOfTerm = raft.log.lastIndex() + 1;
        this.notBehindAt = raft.now;
        this.replication = new LogReplicator(raft);
        this.reads = new ReadIndex(this);
        this.membership = new MembershipChanger(this);
    }

    void open() {
        CoverageMark.JOINT_CONFIGURATION_INHERITED.reachIf(raft.configuration().isJoint());
        replication.open();
        raft.appendToLog(
                new LogEntry(firstIndexOfTerm, raft.term, raft.stamped(LogEntryCodec.noop(0), TimeOfDay.UNKNOWN, 0)));
        raft.recovery.elected();
        sendHeartbeat();
        if (raft.applyScheduler.isSuspect()) {
            CoverageMark.SUSPECT_NODE_ELECTED.reach();
            transfer(0);
        }
    }

    boolean hasCommittedInTerm() {
        return raft.commit >= firstIndexOfTerm;
    }

    boolean isTransferring() {
        return transferee != 0;
    }

    /** Returns the store id of the voter that leadership is being transferred to; 0 for none. */
    long transferee() {
        return transferee;
    }

    @Override
    public void tick() {
        if (replication.hasQuorum()) {
            wasPaused = false;
        } else if (!wasPaused || raft.now >= keepLeadingUntil) {
            // Stepping down stops the heartbeats, so that a node that can reach a quorum may take over.
            CoverageMark.LEADER_LOSES_QUORUM.reach();
            raft.becomeFollower(raft.term);
            return;
        }
        if (transferee != 0 && raft.now >= transferUntil) {
            CoverageMark.TRANSFER_TIMES_OUT.reach();
            declined.add(transferee);
            transferee = 0;
        }
        long ahead = replication.voterAheadOf(raft.applyScheduler.applied());
        notBehindAt = ahead == 0 ? raft.now : notBehindAt;
        if (isStalled(2) || mustStepDownAsSuspect()) {
            raft.becomeFollower(raft.term);
            return;
        }
        if (isStalled(1)) {
            CoverageMark.STALLED_LEADER_TRANSFERS.reach();
            transfer(isMachineStalled(1) ? ahead : 0);
        }
        if (raft.now >= deadline()) {
            sendHeartbeat();
        }
        replication.resend();
        membership.advance();
    }

    @Override
    public long deadline() {
        return Math.min(heartbeatAt, announceAt);
    }

    /**
     * Whether the disk or the state machine has made no progress for this many election timeouts. A node that can't
     * write or answer must not lead if another node can. Large writes and entries are allowed more time.
     */
    private boolean isStalled(int timeouts) {
        long limit = timeouts * raft.settings().electionMaxNanos();
        long writing = raft.now - raft.log.writingSince(raft.now);
        return !raft.configuration().isSoleVoter(raft.self)
                && ((writing > limit && writing > limit + raft.limits.extraTimeoutFor(raft.log.writingBytes()))
                        || isMachineStalled(timeouts));
    }

    /**
     * Whether the state machine is stalled. Time counts only while another node's state machine is ahead: a command
     * that is slow on every node is no reason to change the leader.
     */
    private boolean isMachineStalled(int timeouts) {
        long applying = raft.now - Math.max(notBehindAt, raft.applyScheduler.waitingSince(raft.now));
        return applying
                > timeouts * raft.settings().electionMaxNanos()
                        + raft.limits.extraTimeoutFor(raft.applyScheduler.waitingBytes());
    }

    /**
     * Whether this node's state machine is suspect and no other node takes over the leadership. The other nodes' state
     * machines may be suspect too, and the first node that recovers is elected sooner if there is no leader.
     */
    private boolean mustStepDownAsSuspect() {
        if (!raft.applyScheduler.isSuspect() || raft.configuration().isSoleVoter(raft.self)) {
            return false;
        }
        transfer(0);
        return transferee == 0;
    }

    private void sendHeartbeat() {
        long interval = raft.settings().heartbeatNanos();
        heartbeatAt = raft.now + interval - (raft.alignsHeartbeats ? Math.floorMod(raft.now, interval) : 0);
        announceAt = Long.MAX_VALUE;
        replication.heartbeat();
        if (transferee != 0 && timeoutNowSent) {
            // Repeat TimeoutNow, because the first message may have been lost.
            CoverageMark.TRANSFER_REPEATS_TIMEOUT_NOW.reach();
            raft.send(new TimeoutNow(raft.self, transferee, raft.term));
        }
    }

    /**
     * Ends an event-loop iteration: sends the iteration's entries and read confirmations in as few messages as
     * possible.
     */
    void flush() {
        advanceCommit();
        if (!(raft.leader == raft.self)) {
            return;
        }
        reads.flush();
        replication.flush();
        announceAt = replication.hasAnnounced(raft.commit)
                ? Long.MAX_VALUE
                : Math.min(announceAt, raft.now + raft.settings().heartbeatNanos() / MAX_COMMIT_ANNOUNCEMENTS);
        if (transferee != 0 && !timeoutNowSent && replication.matchIndexOf(transferee) == raft.log.lastIndex()) {
            timeoutNowSent = true;
            leaseVoided = true;
            raft.send(new TimeoutNow(raft.self, transferee, raft.term));
        }
    }

    void propose(RaftEvent.Propose propose) {
        // Entries that a quorum of other nodes has committed may still be in memory, waiting for this node's own disk.
        long done = Math.min(raft.applyScheduler.applied(), raft.log.persisted());
        while (!proposed.isEmpty() && proposed.getFirst()[0] <= done) {
            proposedBytes -= proposed.removeFirst()[1];
        }
        if (transferee != 0) {
            raft.outbox.add(new RaftEffect.Rejected(propose.batch(), RejectionReason.TRANSFERRING));
        } else if (proposedBytes > raft.limits.budgetBytes()) {
            raft.outbox.add(new RaftEffect.Rejected(propose.batch(), RejectionReason.BUSY));
        } else {
            byte[] encoded =
                    propose.encoded() == null ? LogEntryCodec.commands(0, 0, propose.commands()) : propose.encoded();
            byte[] payload = raft.stamped(encoded, propose.time(), propose.seed());
            LogEntry entry = new LogEntry(raft.log.lastIndex() + 1, raft.term, payload);
            raft.appendToLog(entry);
            proposed.addLast(new long[] {entry.index(), entry.cost()});
            proposedBytes += entry.cost();
            raft.outbox.add(new RaftEffect.Proposed(propose.batch(), raft.log.last()));
        }
    }

    /** Bytes proposed on this node and not yet applied, according to the running counter, without the newest entry. */
    long proposedBeforeLast() {
        return proposed.isEmpty() ? 0 : proposedBytes - proposed.getLast()[1];
    }

    /** Recomputes {@link #proposedBeforeLast} from the proposals themselves instead of the running counter. */
    long recomputeProposedBeforeLast() {
        long bytes = 0;
        for (long[] entry : proposed) {
            bytes += entry[1];
        }
        return proposed.isEmpty() ? 0 : bytes - proposed.getLast()[1];
    }

    void appendReply(AppendReply reply) {
        replication.appendReply(reply);
        progressed();
    }

    void snapshotReply(SnapshotReply reply) {
        replication.snapshotReply(reply);
        progressed();
    }

    private void progressed() {
        advanceCommit();
        if (raft.leader == raft.self) {
            reads.confirm();
            membership.advance();
        }
    }

    /** Commits the entries that a quorum has stored, but only up to an entry of the current term (Raft §5.4.2). */
    void advanceCommit() {
        Configuration configuration = raft.configuration();
        long held = configuration.quorumValue(
                member -> member == raft.self ? ownMatchIndex() : replication.matchIndexOf(member));
        if (held > raft.commit && raft.log.termAt(held) == raft.term) {
            raft.commitTo(held);
            membership.committed();
        }
    }

    private long ownMatchIndex() {
        return raft.recovery.isActive() ? 0 : raft.log.persisted();
    }

    /**
     * Starts a leadership transfer (dissertation §3.10), unless a transfer is already in progress.
     *
     * @param to the voter that is to lead, if it is able to; 0 for the voter with the most up-to-date log
     */
    void transfer(long to) {
        if (transferee == 0) {
            if (!raft.applyScheduler.isSuspect()) {
                declined.clear(); // A voter that declined before may be able to take over by now.
            }
            transferee = to == 0 ? replication.mostUpToDateVoter(declined) : replication.mayTakeOver(to) ? to : 0;
            timeoutNowSent = false;
            transferUntil = raft.now + raft.settings().electionMinNanos();
        }
    }

    /**
     * The longest normal gap between two event-loop iterations, in nanoseconds. A longer gap means that the process was
     * paused.
     */
    long maxIterationGapNanos() {
        return raft.settings().electionMinNanos() / 2;
    }

    /**
     * After a process pause, waits one election timeout before stepping down for lack of a quorum, because replies may
     * still be unread; but only once in a row.
     */
    void paused() {
        if (!wasPaused) {
            wasPaused = true;
            keepLeadingUntil = raft.now + raft.settings().electionMinNanos();
        }
    }

    /**
     * Suspends the lease and restarts the peers' reply timers, because this node was paused and may have measured time
     * wrongly.
     */
    void resetTimingAfterPause() {
        suspendLease();
        replication.resetTimingAfterPause();
    }

    /**
     * Steps down because the disk has not responded for too long, so that a node with a working disk can lead. The only
     * voter stays leader.
     */
    void diskStalled() {
        if (!raft.configuration().isSoleVoter(raft.self)) {
            CoverageMark.LEADER_DISK_HANGS.reach();
            raft.becomeFollower(raft.term);
        }
    }

    /**
     * Suspends the lease until a quorum of the current configuration has confirmed a heartbeat round that is sent after
     * this call.
     */
    void suspendLease() {
        leaseRound = replication.newestRound() + 1;
    }

    /**
     * Returns when the leader lease ends, counted from the time at which the confirmed heartbeats were sent. Once
     * {@code TimeoutNow} has been sent, the receiver may act on it at any later time in this term, so there is no lease
     * for the rest of the term. There is also no lease while the leader is removing itself: a sole remaining member
     * elects itself without waiting, as soon as it knows that it is the only voter.
     */
    long leaseUntil() {
        boolean votes = raft.configuration().isVoter(raft.self);
        if (!hasCommittedInTerm() || leaseVoided || transferee != 0 || !votes) {
            return raft.now - 1;
        }
        if (raft.configuration().isSoleVoter(raft.self)) {
            return Long.MAX_VALUE;
        }
        if (replication.confirmedRound() < leaseRound) {
            return raft.now - 1;
        }
        Configuration.Settings settings = raft.settings();
        return replication.confirmedAt() + settings.electionMinNanos() / 1000 * (1000 - settings.driftPermille());
    }

    void stepDown() {
        reads.reject();
        membership.abandon();
    }
}
