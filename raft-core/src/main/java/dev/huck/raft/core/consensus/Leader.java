package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.message.Message.AppendReply;
import dev.huck.raft.core.message.Message.SnapshotReply;
import dev.huck.raft.core.message.Message.TimeoutNow;
import java.util.ArrayDeque;
import java.util.TreeSet;

/** Leads its term: appends, replicates, commits and confirms reads. Steps down when it has lost its quorum. */
final class Leader implements RoleState {
    /** The most announcements of commits in the time between two heartbeats. */
    private static final long ANNOUNCEMENTS = 50;

    final Raft raft;
    final Replication replication;
    final ReadIndex reads;
    final Membership membership;
    /** The entry that opened the term: until it is committed, nothing is linearizable (Raft §8). */
    final long opening;

    private final ArrayDeque<long[]> proposed = new ArrayDeque<>();
    private long proposedBytes;
    private long heartbeatAt;
    /** When an early heartbeat tells peers of a commit; {@link Long#MAX_VALUE} if there is nothing to tell. */
    private long announceAt = Long.MAX_VALUE;
    /** When it last saw that no other voter's machine was ahead of its own. */
    private long foremostAt;

    private long transferee;
    private long transferUntil;
    private boolean offered;
    /** Voters that did not take over although this node offered them leadership because it can't do its work itself. */
    private final TreeSet<Long> declined = new TreeSet<>();

    private boolean leaseVoided;
    /** Whether it was paused since it last had a quorum. Then it does not step down for lack of one before this time. */
    private boolean wasPaused;

    private long staysUntil;

    /** The first round that a lease may be based on. */
    private long leaseRound = 1;

    Leader(Raft raft) {
        this.raft = raft;
        this.opening = raft.log.lastIndex() + 1;
        this.foremostAt = raft.now;
        this.replication = new Replication(raft);
        this.reads = new ReadIndex(this);
        this.membership = new Membership(this);
    }

    void open() {
        replication.open();
        raft.appendToLog(new LogEntry(opening, raft.term, Entries.noop(raft.stamp(0))));
        raft.recovering.elected();
        beat();
        if (raft.applying.isDistrusted()) {
            transfer(0);
        }
    }

    boolean hasOpened() {
        return raft.commit >= opening;
    }

    boolean isHandingOver() {
        return transferee != 0;
    }

    /** Its store id; 0 for none. */
    long transferee() {
        return transferee;
    }

    @Override
    public void tick() {
        if (replication.hasQuorum()) {
            wasPaused = false;
        } else if (!wasPaused || raft.now >= staysUntil) {
            raft.becomeFollower(raft.term); // Goes silent, so that a node that can reach the quorum may take over.
            return;
        }
        if (transferee != 0 && raft.now >= transferUntil) {
            declined.add(transferee);
            transferee = 0;
        }
        long ahead = replication.voterAheadOf(raft.applying.applied());
        foremostAt = ahead == 0 ? raft.now : foremostAt;
        if (isStalled(2) || isOfNoUse()) {
            raft.becomeFollower(raft.term);
            return;
        }
        if (isStalled(1)) {
            transfer(isMachineStalled(1) ? ahead : 0);
        }
        if (raft.now >= deadline()) {
            beat();
        }
        replication.resend();
        membership.heard();
    }

    @Override
    public long deadline() {
        return Math.min(heartbeatAt, announceAt);
    }

    /**
     * A disk or a machine that hangs is worse than one that fails: a node that can't write or answer must not lead if
     * another one can. Large writes and entries are allowed more time.
     */
    private boolean isStalled(int timeouts) {
        long limit = timeouts * raft.settings().electionMaxNanos();
        long writing = raft.now - raft.log.writingSince(raft.now);
        return !raft.configuration().isSoleVoter(raft.self)
                && ((writing > limit && writing > limit + raft.limits.patienceFor(raft.log.writingBytes()))
                        || isMachineStalled(timeouts));
    }

    /** Time counts only while another machine is ahead: a command that is slow on every node is no reason for another leader. */
    private boolean isMachineStalled(int timeouts) {
        long applying = raft.now - Math.max(foremostAt, raft.applying.waitingSince(raft.now));
        return applying
                > timeouts * raft.settings().electionMaxNanos() + raft.limits.patienceFor(raft.applying.waitingBytes());
    }

    /**
     * Whether this node's machine is suspect and no other node takes over. The machines of the others may be suspect
     * too, and one that recovers is elected sooner if nobody leads.
     */
    private boolean isOfNoUse() {
        if (!raft.applying.isDistrusted() || raft.configuration().isSoleVoter(raft.self)) {
            return false;
        }
        transfer(0);
        return transferee == 0;
    }

    private void beat() {
        heartbeatAt = raft.now + raft.settings().heartbeatNanos();
        announceAt = Long.MAX_VALUE;
        replication.heartbeat();
        if (transferee != 0 && offered) {
            raft.send(new TimeoutNow(raft.self, transferee, raft.term)); // The first may have been lost.
        }
    }

