package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes the membership at random: removes, replaces, demotes and promotes nodes, several at once, with or without an
 * expected configuration, and moves nodes to other addresses.
 */
final class RandomMembershipChanges {
    private static final long MILLI = 1_000_000L;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimOperator operator;

    RandomMembershipChanges(SimWorld world, SimCluster cluster, SimOperator operator) {
        this.world = world;
        this.cluster = cluster;
        this.operator = operator;
    }

    /** Makes one change; returns whether anything was requested. */
    boolean step(SimRandom random) {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (leader == null || core == null) {
            return false;
        }
        if (random.nextInt(6) == 0 && !cluster.hasGroups()) {
            SimHost host = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
            if (host.isUp()
                    && cluster.hosts().stream().allMatch(SimHost::isUp)
                    && cluster.addresses().areAllAddressesCurrent(core)) {
                cluster.addresses().move(host, random);
                return true;
            }
            return false;
        }
        return change(leader, core, random);
    }

    /** Replaces a voter by a waiting node; makes a random change if none waits, so that one may wait the next time. */
    boolean replaceVoter(SimRandom random) {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (leader == null || core == null) {
            return false;
        }
        List<SimHost> waiting = operator.waiting(core.configuration());
        if (waiting.isEmpty()) {
            change(leader, core, random);
            return false;
        }
        SimHost comes = waiting.get(0);
        List<Member> members = core.configuration().members();
        String goes = members.get(random.nextInt(members.size())).nodeId();
        disturbOnceAwaited(comes, random, 500);
        StringBuilder text = new StringBuilder("is asked to replace " + goes + " by " + comes.nodeId());
        return ask(
                leader,
                core,
                MembershipChange.builder().addVoter(comes.address()).remove(goes),
                text,
                random);
    }

    private void disturbOnceAwaited(SimHost host, SimRandom random, int retriesLeft) {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (leader == null || core == null || !cluster.areFaultsActive() || retriesLeft == 0) {
            return;
        }
        boolean isAwaited = core.configuration().members().stream()
                .anyMatch(member ->
                        member.nodeId().equals(host.nodeId()) && member.votingStatus() == VotingStatus.AWAITED);
        if (!isAwaited || !cluster.addresses().areAllAddressesCurrent(core)) {
            world.scheduleIn(
                    MILLI,
                    SimEvent.EventType.FAULT,
                    host.number(),
                    () -> disturbOnceAwaited(host, random, retriesLeft - 1));
        } else if (random.nextBoolean()) {
            cluster.addresses().move(host, random);
        } else {
            StringBuilder text = new StringBuilder("is asked not to wait for " + host.nodeId() + " any more");
            ask(leader, core, MembershipChange.builder().demote(host.nodeId()), text, random);
        }
    }

    private boolean change(SimHost leader, ConsensusView core, SimRandom random) {
        Configuration current = core.configuration();
        List<Member> voters = new ArrayList<>();
        List<Member> others = new ArrayList<>();
        for (Member member : current.members()) {
            (member.votingStatus() == VotingStatus.VOTER ? voters : others).add(member);
        }
        List<SimHost> waiting = new ArrayList<>(operator.waiting(current));
        MembershipChange.Builder change = MembershipChange.builder();
        StringBuilder text = new StringBuilder("is asked to");
        int left = voters.size();
        int minVoters = random.chance(0.2) ? 1 : 3;
        for (int step = 1 + random.nextInt(3); step > 0; step--) {
            int kind = random.nextInt(5);
            if (!waiting.isEmpty() && kind < 3) {
                SimHost comes = waiting.remove(random.nextInt(waiting.size()));
                change.addVoter(comes.address());
                text.append(" add n").append(comes.number() + 1);
                left++;
            } else if (kind == 3 && !others.isEmpty()) {
                Member learner = others.remove(random.nextInt(others.size()));
                if (random.chance(0.7)) {
                    change.promote(learner.nodeId());
                    text.append(" promote ").append(learner.nodeId());
                } else {
                    change.remove(learner.nodeId());
                    text.append(" remove learner ").append(learner.nodeId());
                }
            } else if (left > minVoters && !voters.isEmpty()) {
                Member voter = voters.remove(random.nextInt(voters.size()));
                if (random.nextBoolean()) {
                    change.demote(voter.nodeId());
                    text.append(" demote ").append(voter.nodeId());
                } else {
                    change.remove(voter.nodeId());
                    text.append(" remove ").append(voter.nodeId());
                }
                left--;
            } else {
                continue;
            }
            text.append(',');
        }
        return ask(leader, core, change, text, random);
    }

    /**
     * Requests the change, sometimes conditional on a particular configuration. If that configuration is outdated, the
     * change must be refused.
     */
    private boolean ask(
            SimHost leader, ConsensusView core, MembershipChange.Builder change, StringBuilder text, SimRandom random) {
        long committed = core.configuration().index() <= core.commitIndex()
                ? core.configuration().index()
                : 0;
        boolean stale = committed > 1 && random.chance(0.15);
        if (stale) {
            long basis = 1 + random.nextLong(committed - 1);
            change.basedOn(basis);
            text.append(" if ").append(basis);
        } else if (committed > 0 && random.nextBoolean()) {
            change.basedOn(committed);
            text.append(" if ").append(committed);
        }
        MembershipChange built;
        try {
            built = change.build();
        } catch (IllegalStateException nothing) {
            return false;
        }
        SimProcess process = leader.process();
        if (process == null) {
            return false;
        }
        // The change counts as pending from now on, because a paused process handles it later.
        cluster.budget().onChangeRequested(process);
        boolean isAsked = operator.act(
                leader,
                text.toString(),
                node -> node.changeMembers(built).whenComplete((done, failure) -> {
                    cluster.budget().onChangeAnswered(process);
                    if (stale && failure == null) {
                        world.violated(
                                "compare and set",
                                "n" + (leader.number() + 1) + " " + text + " and did, although " + committed
                                        + " was in force");
                    }
                }));
        if (!isAsked) {
            cluster.budget().onChangeAnswered(process);
        }
        return isAsked;
    }
}
