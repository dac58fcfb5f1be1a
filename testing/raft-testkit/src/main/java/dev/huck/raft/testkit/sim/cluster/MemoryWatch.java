package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.check.CoreMemory;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.check.NodeView;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.SessionBounds;
import dev.huck.raft.core.contract.ConnectionView;
import dev.huck.raft.testkit.check.ClientMemory;
import dev.huck.raft.testkit.sim.profile.Profile;
import dev.huck.raft.testkit.sim.profile.SessionMix;
import dev.huck.raft.testkit.sim.world.NodeHandle;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks a node's memory counters after every event, and periodically compares them with a recount. */
final class MemoryWatch {
    /** Number of events between two recounts, which are slow. */
    private static final int COUNTED_EVERY = 64;

    private final CoreMemory cores;
    private final ClientMemory clients;
    private final List<ConnectionView> open = new ArrayList<>();
    private int events;

    MemoryWatch(SimWorld world, Profile profile) {
        Limits limits = profile.limits.with(profile.memory, profile.snapshotBytes, profile.snapshotBytes / 4);
        SessionMix mix = profile.sessions;
        this.cores = new CoreMemory(world::violated, limits);
        this.clients = new ClientMemory(
                world::violated,
                profile.memory,
                limits,
                new SessionBounds(mix.expiryMillis() * 1_000_000, mix.most(), mix.replyBytes(), mix.totalBytes()));
    }

    /**
     * Checks a process after an event. Skips processes that crashed or failed in the middle of an event-loop iteration.
     *
     * @param isCoreAtWork whether the event may have changed the core
     */
    void after(SimProcess process, boolean isCoreAtWork) {
        NodeHandle node = process.node();
        CoreView core = process.core();
        if (node == null || core == null || !process.isAlive() || node.isBroken()) {
            return;
        }
        NodeView memory = node.memory();
        if (isCoreAtWork) {
            cores.observe(core, node.held());
        }
        clients.observe(memory);
        clients.observe(memory, open(process));
        if (++events % COUNTED_EVERY == 0) {
            cores.compare(core, node.held(), node.heldAnew());
            clients.compare(memory);
        }
    }

    /** Checks that the nodes hold no memory for commands once all commands were answered or have timed out. */
    void allIsAnswered(List<SimHost> hosts) {
        long last = hosts.stream()
                .mapToLong(host -> committed(host.process()))
                .max()
                .orElse(-1);
        for (SimHost host : hosts) {
            SimProcess process = host.process();
            NodeHandle node = process == null || !process.isAlive() ? null : process.node();
            if (node != null) {
                clients.isIdle(node.memory());
                if (committed(process) == last) { // Only nodes that are up to date are checked: a removed node keeps the blocked commands that it last knew.
                    clients.nobodyWaits(node.memory());
                }
            }
        }
    }

    private static long committed(@Nullable SimProcess process) {
        CoreView core = process == null || !process.isAlive() ? null : process.core();
        return core == null ? -1 : core.commitIndex();
    }

    private List<ConnectionView> open(SimProcess process) {
        open.clear();
        List<SimConnection> connections = process.connections();
        for (int i = 0; i < connections.size(); i++) {
            SimConnection connection = connections.get(i);
            ConnectionView view = connection.held();
            if (view != null) {
                open.add(view);
                if (connection.isRead()) {
                    clients.isRead(view);
                }
            }
        }
        return open;
    }
}
