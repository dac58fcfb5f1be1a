package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.cluster.SimGroup;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Stalls the logs and the state machines of one group on all nodes. No other group may change its leader because of that. */
public final class GroupStall {
    private final SimWorld world;
    private final SimCluster cluster;
    /** The term of each group's leader, by the group's id; 0 for a group without a leader. */
    private final Map<Long, Long> terms = new TreeMap<>();

    private long stableSince;
    private @Nullable SimGroup stalled;

    public GroupStall(SimWorld world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
    }

    /**
     * Whether all leaders have led for long enough that earlier elections, transfers and restarts have no more effects.
     */
    public boolean areLeadersStable(long nanos) {
        Map<Long, Long> current = new TreeMap<>();
        current.put(0L, termOf(0));
        cluster.groups().directory().forEach(group -> current.put(group.id(), termOf(group.id())));
        boolean isRestarting = cluster.hosts().stream()
                .map(SimHost::process)
                .anyMatch(process -> process == null || !process.isAlive() || process.isStopping());
        // A leader that has sent TimeoutNow still leads, but the election that replaces it is already under way.
        boolean isTransferring = false;
        for (long id : current.keySet()) {
            isTransferring |= cluster.groups().takeTransfer(id);
        }
        if (!current.equals(terms) || current.containsValue(0L) || isRestarting || isTransferring) {
            terms.clear();
            terms.putAll(current);
            stableSince = world.now();
        }
        return world.now() - stableSince >= nanos;
    }

    private long termOf(long id) {
        SimHost home = cluster.leader();
        SimGroup group = cluster.groups().withId(id);
        ConsensusView leader = group != null ? group.leader() : id == 0 && home != null ? cluster.core(home) : null;
        return leader == null ? 0 : leader.term();
    }

    /** Stalls a random group; returns false if there is none. */
    public boolean begin(long nanos) {
        List<SimGroup> groups = terms.keySet().stream()
                .map(cluster.groups()::withId)
                .filter(Objects::nonNull)
                .toList();
        if (groups.isEmpty()) {
            return false;
        }
        SimGroup chosen = world.random("stall").pick(groups);
        world.trace(-1, "the group " + chosen + " stalls");
        chosen.running().forEach(replica -> replica.stall(world.now() + nanos));
        terms.remove(chosen.id());
        stalled = chosen;
        return true;
    }

    /** Checks the leaders of the other groups. A transfer to a group's preferred leader is allowed. */
    public void check() {
        terms.forEach((id, term) -> {
            if (termOf(id) != term && !cluster.groups().takeTransfer(id)) {
                world.violated(
                        "a stalled group causes no election in another",
                        "the group with the id " + id + " has lost its leader while " + stalled + " stalled");
            }
        });
    }
}
