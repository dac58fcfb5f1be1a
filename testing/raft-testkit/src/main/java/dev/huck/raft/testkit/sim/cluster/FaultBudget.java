package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many machines may lose data at once: the others always have to be a quorum. Otherwise acknowledged data
 * could be lost, which no system can prevent.
 */
public final class FaultBudget {
    private final List<SimHost> hosts;
    private final Invariants invariants;
    private final Corruption corruption;
    /** Processes with a pending membership change. */
    private final List<SimProcess> changing = new ArrayList<>();

    FaultBudget(List<SimHost> hosts, Invariants invariants, Corruption corruption) {
        this.hosts = hosts;
        this.invariants = invariants;
        this.corruption = corruption;
    }

    /** A membership change is requested from a process. */
    public void changes(SimProcess process) {
        changing.removeIf(other -> !other.isAlive());
        changing.add(process);
    }

    /** It has answered. */
    public void hasChanged(SimProcess process) {
        changing.remove(process);
    }

    /** Whether the members may change at any moment. */
    public boolean isChanging() {
        return changing.stream().anyMatch(SimProcess::isAlive);
    }

    /** Whether a machine may lose acknowledged data. */
    boolean mayForget(SimHost host) {
        if (isChanging()) {
            return host.isSuspect(); // After the change, the cluster may depend on it.
        }
        // A process that crashed during its start has no core, but its node may know the newest configuration.
        Configuration last = host.configuration();
        boolean known = !last.members().isEmpty();
        if (known && !isQuorumWithout(host, last)) {
            return host.isSuspect();
        }
        for (SimHost each : hosts) {
            CoreView core = coreOf(each, host);
            if (core != null && !core.configuration().members().isEmpty()) {
                known = true;
                if (!isQuorumWithout(host, core.configuration())) {
                    return host.isSuspect();
                }
            }
        }
        return known || host.isSuspect();
    }

    /**
     * Whether a machine may lose its whole log. A node that has lost a few entries may lose more, but it still votes, and one without
     * a log does not.
     */
    boolean mayLoseLog(SimHost host) {
        Configuration last = host.configuration();
        return mayForget(host)
                && (last.members().isEmpty()
                        || last.isQuorum(store -> {
                            SimHost other = invariants.host(store);
                            return other != null && other != host && !other.hasLostLog();
                        }));
    }

    /**
     * Includes the machine's own core if it has just crashed, as it may have been the only one to know the newest
     * configuration.
     */
    private static @Nullable CoreView coreOf(SimHost each, SimHost host) {
        SimProcess process = each.process();
        return process != null && (process.isAlive() || each.equals(host)) ? process.core() : null;
    }

    private boolean isQuorumWithout(SimHost host, Configuration configuration) {
        return configuration.isQuorum(store -> {
            SimHost other = invariants.host(store);
            return other != null
                    && other != host
                    && !other.isSuspect()
                    && !other.isDamaged()
                    && !corruption.isOn(other); // Other nodes must not get the state of a wrong machine.
        });
    }
}
