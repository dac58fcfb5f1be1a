package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimReplicaFolders;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.env.NodeEnvironment;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** The environment of a node that may have replicas of further groups. */
final class GroupHostEnvironment extends SimEnvironment {
    private final SimCluster cluster;
    private final SimWorld world;
    private final SimulationRunProfile profile;
    private final SimProcess process;
    private final SimIoModel cost;
    private final SimReplicaFolders folders;
    private final SimRandom random;
    private final int processors;

    GroupHostEnvironment(
            SimEnvironment plain,
            SimCluster cluster,
            SimWorld world,
            SimulationRunProfile profile,
            SimProcess process) {
        super(plain);
        this.cluster = cluster;
        this.world = world;
        this.profile = profile;
        this.process = process;
        this.cost = cluster.ioModel(process);
        this.folders = process.host().replicaFolders();
        this.random = world.random("folders " + process.number());
        this.processors = random.nextBoolean() ? 2 : 8;
    }

    @Override
    public int processors() {
        return processors;
    }

    @Override
    public List<String> replicaFolders() {
        return folders.names();
    }

    @Override
    public NodeEnvironment openReplicaFolder(String name) throws IOException {
        if (cluster.areFaultsActive() && random.chance(profile.rate(SimFaultKind.CRASH_AGAIN) / 4)) {
            // Random crashes would rarely hit the few operations that create or delete a replica.
            process.gate().arm(1 + random.nextInt(25), IoCrashInjector.CrashPoint.draw(random));
        }
        beginChange();
        int number = cluster.nextProcessNumber();
        SimHost folder = folders.open(name, () -> new SimHost(process.host(), world.random("folder " + number)));
        process.gate().leave();
        return new FolderEnvironment(new SimReplica(process, new SimProcess(process, folder, number), name));
    }

    @Override
    public void deleteReplicaFolder(String name) throws IOException {
        cluster.groups().deleting(process, name);
        beginChange();
        folders.delete(name);
        process.gate().leave();
    }

    /** No node reads such a folder again, so the simulator forgets it. */
    @Override
    public String setReplicaFolderAside(String name) throws IOException {
        deleteReplicaFolder(name);
        return name + ".old";
    }

    private void beginChange() throws IOException {
        cost.spend(false);
        if (process.gate().enter()) {
            throw process.gate().crash();
        }
        IOException trouble = cost.changeFails();
        if (trouble != null) {
            throw trouble;
        }
    }

    private final class FolderEnvironment extends SimEnvironment {
        private final SimReplica replica;

        FolderEnvironment(SimReplica replica) {
            super(
                    GroupHostEnvironment.this,
                    replica.run,
                    replica.recordingThreads(cluster.ioModel(replica.run)),
                    () -> world.violated("node stays up", replica + " sets its undamaged log aside"));
            this.replica = replica;
        }

        @Override
        public Supplier<? extends Machine> machines(Supplier<? extends Machine> supplier) {
            return () -> cluster.application().replicaMachine(replica, supplier);
        }

        @Override
        public LogStore openLog(Durability durability) throws IOException {
            cluster.groups().opening(replica);
            return super.openLog(durability);
        }

        @Override
        public void close() {
            replica.run.closeReplica();
        }
    }
}
