package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.sim.machine.CrashableStore;
import dev.huck.raft.testkit.sim.machine.StateMachineFaultInjector;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The application that a simulated cluster runs: its state machine, its clients, and the checks of their replies. */
public interface SimApplication {
    /** Creates a state machine for a process. */
    Machine machine(SimProcess process, StateMachineFaultInjector trouble);

    /** Creates a state machine for a replica of a further group. */
    default Machine replicaMachine(SimReplica replica, Supplier<? extends Machine> ofItsKind) {
        return ofItsKind.get();
    }

    /** Changes the options of a node that starts, for example to register kinds of state machines. */
    default void configure(SimProcess process, Options.Builder options) {}

    /** The name and the kind of a group that the operator is about to create. */
    record NewGroup(String name, String kind) {}

    /**
     * Chooses the next group to create; null for none. The operator drops only the groups that it has created.
     *
     * @param existing the names of the groups that exist
     */
    default @Nullable NewGroup nextGroup(List<String> existing, SimRandom random) {
        return null;
    }

    /** Whether the operator can drop a group that has lost its quorum. Otherwise no fault may cause such a loss. */
    default boolean mayDropGroups() {
        return true;
    }

    /** Whether the application's checks can go on after a further group has lost committed entries. */
    default boolean mayLoseGroupEntries() {
        return false;
    }

    /** Returns the store of a process whose state machine keeps its own state on disk; otherwise null. */
    default @Nullable CrashableStore store(SimProcess process, Machine machine) {
        return null;
    }

    /** Called when the run has ended: checks and releases the stores that are still open. */
    default void closeStores() {}

    /** Whether a process's current state machine has applied as many commands as any other replica. */
    boolean isUpToDate(SimProcess process);

    /** Starts the clients. */
    public void start();

    /** Makes each client send only one last command, which must succeed. */
    public void finish();

    /** Whether all clients have received their last answer. */
    public boolean isFinished();

    /** Disconnects a random client without waiting for its replies. */
    boolean hangUp(SimRandom random);

    /** Runs the final checks once all clients have finished. */
    public void verify();

    /**
     * Prepares for a loss of committed entries: checks all replies so far, because the log that orders them may be lost
     * afterwards.
     *
     * @return false if this application's checks cannot continue after such a loss
     */
    boolean prepareForDataLoss();

    /** Returns the number of commands that were answered and took effect. */
    public int answeredCount();
}
