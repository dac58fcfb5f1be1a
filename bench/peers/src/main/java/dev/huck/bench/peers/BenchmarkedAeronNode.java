package dev.huck.bench.peers;

import dev.huck.bench.compare.AlternatingRunner;
import io.aeron.archive.Archive;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NoOpLock;
import org.jspecify.annotations.Nullable;

/**
 * A member of an Aeron Cluster: media driver, archive, consensus module and service in one process.
 *
 * <p>The archive syncs each block before it reports its position, and the leader commits the position that a majority
 * has reported. The driver's buffers are in shared memory, and have the sizes of Aeron's sample configuration for
 * throughput ({@code aeron-throughput.properties}). The leader's client uses IPC in both directions.
 */
final class BenchmarkedAeronNode implements BenchmarkedRaftNode {
    static final String IDLE = "idle";
    static final String THREADING = "threading";
    static final AeronIdleStrategy DEFAULT_IDLE = AeronIdleStrategy.YIELD;
    static final AeronThreadingMode DEFAULT_THREADING = AeronThreadingMode.SHARED_NETWORK;

    /** A member's endpoints: for clients, for consensus, for the log, for catching up, and for its archive. */
    static final int ENDPOINTS = 5;

    /** Syncs a file's data as {@code fdatasync} does, like the other libraries. Level 2 would add the metadata. */
    private static final int FILE_SYNC_LEVEL = 1;

    private static final int MTU_BYTES = 8 << 10;
    private static final int SOCKET_BUFFER_BYTES = 2 << 20;
    private static final String ARCHIVE_CONTROL_CHANNEL = "aeron:ipc?term-length=64k";
    private static final String ANY_PORT_CHANNEL = "aeron:udp?endpoint=127.0.0.1:0";
    private static final ErrorHandler PRINT_ERROR = Throwable::printStackTrace;

    private final BenchmarkedNodeConfig config;
    private final AeronIdleStrategy idle;
    private final String driverFolder;
    private final AeronCounterService service;
    private @Nullable AeronCounterClient client;

