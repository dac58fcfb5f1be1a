package dev.huck.raft.testkit.solo;

import dev.huck.raft.core.server.machine.MachineSource;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.engine.NoOpStateDigestChannel;
import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.node.ClientServingComponents;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.platform.jvm.ProductionEnvironment;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single node with an in-memory log and without consensus, for tests of a state machine's commands. To clients it
 * behaves like a cluster, but there are no elections to wait for. It also shows how little another consensus engine has
 * to implement.
 */
public final class SoloNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SoloNode.class);
    private static final Options OPTIONS = Options.builder().build();

    private final ProductionEnvironment environment;
    private final ClientServingComponents clients;
    private final ReplicatedMachine machine;

    /**
     * Opens a node.
     *
     * @param directory an empty directory, for snapshots
     * @param machines creates empty state machines
     * @throws IOException if the directory can't be used
     */
    public SoloNode(Path directory, Supplier<? extends Machine> machines) throws IOException {
        environment = new ProductionEnvironment(
                Options.builder().directory(directory).build(),
                failure -> LOG.error(
                        "this solo node has failed and no longer answers: close it and open another", failure));
        try {
            SnapshotStore snapshots = SnapshotStore.open(environment.disk(), 2);
            if (snapshots.newest() != null) {
                throw new HuckException.StartFailed(
                        "ERR " + directory
                                + " has a snapshot, but the log of a solo node starts empty: use an empty directory",
                        null);
            }
            MachineSource source = MachineSource.open(machines, environment);
            clients = new ClientServingComponents(
                    ProcessResources.of(environment, OPTIONS, new NoOpTransport()), source, snapshots, this::close);
            SingleNodeReplicator log = new SingleNodeReplicator(environment);
            machine = clients.open(log, log, new NoOpStateDigestChannel(1));
            log.serve(machine);
        } catch (IOException | RuntimeException e) {
            environment.close();
            throw e;
        }
    }

    /**
     * @return a new in-process client of this node
     */
    public Client client() {
        return clients.client();
    }

    @Override
    public void close() {
        machine.close(() -> {});
        machine.releaseResources();
        environment.close();
    }
}
