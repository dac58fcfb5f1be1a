package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.consensus.ConsensusMemoryUsage;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.NodeMemoryView;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.replica.monitor.RaftInvariantView;
import dev.huck.raft.testkit.sim.world.SimNodeFactory;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.function.Supplier;

/** Opens real nodes for the simulator, with the same class that the engine uses. */
public final class RaftNodeFactory implements SimNodeFactory {

    @Override
    public SimNodeHandle open(NodeEnvironment environment, Options options, Supplier<? extends Machine> machine) {
        return new RaftNodeHandle(RaftNode.open(environment, options, machine));
    }

    /** Returns the handle of a replica, from {@link Groups#replica}. */
    static SimNodeHandle handleOf(Node replica) {
        return new RaftNodeHandle((RaftNode) replica);
    }

    private static final class RaftNodeHandle implements SimNodeHandle {
        private final RaftNode node;
        private final RaftInvariantView core;

        RaftNodeHandle(RaftNode node) {
            this.node = node;
            this.core = new RaftInvariantView(node.raft());
        }

        @Override
        public Node node() {
            return node;
        }

        @Override
        public ConsensusView core() {
            return core;
        }

        @Override
        public ConsensusMemoryUsage memoryUsage() {
            return node.raft().memoryUsage();
        }

        @Override
        public ConsensusMemoryUsage recomputeMemoryUsage() {
            return node.raft().recomputeMemoryUsage();
        }

        @Override
        public boolean isBroken() {
            return node.isBroken();
        }

        @Override
        public boolean isStopped() {
            return node.isEventLoopStopped();
        }

        @Override
        public NodeMemoryView memory() {
            return node.memory();
        }

        @Override
        public void abort() {
            node.kill();
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // no thread can wait in a simulation
        public void stop() {
            node.shutdown();
        }
    }
}