    BenchmarkedAeronNode(BenchmarkedNodeConfig config, ReplicatedCounter sum) {
        System.setProperty("agrona.disable.bounds.checks", "true");
        setTimeouts();
        this.config = config;
        idle = choice(config, IDLE, DEFAULT_IDLE);
        driverFolder = config.sharedMemoryFolder().toString();
        service = new AeronCounterService(config.number(), sum);
        AeronThreadingMode threading = choice(config, THREADING, DEFAULT_THREADING);
        File clusterFolder = config.folder().resolve("cluster").toFile();
        ClusteredMediaDriver.launch(driver(threading), archive(threading), consensusModule(clusterFolder));
        ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .aeronDirectoryName(driverFolder)
                .archiveContext(archiveClient())
                .clusterDir(clusterFolder)
                .clusteredService(service)
                .idleStrategySupplier(idle::create)
                .errorHandler(PRINT_ERROR));
    }

    /** Sets the timeouts of all components at once. Aeron requires two of them to be longer than the others. */
    private static void setTimeouts() {
        int pause = AlternatingRunner.MAX_PAUSE_SECONDS;
        System.setProperty("aeron.driver.timeout", "" + TimeUnit.SECONDS.toMillis(pause));
        for (String name : List.of(
                "client.liveness",
                "image.liveness",
                "publication.connection",
                "flow.control.receiver",
                "archive.connect",
                "cluster.leader.heartbeat")) {
            System.setProperty("aeron." + name + ".timeout", pause + "s");
        }
        System.setProperty("aeron.publication.unblock.timeout", 2 * pause + "s");
        System.setProperty("aeron.cluster.startup.canvass.timeout", 2 * pause + "s");
    }

    private static <E extends Enum<E>> E choice(BenchmarkedNodeConfig config, String name, E fallback) {
        return Enum.valueOf(
                fallback.getDeclaringClass(),
                config.setup().setting(name, fallback.name()).toUpperCase(Locale.ROOT));
    }

    private MediaDriver.Context driver(AeronThreadingMode threading) {
        return new MediaDriver.Context()
                .aeronDirectoryName(driverFolder)
                .threadingMode(threading.ofDriver())
                .conductorIdleStrategy(idle.create())
                .senderIdleStrategy(idle.create())
                .receiverIdleStrategy(idle.create())
                .sharedNetworkIdleStrategy(idle.create())
                .sharedIdleStrategy(idle.create())
                .termBufferSparseFile(false)
                .mtuLength(MTU_BYTES)
                .ipcMtuLength(MTU_BYTES)
                .socketSndbufLength(SOCKET_BUFFER_BYTES)
                .socketRcvbufLength(SOCKET_BUFFER_BYTES)
                .initialWindowLength(SOCKET_BUFFER_BYTES)
                .errorHandler(PRINT_ERROR);
    }

    private Archive.Context archive(AeronThreadingMode threading) {
        return new Archive.Context()
                .archiveDir(config.folder().resolve("archive").toFile())
                .fileSyncLevel(FILE_SYNC_LEVEL)
                .catalogFileSyncLevel(FILE_SYNC_LEVEL)
                .threadingMode(threading.ofArchive())
                .idleStrategySupplier(idle::create)
                .recorderIdleStrategySupplier(idle::create)
                .replayerIdleStrategySupplier(idle::create)
                .controlChannel("aeron:udp?endpoint=" + config.endpoint(config.number(), ENDPOINTS - 1))
                .localControlChannel(ARCHIVE_CONTROL_CHANNEL)
                .replicationChannel(ANY_PORT_CHANNEL)
                .archiveClientContext(new AeronArchive.Context().controlResponseChannel(ANY_PORT_CHANNEL))
                .recordingEventsEnabled(false);
    }

    private ConsensusModule.Context consensusModule(File clusterFolder) {
        return new ConsensusModule.Context()
                .clusterMemberId(config.number())
                .clusterMembers(IntStream.range(0, BenchmarkedNodeConfig.NODES)
                        .mapToObj(this::member)
                        .collect(Collectors.joining("|")))
                .appointedLeaderId(0) // On a busy host, competing candidates delay the start for many seconds.
                .clusterDir(clusterFolder)
                .fileSyncLevel(FILE_SYNC_LEVEL)
                .archiveContext(archiveClient())
                .ingressChannel("aeron:udp?term-length=64k")
                .isIpcIngressAllowed(true)
                .replicationChannel(ANY_PORT_CHANNEL)
                .sessionTimeoutNs(TimeUnit.HOURS.toNanos(1)) // The client sends nothing between two loads.
                .idleStrategySupplier(idle::create)
                .errorHandler(PRINT_ERROR);
    }

    private String member(int number) {
        return IntStream.range(0, ENDPOINTS)
                .mapToObj(index -> config.endpoint(number, index))
                .collect(Collectors.joining(",", number + ",", ""));
    }

    private AeronArchive.Context archiveClient() {
        return new AeronArchive.Context()
                .aeronDirectoryName(driverFolder)
                .lock(NoOpLock.INSTANCE)
                .controlRequestChannel(ARCHIVE_CONTROL_CHANNEL)
                .controlResponseChannel(ARCHIVE_CONTROL_CHANNEL);
    }

    /** Also connects the leader's client, so that connecting is not part of a measurement. */
    @Override
    public boolean isLeader() {
        boolean leads = service.isLeader();
        if (leads) {
            client();
        }
        return leads;
    }

    private AeronCounterClient client() {
        if (client == null) {
            client = new AeronCounterClient(driverFolder, idle.create());
        }
        return client;
    }

    @Override
    public void submit(byte[] command, CommandCallback answer) {
        client().submit(command, answer);
    }

    @Override
    public void awaitAnswer(long nanos) {
        client().poll();
    }
}
