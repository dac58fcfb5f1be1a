package dev.huck.runtime.group;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.GroupNames;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.process.ProcessResources;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that its groups use.
 *
 * @param home the default group
 * @param machine creates the default group's state machine
 * @param failed stops the node
 * @param listener is told of each replica that the node opens
 */
public record GroupNode(
        ProcessResources resources,
        GroupEngine engine,
        RunningReplica home,
        Supplier<? extends Machine> machine,
        Consumer<Throwable> failed,
        ReplicaListener listener) {
    /** Receives the replicas that a node opens, on the thread for groups. */
    @FunctionalInterface
    public interface ReplicaListener {
        /** @param isServing whether the replica accepts clients; thread-safe */
        void opened(ReplicaIdentity identity, RunningReplica replica, BooleanSupplier isServing);
    }

    NodeEnvironment environment() {
        return resources.environment();
    }

    Options options() {
        return resources.options();
    }

    /** Returns the supplier of a kind of state machine; null if this program lacks the kind. */
    @Nullable
    Supplier<? extends Machine> kind(String name) {
        return name.equals(Groups.DEFAULT) ? machine : options().kinds().get(name);
    }

    /** Returns the error for a kind that this program lacks. */
    String unknownKind(String name) {
        List<String> known = new ArrayList<>(List.of(Groups.DEFAULT));
        known.addAll(options().kinds().keySet());
        return "ERR this program has no state machine of the kind '" + (GroupNames.isValid(name) ? name : "...")
                + "', only " + String.join(", ", known);
    }
}
