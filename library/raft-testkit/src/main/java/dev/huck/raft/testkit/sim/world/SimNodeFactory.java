package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.function.Supplier;

/** Opens the node under test in a simulated process. */
@FunctionalInterface
public interface SimNodeFactory {

    SimNodeHandle open(NodeEnvironment environment, Options options, Supplier<? extends Machine> machine);
}
