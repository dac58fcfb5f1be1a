package dev.huck.simulator.search;

import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The invariants of every cluster state, checked whenever a node has changed. This class counts quorums itself instead
 * of trusting the core.
 */
final class SafetyProperties {
    private final NodeStateGraph nodes;

    SafetyProperties(NodeStateGraph nodes) {
        this.nodes = nodes;
    }

    /**
     * Checks a cluster state, and records the leaders and committed entries in that state.
     *
     * @param world the cluster state after a step
     * @param node the node that took the step
     * @param before that node's previous state
     * @param restarted whether the step was a restart
     * @return the violated invariant; null for none
     */
    @Nullable
    String findViolation(ModelCheckClusterState world, int node, ExploredNodeState before, boolean restarted) {
        ExploredNodeState now = nodes.local(world.nodes[node]);
        String broken = checkElection(world, now);
        if (broken == null) {
            broken = checkCommit(world, before, now, restarted);
        }
        return broken == null ? checkLogMatching(world, now) : broken;
    }

    /** Checks election safety (Raft §5.2) and leader completeness (§5.4). */
    private @Nullable String checkElection(ModelCheckClusterState world, ExploredNodeState now) {
        if (now.role != Role.LEADER) {
            return null;
        }
        int known = ModelCheckClusterState.nibble(world.leaders, now.term);
        if (known == now.node + 1) {
            return null;
        }
        if (known != 0) {
            return "election safety: n" + known + " and n" + (now.node + 1) + " both lead term " + now.term;
        }
        world.leaders |= (long) (now.node + 1) << (4 * now.term);
        if (now.durable.hardState().term() != now.term
                || now.durable.hardState().vote() != NodeStateGraph.id(now.node)) {
            return "a candidate's own vote counts when it is durable: n" + (now.node + 1) + " leads term " + now.term
                    + ", and its disk says " + now.durable.hardState();
        }
        for (int index = (int) now.log.base().index(); index <= world.lastCommitted(); index++) {
            if (index > 0
                    && ModelCheckClusterState.nibble(world.committedIn, index) < now.term
                    && now.log.termAt(index) != ModelCheckClusterState.nibble(world.committed, index)) {
                return "leader completeness: n" + (now.node + 1) + " leads term " + now.term + " without entry " + index
                        + " of term " + ModelCheckClusterState.nibble(world.committed, index) + ", committed in term "
                        + ModelCheckClusterState.nibble(world.committedIn, index);
            }
        }
        return null;
    }

    /** Checks state machine safety (Raft §5.4.3), and that only entries that are durable on a quorum are committed. */
    private @Nullable String checkCommit(
            ModelCheckClusterState world, ExploredNodeState before, ExploredNodeState now, boolean restarted) {
        String name = "n" + (now.node + 1);
        if (now.commit < before.commit && !restarted) {
            return "the commit index never decreases: " + name + " goes back from " + before.commit + " to "
                    + now.commit;
        }
        if (now.role == Role.LEADER && now.commit > before.commit && now.log.termAt(now.commit) != now.term) {
            return "a leader commits by an entry of its own term (figure 8): " + name + " leads term " + now.term
                    + " and commits up to entry " + now.commit + " of term " + now.log.termAt(now.commit);
        }
        for (long index = Math.max(1, now.log.base().index()); index <= now.commit; index++) {
            long term = now.log.termAt(index);
            if (index > world.lastCommitted()) {
                if (!isDurableOnQuorum(world, now.configuration, index, term)
                        && !isDurableOnQuorum(world, before.configuration, index, term)) {
                    return "a commit needs a quorum: " + name + " commits entry " + index + " of term " + term
                            + ", which no quorum holds durably";
                }
                world.commit(index, term, now.term);
            } else if (ModelCheckClusterState.nibble(world.committed, index) != term) {
                return "state machine safety: entry " + index + " was committed with term "
                        + ModelCheckClusterState.nibble(world.committed, index) + ", and " + name
                        + " commits it with term "
                        + term;
            }
        }
        return null;
    }

    private boolean isDurableOnQuorum(
            ModelCheckClusterState world, Configuration configuration, long index, long term) {
        LongPredicate holds = id -> {
            ExploredNodeState local = nodes.local(world.nodes[(int) (id - NodeStateGraph.id(0))]);
            return local.durable.snapshot().index() >= index || local.durable.termAt(index) == term;
        };
        return isMajority(configuration, Member::votesInNew, holds)
                && isMajority(configuration, Member::votesInOld, holds);
    }

    private static boolean isMajority(
            Configuration configuration, java.util.function.Predicate<Member> votes, LongPredicate in) {
        int voters = 0;
        int counted = 0;
        for (Member member : configuration.members()) {
            if (votes.test(member)) {
                voters++;
                counted += in.test(member.storeId()) ? 1 : 0;
            }
        }
        return 2 * counted > voters;
    }

    /** Checks log matching (Raft §5.3): two logs with the same term at an index are equal up to that index. */
    private @Nullable String checkLogMatching(ModelCheckClusterState world, ExploredNodeState now) {
        for (int number : world.nodes) {
            ExploredNodeState other = nodes.local(number);
            long last = Math.min(now.log.last().index(), other.log.last().index());
            long first = Math.max(now.log.base().index(), other.log.base().index()) + 1;
            boolean agrees = false;
            for (long index = last; index >= first; index--) {
                long here = now.contents[(int) (index - now.log.base().index() - 1)];
                long there = other.contents[(int) (index - other.log.base().index() - 1)];
                agrees |= now.log.termAt(index) == other.log.termAt(index);
                if (agrees && here != there) {
                    return "log matching: entry " + index + " differs on n" + (now.node + 1) + " and n"
                            + (other.node + 1) + ", although they agree on one at or after it";
                }
            }
        }
        return null;
    }

    /** Checks that a read index includes every entry that was committed when the read arrived (dissertation §6.4). */
    static @Nullable String checkReadIndex(ModelCheckClusterState world, ExploredNodeState.StepResult outcome) {
        if (outcome.answeredRead() < 0) {
            return null;
        }
        int floor = ModelCheckClusterState.nibble(world.readFloors, outcome.answeredRead());
        return outcome.answeredAt() >= floor
                ? null
                : "a linearizable read: read " + outcome.answeredRead() + " is answered at " + outcome.answeredAt()
                        + ", and " + floor + " was committed before it came";
    }
}
