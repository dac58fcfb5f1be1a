package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.MILLIS;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.PreVoteReply;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import dev.huck.runtime.message.RaftMessage.VoteReply;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Runs only node 1 of a {@link ScriptedRaftCluster}, as the leader of term 2, and lets a test answer for its peers. So
 * the test decides about each reply, and knows every time to the nanosecond.
 *
 * <p>At first every peer has acknowledged the term's no-op entry at index 2, and a heartbeat that was sent just now.
 */
final class ScriptedPeers {
    static final long TERM = 2;

    final ScriptedRaftCluster cluster;
    final ScriptedNode node;
    final Raft raft;
    final LogReplicator replication;

    ScriptedPeers(int voters) {
        this(ScriptedRaftCluster.of(voters));
    }

    ScriptedPeers(ScriptedRaftCluster cluster) {
        this.cluster = cluster;
        // A monotonic clock may be negative, which exposes code that takes 0 for a time in the past.
        cluster.now = -86_400_000 * MILLIS;
        node = cluster.host(1);
        node.start();
        raft = node.runningRaft();
        long[] peers = LongStream.rangeClosed(2, cluster.hosts.size()).toArray();
        pass(raft.deadline() - cluster.now);
        LongStream.of(peers).forEach(peer -> receive(new PreVoteReply(peer, 1, TERM, true, LogPosition.START)));
        LongStream.of(peers).forEach(peer -> receive(new VoteReply(peer, 1, TERM, true)));
        replication = ((Leader) raft.role).replication;
        LongStream.of(peers).forEach(peer -> acknowledge(peer, 2));
        pass(raft.deadline() - cluster.now, peers);
        cluster.network.clear();
    }

    /** Creates three voters with these limits, and otherwise those of {@link ScriptedRaftCluster}. */
    static ScriptedPeers withLimits(long windowBytes, long cacheBytes, long applyBytes, long budgetBytes) {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
        cluster.limits = new ConsensusLimits(
                4096, windowBytes, 64, cacheBytes, applyBytes, budgetBytes, Long.MAX_VALUE, 0, 1024);
        return new ScriptedPeers(cluster);
    }

    /** Lets time pass, with a tick at each deadline and at the end. After each tick these peers answer, but store nothing. */
    void pass(long nanos, long... answering) {
        long until = cluster.now + nanos;
        while (cluster.now < until) {
            cluster.now = Math.min(until, Math.max(cluster.now + 1, raft.deadline()));
            node.step(new RaftEvent.Tick());
            for (long peer : answering) {
                acknowledge(peer, progress(peer).match);
            }
        }
    }

    /** Proposes an entry of this cost, and returns its index. */
    long propose(int cost) {
        cluster.proposeBytes(node, cost);
        return raft.last().index();
    }

    /** Proposes an entry of this cost, which node 2 acknowledges, and returns its index. */
    long commit(int cost) {
        long index = propose(cost);
        acknowledge(2, index);
        return index;
    }

    /** Saves a snapshot at the log's end, and compacts the log as far as the peers allow. */
    void compact() {
        node.step(new RaftEvent.SnapshotSaved(raft.last()));
        node.step(new RaftEvent.CompactionRequested(false));
    }

    void change(ConfigurationChange.Step step) {
        node.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(step)));
    }

    /** Adds a learner, and commits that change. */
    void addLearner(long id) {
        change(new ConfigurationChange.Add(ScriptedRaftCluster.member(id, VotingStatus.LEARNER)));
        acknowledge(2, raft.last().index());
    }

    void receive(RaftMessage message) {
        node.step(new RaftEvent.MessageReceived(message));
    }

    /** Answers the newest heartbeat round for a peer that has stored and applied the log up to an index. */
    void acknowledge(long peer, long match) {
        receive(reply(peer, replication.newestRound(), match, 0, match));
    }

    AppendReply reply(long peer, long round, long match, long nonce, long applied) {
        RaftMessage.Applied report = new RaftMessage.Applied(applied, 0);
        return new AppendReply(
                peer, 1, TERM, progress(peer).stream, round, true, match, match, LogPosition.START, nonce, report);
    }

    void reject(long peer, LogPosition hint) {
        receive(new AppendReply(peer, 1, TERM, progress(peer).stream, replication.newestRound(), false, 0, 0, hint, 0));
    }

    /** Answers the newest heartbeat round for a peer that has a whole snapshot. */
    void confirmSnapshot(long peer, LogPosition position, long match, long nonce) {
        receive(new SnapshotReply(
                peer, 1, TERM, progress(peer).stream, replication.newestRound(), position, 0, true, match, nonce));
    }

    PeerProgress progress(long peer) {
        PeerProgress progress = replication.progressOf(peer);
        if (progress == null) {
            throw new AssertionError("no peer " + peer);
        }
        return progress;
    }

    /** Returns the appends that were sent to a peer, oldest first. */
    List<Append> appendsTo(long peer) {
        return cluster.network.stream()
                .filter(message -> message instanceof Append && message.to() == peer)
                .map(Append.class::cast)
                .toList();
    }

    Append lastAppendTo(long peer) {
        List<Append> appends = appendsTo(peer);
        return appends.get(appends.size() - 1);
    }

    /** Returns the indexes of the entries that were sent to a peer, with repetitions. */
    List<Long> entriesSentTo(long peer) {
        return appendsTo(peer).stream()
                .flatMap(append -> append.entries().stream())
                .map(LogEntry::index)
                .toList();
    }

    boolean hasLease() {
        return cluster.now < raft.leaseUntil();
    }
}
