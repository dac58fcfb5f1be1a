package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.testkit.sim.profile.Profile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;

/** Checks the state of the cluster: whether it has a leader, agrees, and has all its data. */
public final class Health {
    private final SimCluster cluster;
    private final Profile profile;
    private final Invariants invariants;
    private final Corruption corruption;

    Health(SimCluster cluster, Profile profile, Invariants invariants, Corruption corruption) {
        this.cluster = cluster;
        this.profile = profile;
        this.invariants = invariants;
        this.corruption = corruption;
    }

    /** Whether all nodes are voters and none is recovering. */
    public boolean isWhole() {
        for (SimHost host : cluster.hosts()) {
            CoreView core = cluster.core(host);
            if (core == null
                    || core.isRecovering()
                    || host.isReverted()
                    || host.isDamaged()
                    || !core.configuration().members().stream().allMatch(m -> m.part() == Member.Part.VOTER)
                    || core.configuration().member(core.storeId()) == null) {
                return false;
            }
        }
        return true;
    }

    /** Whether there is a leader that a quorum follows. */
    public boolean isLed() {
        SimHost leader = cluster.leader();
        CoreView core = leader == null ? null : cluster.core(leader);
        if (core == null) {
            return false;
        }
        int voters = 0;
        int following = 0;
        for (Member member : core.configuration().members()) {
            SimHost host = cluster.host(member.storeId());
            CoreView other = host == null || host.isGone() ? null : cluster.core(host);
            if (member.part() == Member.Part.VOTER) {
                voters++;
                following += other != null && other.term() == core.term() ? 1 : 0;
            }
        }
        return 2 * following > voters;
    }

    /** Whether there is a leader, its configuration has no pending changes, and all members have the same log. */
    public boolean isConverged() {
        SimHost leader = cluster.leader();
        CoreView core = leader == null ? null : cluster.core(leader);
        if (core == null || core.commitIndex() != core.last().index()) {
            return false;
        }
        for (Member member : core.configuration().members()) {
            SimHost host = cluster.host(member.storeId());
            if (invariants.isGone(member.storeId())) {
                continue;
            }
            CoreView other = host == null ? null : cluster.core(host);
            if (host == null
                    || other == null
                    || (member.part() != Member.Part.VOTER && member.part() != Member.Part.LEARNER)
                    || other.isRecovering()
                    || host.isReverted()
                    || !other.last().equals(core.last())
                    || other.commitIndex() != core.commitIndex()
                    || !hasAppliedAll(host, core.configuration())) {
                return false;
            }
        }
        return true;
    }

    private boolean hasAppliedAll(SimHost host, Configuration configuration) {
        SimProcess process = host.process();
        return process != null
                && cluster.application().isUpToDate(process)
                && !corruption.mustBeFound(host, isTold(host, configuration));
    }

    /**
     * Whether a majority of voters, and more than one node, can tell that a machine is wrong. Nodes that are gone don't
     * count.
     */
    private boolean isTold(SimHost host, Configuration configuration) {
        long voters = 0;
        long others = 0;
        long otherVoters = 0;
        for (Member member : configuration.members()) {
            SimHost other = invariants.host(member.storeId());
            int speaks = other == null || other.equals(host) || other.isGone() ? 0 : 1;
            others += speaks;
            if (configuration.isVoter(member.storeId())) {
                voters++;
                otherVoters += speaks;
            }
        }
        return others > 1 && 2 * otherVoters > voters;
    }

    /**
     * How long the largest snapshot takes to get to a node: piece after piece, and three frames for each, as the leader has
     * another member send it. A list that has grown for half a minute, in the smallest pieces, on a slow network: 18 seconds.
     */
    public long snapshotNanos() {
        long largest = 0;
        for (SimHost host : cluster.hosts()) {
            for (String name : host.disk().names()) {
                largest =
                        Math.max(largest, SimHost.isSnapshot(name) ? host.disk().length(name) : 0);
            }
        }
        return (largest / profile.limits.chunkBytes() + 1) * 3 * (profile.minDelay + profile.meanDelay);
    }

    /** Whether some machine has the disks with this store, and nothing on them is damaged. */
    public boolean hasWholeStore(long storeId) {
        SimHost host = invariants.host(storeId);
        return invariants.hasWholeStore(storeId) && (host == null || !corruption.isOn(host));
    }

    /** Whether some machine has the disks with this store. */
    public boolean hasStore(long storeId) {
        return invariants.hasStore(storeId);
    }

    /** What each node looks like, for people. */
    public String picture() {
        StringBuilder text = new StringBuilder();
        for (SimHost host : cluster.hosts()) {
            CoreView core = cluster.core(host);
            text.append(" n").append(host.number() + 1).append(": ");
            if (core == null) {
                text.append("down;");
            } else {
                text.append(core.isRecovering() ? "recovering " : "")
                        .append(core.role())
                        .append(" term ")
                        .append(core.term())
                        .append(" last ")
                        .append(core.last())
                        .append(" commit ")
                        .append(core.commitIndex())
                        .append(';');
            }
        }
        return text.toString();
    }
}
