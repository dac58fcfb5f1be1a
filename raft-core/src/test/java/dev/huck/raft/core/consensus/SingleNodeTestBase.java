package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.SETTINGS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.PreVote;
import dev.huck.runtime.message.RaftMessage.PreVoteReply;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.VoteReply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Runs only node 1 of a {@link ScriptedRaftCluster} of three voters. The test plays the other nodes, so it decides each
 * message that the node receives. The node's log begins with the configuration, in term 1.
 */
abstract class SingleNodeTestBase {
    static final long ELECTION_MIN = SETTINGS.electionMinNanos();
    static final long ELECTION_MAX = SETTINGS.electionMaxNanos();

    final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
    final ScriptedNode node = cluster.host(1);

    static LogPosition at(long index, long term) {
        return new LogPosition(index, term);
    }

    static LogEntry entry(long index, long term) {
        return new LogEntry(index, term, LogEntryCodec.noop(index));
    }

    static LogEntry entry(Configuration configuration, long term) {
        return new LogEntry(configuration.index(), term, LogEntryCodec.configuration(0, configuration));
    }

    /** Returns a configuration of the nodes 1, 2 and so on, which have the given statuses. */
    static Configuration configuration(long index, VotingStatus... statuses) {
        List<Member> members = new ArrayList<>();
        for (VotingStatus status : statuses) {
            members.add(ScriptedRaftCluster.member(members.size() + 1, status));
        }
        return new Configuration(index, members, SETTINGS);
    }

    static Configuration voters(long index, long... stores) {
        return new Configuration(
                index,
                LongStream.of(stores)
                        .mapToObj(store -> ScriptedRaftCluster.member(store, VotingStatus.VOTER))
                        .toList(),
                SETTINGS);
    }

    /** Before the start, replaces the first configuration. */
    void configure(Configuration first) {
        node.disk.set(0, entry(first, 1));
    }

    /** Before the start, appends one entry of each given term to the log, and raises the node's term to the last one. */
    void store(long... terms) {
        for (long term : terms) {
            node.disk.add(entry(node.disk.size() + 1, term));
            node.hardState = new HardState(term, 0);
        }
    }

    /** Before the start, replaces the log up to the given index with a snapshot. */
    void compact(int through) {
        node.snapshot = at(through, node.disk.get(through - 1).term());
        node.snapshotConfiguration =
                LogEntryCodec.configuration(1, node.disk.get(0).payload());
        node.base = node.snapshot;
        node.disk.subList(0, through).clear();
    }

    Raft raft() {
        return node.runningRaft();
    }

    void receive(RaftMessage message) {
        node.step(new RaftEvent.MessageReceived(message));
    }

    /** Receives entries, or a heartbeat, from node 2 as the leader of the given term. */
    void append(long term, LogPosition previous, long commit, LogEntry... entries) {
        receive(new Append(2, 1, term, 1, 1, previous, List.of(entries), commit));
    }

    /** Processes an event and returns its effects of one kind. No effect is carried out, so a read stays pending. */
    <E extends RaftEffect> List<E> intercept(RaftEvent event, Class<E> kind) {
        raft().step(cluster.now, event);
        return raft().effects().stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** Removes and returns the messages of one kind that the node has sent. */
    <M extends RaftMessage> List<M> sent(Class<M> kind) {
        List<M> found = cluster.network.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
        cluster.network.removeIf(kind::isInstance);
        return found;
    }

    static <T> T only(List<T> items) {
        assertEquals(1, items.size(), items::toString);
        return items.get(0);
    }

    /** Lets time pass, and fires the node's timer once at the end. */
    void tickAfter(long nanos) {
        cluster.now += nanos;
        node.step(new RaftEvent.Tick());
    }

    /** Lets the election timeout expire, and grants the node all pre-votes and votes that it asks for. */
    void elect() {
        tickAfter(ELECTION_MAX);
        sent(PreVote.class).forEach(ask -> receive(new PreVoteReply(ask.to(), 1, ask.term(), true, LogPosition.START)));
        sent(RequestVote.class).forEach(ask -> receive(new VoteReply(ask.to(), 1, ask.term(), true)));
        assertEquals(Role.LEADER, raft().role());
    }

    /** Returns the replication stream in which the node, as leader, expects a peer's replies. */
    long streamTo(long peer) {
        return ((Leader) raft().role).replication.progressOf(peer).stream;
    }

    long newestRound() {
        return ((Leader) raft().role).replication.newestRound();
    }

    /** Lets each peer answer the newest heartbeat round, and report that it has stored and applied the whole log. */
    void acknowledge(long... peers) {
        long last = raft().last().index();
        for (long peer : peers) {
            acknowledgeUpTo(peer, last);
        }
    }

    void acknowledgeUpTo(long peer, long match) {
        receive(new AppendReply(
                peer,
                1,
                raft().term(),
                streamTo(peer),
                newestRound(),
                true,
                match,
                match,
                LogPosition.START,
                0,
                new RaftMessage.Applied(match, 0)));
    }
}
