package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Node;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.raft.testkit.sim.world.SimProcess;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One run of a replica of a group other than the default group. */
public final class SimReplica {
    /** The process of the replica's node. */
    final SimProcess process;
    /** What the checks of the group take for the replica's process. Its host is the replica's folder. */
    final SimProcess run;

    final String folderName;
    /** The threads on which the replica has used the disk or its state machine. */
    private final Set<String> blockingThreads = new TreeSet<>();

    SimReplica(SimProcess process, SimProcess run, String folderName) {
        this.process = process;
        this.run = run;
        this.folderName = folderName;
    }

    /** Returns the running replica; null until its node has made it visible. */
    public @Nullable Node node() {
        SimNodeHandle handle = run.node();
        return handle == null || !run.isAlive() ? null : handle.node();
    }

    public @Nullable ConsensusView core() {
        return run.isAlive() ? run.core() : null;
    }

    public boolean isAlive() {
        return run.isAlive();
    }

    /** Returns the name of the replica's group. */
    public String group() {
        return folderName.substring(0, folderName.lastIndexOf('.'));
    }

    public SimHost host() {
        return process.host();
    }

    /** Records that the replica does work that may block on the running thread. */
    public void recordThread() {
        if (run.runningThread().startsWith("group-")) {
            blockingThreads.add(run.runningThread());
        }
    }

    /** Stalls every thread on which the replica has done work that may block. */
    public void stall(long until) {
        blockingThreads.forEach(thread -> process.stall(thread, until));
    }

    SimIoModel recordingThreads(SimIoModel disk) {
        return new SimIoModel() {
            @Override
            public void spend(boolean force) {
                recordThread();
                disk.spend(force);
            }

            @Override
            public @Nullable IOException changeFails() {
                return disk.changeFails();
            }

            @Override
            public @Nullable IOException syncFails(IoCrashInjector.SyncTarget device) {
                return disk.syncFails(device);
            }
        };
    }

    @Override
    public String toString() {
        return folderName + " on n" + (host().number() + 1);
    }
}
