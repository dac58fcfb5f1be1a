package dev.huck.simulator.partial;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.simulator.core.ConsensusCoreDriver;
import dev.huck.simulator.core.DurableState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * A cluster of bare consensus cores with one virtual clock, messages that take up to a tenth of an election timeout,
 * and links that can be cut.
 */
final class VirtualTimeRaftCluster {
    static final long MILLIS = 1_000_000L;
    /** The maximum election timeout, which is the unit of the documented liveness guarantees. */
    static final long TIMEOUT = 1200 * MILLIS;

    private static final Settings SETTINGS =
            new Settings(Durability.HIGH, 100 * MILLIS, 600 * MILLIS, TIMEOUT, 100, SessionLimits.DEFAULT);
    private static final ConsensusLimits LIMITS =
            new ConsensusLimits(4096, 64 << 10, 64, 1 << 20, 1 << 20, 1 << 20, Long.MAX_VALUE, 0, 1 << 20);
    private static final long MAX_DELAY_NANOS = SETTINGS.electionMinNanos() / 10;
    private static final long STEP = 5 * MILLIS;

    final List<ConsensusCoreDriver> hosts = new ArrayList<>();
    private final PriorityQueue<MessageInTransit> network = new PriorityQueue<>(
            Comparator.comparingLong(MessageInTransit::arrives).thenComparingLong(MessageInTransit::number));
    private final SplittableRandom random;
    private ConnectivityGraph links;
    private long now = 1_000_000 * MILLIS;
    private long numbers;
    private int leaderChanges;
    private int lastLeader = -1;
    private long lastTerm;

    private record MessageInTransit(long arrives, long number, RaftMessage message) {}

    VirtualTimeRaftCluster(int nodes, long seed) {
        random = new SplittableRandom(seed);
        links = ConnectivityGraph.all(nodes);
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            members.add(new Member(
                    i + 1, "n" + (i + 1), "n" + (i + 1) + ":1", VotingStatus.VOTER, SupportedVersions.CURRENT));
        }
        Configuration configuration = new Configuration(0, members, SETTINGS);
        for (int i = 0; i < nodes; i++) {
            hosts.add(new ConsensusCoreDriver(
                    i + 1, DurableState.empty(configuration), LIMITS, random.split(), now, effect -> {}));
        }
    }

    void links(ConnectivityGraph newLinks) {
        links = newLinks;
    }

    long now() {
        return now;
    }

    /** Returns how often a node has become leader since the last call. */
    int leaderChanges() {
        int seen = leaderChanges;
        leaderChanges = 0;
        return seen;
    }

    long highestTerm() {
        return hosts.stream().mapToLong(host -> host.raft().term()).max().orElseThrow();
    }

    /** Returns the node that leads the highest term; -1 if no node leads. */
    int leader() {
        int best = -1;
        for (int i = 0; i < hosts.size(); i++) {
            boolean leads = hosts.get(i).raft().role() == Role.LEADER;
            if (leads
                    && (best < 0
                            || hosts.get(i).raft().term()
                                    > hosts.get(best).raft().term())) {
                best = i;
            }
        }
        return best;
    }

    /** Whether there is a leader that can commit. */
    boolean commits() {
        int leader = leader();
        return leader >= 0
                && links.isQuorumConnected(leader)
                && hosts.get(leader).raft().termAt(hosts.get(leader).raft().commitIndex())
                        == hosts.get(leader).raft().term();
    }

    void propose(int node) {
        step(node, host -> host.propose(++numbers, "c" + numbers));
    }

    void run(long nanos) {
        for (long end = now + nanos; now < end; ) {
            now += STEP;
            while (!network.isEmpty() && network.peek().arrives <= now) {
                RaftMessage message = network.remove().message;
                if (links.reaches((int) message.from() - 1, (int) message.to() - 1)) {
                    step((int) message.to() - 1, host -> host.receive(message));
                }
            }
            for (int i = 0; i < hosts.size(); i++) {
                if (now >= hosts.get(i).raft().deadline()) {
                    step(i, ConsensusCoreDriver::tick);
                }
            }
            int leader = leader();
            if (leader >= 0 && (leader != lastLeader || hosts.get(leader).raft().term() != lastTerm)) {
                leaderChanges++;
                lastLeader = leader;
                lastTerm = hosts.get(leader).raft().term();
            }
        }
    }

    /** Runs until a leader can commit; returns how long that took, or -1 if the time ran out. */
    long runUntilLed(long nanos) {
        long begin = now;
        while (now - begin < nanos) {
            run(STEP);
            if (commits()) {
                return now - begin;
            }
        }
        return -1;
    }

    /** Makes the given node the leader of a fully connected cluster, with all entries replicated. */
    void elect(int node) {
        for (int budget = 200; budget > 0; budget--) {
            run(2 * TIMEOUT);
            int leader = leader();
            if (leader == node && commits()) {
                run(TIMEOUT);
                return;
            }
            if (leader >= 0) {
                // Isolate the current leader for a while, so that another node is elected.
                int silent = leader;
                StringBuilder pairs = new StringBuilder();
                for (int i = 0; i < hosts.size(); i++) {
                    for (int j = i + 1; j < hosts.size(); j++) {
                        if (i != silent && j != silent) {
                            pairs.append(pairs.isEmpty() ? "" : " ")
                                    .append(i + 1)
                                    .append('-')
                                    .append(j + 1);
                        }
                    }
                }
                links(ConnectivityGraph.of(hosts.size(), pairs.toString()));
                run(2 * TIMEOUT);
                links(ConnectivityGraph.all(hosts.size()));
            }
        }
        throw new AssertionError("n" + (node + 1) + " never leads");
    }

    private void step(int node, java.util.function.Consumer<ConsensusCoreDriver> what) {
        ConsensusCoreDriver host = hosts.get(node);
        host.advance(now - host.now());
        what.accept(host);
        while (!host.pendingWrites().isEmpty()) {
            host.write();
        }
        for (RaftMessage message : host.sent()) {
            network.add(new MessageInTransit(now + random.nextLong(MAX_DELAY_NANOS), ++numbers, message));
        }
    }
}
