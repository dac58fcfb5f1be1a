package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.runtime.cluster.Configuration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many hosts may lose data at once: the remaining hosts must always form a quorum. Otherwise acknowledged
 * data could be lost, which no system can prevent.
 */
public final class DataLossBudget {
    private final List<SimHost> hosts;
    private final InvariantChecker invariants;
    private final StateMachineCorruptionFault corruption;
    /** Processes with a pending membership change. */
    private final List<SimProcess> changing = new ArrayList<>();

    DataLossBudget(List<SimHost> hosts, InvariantChecker invariants, StateMachineCorruptionFault corruption) {
        this.hosts = hosts;
        this.invariants = invariants;
        this.corruption = corruption;
    }

    /** Records that a membership change was requested from a process. */
    public void onChangeRequested(SimProcess process) {
        changing.removeIf(other -> !other.isAlive());
        changing.add(process);
    }

    /** Records that a process has answered the request for a membership change. */
    public void onChangeAnswered(SimProcess process) {
        changing.remove(process);
    }

    /** Whether a membership change is pending, so that the members may change at any moment. */
    public boolean isChanging() {
        return changing.stream().anyMatch(SimProcess::isAlive);
    }

    /** Whether a host is allowed to lose acknowledged data now. */
    boolean mayLoseData(SimHost host) {
        if (isChanging()) {
            return host.mayHaveLostEntries(); // After the change, the quorum may depend on this host.
        }
        // A process that crashed during its start has no core, but its node may know the newest configuration.
        Configuration last = host.configuration();
        boolean known = !last.members().isEmpty();
        if (known && !isQuorumWithout(host, last)) {
            return host.mayHaveLostEntries();
        }
        for (SimHost each : hosts) {
            ConsensusView core = coreOf(each, host);
            if (core != null && !core.configuration().members().isEmpty()) {
                known = true;
                if (!isQuorumWithout(host, core.configuration())) {
                    return host.mayHaveLostEntries();
                }
            }
        }
        return known || host.mayHaveLostEntries();
    }

    /**
     * Whether a host is allowed to lose its whole log. This is stricter than losing entries, because a node that has
     * lost a few entries still votes, and a node without a log does not.
     */
    boolean mayLoseLog(SimHost host) {
        if (!mayLoseData(host) || !isQuorumOfLogsWithout(host, host.configuration())) {
            return false;
        }
        // The host may have missed the newest configuration, or lost it in a power failure.
        return hosts.stream()
                .map(each -> coreOf(each, host))
                .allMatch(core -> core == null || isQuorumOfLogsWithout(host, core.configuration()));
    }

    private boolean isQuorumOfLogsWithout(SimHost host, Configuration configuration) {
        return configuration.members().isEmpty()
                || configuration.isQuorum(store -> {
                    SimHost other = invariants.host(store);
                    return other != null && other != host && !other.hasLostLog();
                });
    }

    /**
     * Returns the core of a running process. Also returns the given host's core if it has just crashed, because it may
     * be the only one that knows the newest configuration.
     */
    private static @Nullable ConsensusView coreOf(SimHost each, SimHost host) {
        SimProcess process = each.process();
        return process != null && (process.isAlive() || each.equals(host)) ? process.core() : null;
    }

    private boolean isQuorumWithout(SimHost host, Configuration configuration) {
        return configuration.isQuorum(store -> {
            SimHost other = invariants.host(store);
            // Other nodes must not recover from a corrupted state machine.
            return other != null
                    && other != host
                    && !other.mayHaveLostEntries()
                    && !other.isDamaged()
                    && !corruption.affects(other);
        });
    }
}
