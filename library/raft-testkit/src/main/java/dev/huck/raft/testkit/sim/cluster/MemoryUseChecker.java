package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.consensus.invariant.ConsensusMemoryLimitsCheck;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.NodeMemoryView;
import dev.huck.raft.testkit.check.NodeMemoryCheck;
import dev.huck.raft.testkit.sim.profile.SimClientSessionProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.engine.ConnectionMemoryView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks a node's memory counters after every event, and periodically compares them with a recount. */
final class MemoryUseChecker {
    /** Number of events between two recounts, which are slow. */
    private static final int RECOUNT_INTERVAL = 64;

    private final ConsensusMemoryLimitsCheck cores;
    private final NodeMemoryCheck clients;
    private final List<ConnectionMemoryView> open = new ArrayList<>();
    private int events;

    MemoryUseChecker(SimWorld world, SimulationRunProfile profile) {
        ConsensusLimits limits = profile.limits.with(profile.memory, profile.snapshotBytes, profile.snapshotBytes / 4);
        SimClientSessionProfile mix = profile.sessions;
        this.cores = new ConsensusMemoryLimitsCheck(world::violated, limits);
        this.clients = new NodeMemoryCheck(
                world::violated,
                profile.memory,
                limits,
                new SessionLimits(
                        mix.expiryMillis() * 1_000_000, mix.maxSessions(), mix.replyBytes(), mix.totalBytes()));
    }

    /**
     * Checks a process after an event. Skips processes that crashed or failed in the middle of an event-loop iteration.
     *
     * @param mayHaveChangedCore whether the event may have changed the core
     */
    void after(SimProcess process, boolean mayHaveChangedCore) {
        SimNodeHandle node = process.node();
        ConsensusView core = process.core();
        if (node == null || core == null || !process.isAlive() || node.isBroken()) {
            return;
        }
        NodeMemoryView memory = node.memory();
        if (mayHaveChangedCore) {
            cores.observe(core, node.memoryUsage());
        }
        clients.observe(memory);
        clients.observe(memory, open(process));
        if (++events % RECOUNT_INTERVAL == 0) {
            cores.compare(core, node.memoryUsage(), node.recomputeMemoryUsage());
            clients.compare(memory);
        }
    }

    /** Checks that the nodes hold no memory for commands once all commands were answered or have timed out. */
    void checkAllReleased(List<SimHost> hosts) {
        long last = hosts.stream()
                .mapToLong(host -> committed(host.process()))
                .max()
                .orElse(-1);
        for (SimHost host : hosts) {
            SimProcess process = host.process();
            SimNodeHandle node = process == null || !process.isAlive() ? null : process.node();
            if (node != null) {
                clients.checkIdle(node.memory());
                // Only nodes that are up to date are checked: a removed node keeps the blocked commands that it last
                // knew.
                if (committed(process) == last) {
                    clients.checkNoBlockedCommands(node.memory());
                }
            }
        }
    }

    private static long committed(@Nullable SimProcess process) {
        ConsensusView core = process == null || !process.isAlive() ? null : process.core();
        return core == null ? -1 : core.commitIndex();
    }

    private List<ConnectionMemoryView> open(SimProcess process) {
        open.clear();
        List<SimConnection> connections = process.connections();
        for (int i = 0; i < connections.size(); i++) {
            SimConnection connection = connections.get(i);
            ConnectionMemoryView view = connection.view();
            if (view != null) {
                open.add(view);
                if (connection.isReading()) {
                    clients.checkReadableConnection(view);
                }
            }
        }
        return open;
    }
}
