package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.sim.machine.MachineTrouble;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;

/** The application of a simulated cluster: its machine, its clients, and what they can expect. */
public interface Application {
    /** Creates a machine for a process. */
    Machine machine(SimProcess process, MachineTrouble trouble);

    /** Whether a process's current machine has applied as much as any other. */
    boolean isUpToDate(SimProcess process);

    /** Starts the clients. */
    public void start();

    /** From now on, each client sends only one last command, which must succeed. */
    public void finish();

    /** Whether all clients have received their last answer. */
    public boolean isFinished();

    /** Disconnects one of the clients without waiting for answers. */
    boolean hangUp(SimRandom random);

    /** Checks everything once all is finished. */
    public void judge();

    /**
     * Checks all answers so far, because some data, and with it the order in the log, may be lost afterwards.
     *
     * @return false if the clients could not go on after that
     */
    boolean expectsLoss();

    /** Returns the number of commands that were answered and took effect. */
    public int done();
}