    /** The end of a turn: whatever the turn produced leaves in as few messages as possible. */
    void flush() {
        advanceCommit();
        if (!(raft.leader == raft.self)) {
            return;
        }
        reads.flush();
        replication.flush();
        announceAt = replication.hasAnnounced(raft.commit)
                ? Long.MAX_VALUE
                : Math.min(announceAt, raft.now + raft.settings().heartbeatNanos() / ANNOUNCEMENTS);
        if (transferee != 0 && !offered && replication.matchOf(transferee) == raft.log.lastIndex()) {
            offered = true;
            leaseVoided = true;
            raft.send(new TimeoutNow(raft.self, transferee, raft.term));
        }
    }

    void propose(Event.Propose propose) {
        // What a quorum of other nodes has committed may still be in memory, waiting for this node's own disk.
        long done = Math.min(raft.applying.applied(), raft.log.persisted());
        while (!proposed.isEmpty() && proposed.getFirst()[0] <= done) {
            proposedBytes -= proposed.removeFirst()[1];
        }
        if (transferee != 0) {
            raft.outbox.add(new Effect.Rejected(propose.batch(), Rejection.TRANSFERRING));
        } else if (proposedBytes > raft.limits.budgetBytes()) {
            raft.outbox.add(new Effect.Rejected(propose.batch(), Rejection.BUSY));
        } else {
            long stamp = raft.stamp(propose.wallNanos());
            byte[] payload = propose.encoded() == null
                    ? Entries.commands(stamp, propose.seed(), propose.commands())
                    : Entries.stamped(propose.encoded(), stamp, propose.seed());
            LogEntry entry = new LogEntry(raft.log.lastIndex() + 1, raft.term, payload);
            raft.appendToLog(entry);
            proposed.addLast(new long[] {entry.index(), entry.cost()});
            proposedBytes += entry.cost();
            raft.outbox.add(new Effect.Proposed(propose.batch(), raft.log.last()));
        }
    }

    /** Bytes proposed on this node and not yet applied, by its running count, without the newest entry. */
    long proposedBeforeLast() {
        return proposed.isEmpty() ? 0 : proposedBytes - proposed.getLast()[1];
    }

    /** The same, recounted from what is there. */
    long proposedBeforeLastAnew() {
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
            membership.heard();
        }
    }

    /** Commits what a quorum holds, but only up to an entry of this term (Raft §5.4.2). */
    void advanceCommit() {
        Configuration configuration = raft.configuration();
        long held =
                configuration.quorumValue(member -> member == raft.self ? ownCounted() : replication.matchOf(member));
        if (held > raft.commit && raft.log.termAt(held) == raft.term) {
            raft.commitTo(held);
            membership.committed();
        }
    }

    private long ownCounted() {
        return raft.recovering.isActive() ? 0 : raft.log.persisted();
    }

    /**
     * Hands leadership over (dissertation §3.10), unless a transfer is already under way.
     *
     * @param to the transferee, if it may lead; 0 for the voter that has most of the log
     */
    void transfer(long to) {
        if (transferee == 0) {
            if (!raft.applying.isDistrusted()) {
                declined.clear(); // A voter that declined before may be able to take over by now.
            }
            transferee = to == 0 ? replication.mostUpToDateVoter(declined) : replication.mayTakeOver(to) ? to : 0;
            offered = false;
            transferUntil = raft.now + raft.settings().electionMinNanos();
        }
    }

    /** The longest pause between two turns, in nanoseconds, unless the node stood still. */
    long longestGap() {
        return raft.settings().electionMinNanos() / 2;
    }

    /** Answers may still be unread, so it waits for them before it steps down for lack of a quorum; but only once in a row. */
    void paused() {
        if (!wasPaused) {
            wasPaused = true;
            staysUntil = raft.now + raft.settings().electionMinNanos();
        }
    }

    /** This node was paused, and may have measured time wrongly. */
    void distrustTime() {
        distrustLease();
        replication.distrustTime();
    }

    /** The disk has not answered for too long: somebody whose disk works has to lead. */
    void diskStalled() {
        if (!raft.configuration().isSoleVoter(raft.self)) {
            raft.becomeFollower(raft.term);
        }
    }

    /**
     * Gives up the lease until a quorum of the configuration in force has confirmed a round that leaves from now on.
     */
    void distrustLease() {
        leaseRound = replication.newestRound() + 1;
    }

    /**
     * A lease is counted from when the confirmed messages were sent. Once a transfer has been offered, it may be
     * accepted at any time in this term, however late, so there is no lease any more. Nor is there one while the leader
     * is removing itself: a member that is left alone elects itself without waiting for anybody, as soon as it knows
     * that it is alone.
     */
    long leaseUntil() {
        boolean votes = raft.configuration().isVoter(raft.self);
        if (!hasOpened() || leaseVoided || transferee != 0 || !votes) {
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
