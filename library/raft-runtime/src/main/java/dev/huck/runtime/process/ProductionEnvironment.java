package dev.huck.runtime.process;

import dev.huck.common.TransportCheck;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.BootId;
import dev.huck.raft.api.spi.DiscoveryProvider;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.disk.DiskReserve;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.disk.LogFolder;
import dev.huck.runtime.env.DiskSpace;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.HeapMeter;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.env.TableStoreFolder;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.memory.EmergencyHeapReserve;
import dev.huck.runtime.memory.GcPauseMonitor;
import dev.huck.runtime.memory.JvmHeapMeter;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The production environment: threads, system clocks, a directory, and the log store and transport chosen by the
 * options.
 */
public final class ProductionEnvironment implements NodeEnvironment {
    private static final Logger LOG = EngineLogger.of(ProductionEnvironment.class);
    private static final String BAD_LOG_FOLDER = "log.bad";
    /** How long to wait for an event thread to end: enough for a slow disk, but not for a disk that hangs. */
    private static final Duration THREAD_STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final int HEAP_BUDGET_DIVISOR = 8;
    private static final long MIN_BUDGET_BYTES = 1L << 20;

    /** A clock after the year 2255 counts as that year, so that its nanoseconds and their differences fit a long. */
    private static final long MAX_EPOCH_SECOND = 9_000_000_000L;

    private static final long PROCESS_ID = new SecureRandom().nextLong();

    private final Options options;
    private final InstantSource clock;
    private final Consumer<Throwable> failed;
    private final FileSystemDisk disk;
    private final GcPauseMonitor gcPauses;
    private final RandomGenerator random = new SplittableRandom(new SecureRandom().nextLong());
    private final List<TaskQueueThread> threads = new CopyOnWriteArrayList<>();
    private final TableStores tableStores;
    private final boolean ownsTableStores;
    private boolean forgetsLog;
    private final List<Function<String, Optional<String>>> objectionsToUsers = new CopyOnWriteArrayList<>();

    /**
     * Creates the environment and locks the node's directory.
     *
     * @param failed called with anything a thread's task throws, on that thread; must stop the node
     * @throws StartFailed if the directory can't be used
     */
    public ProductionEnvironment(Options options, Consumer<Throwable> failed) {
        this(options, failed, null);
    }

    /** @param ofNode null unless this is the folder of a further group */
    private ProductionEnvironment(Options options, Consumer<Throwable> failed, @Nullable TableStores ofNode) {
        EmergencyHeapReserve.allocate();
        this.ownsTableStores = ofNode == null;
        this.tableStores = ofNode == null ? new TableStores(options) : ofNode;
        this.options = options;
        this.clock = options.clock();
        this.failed = failed;
        this.gcPauses = new GcPauseMonitor(
                ManagementFactory::getGarbageCollectorMXBeans, options.electionTimeoutMin(), LOG::warn);
        this.disk = new FileSystemDisk(options.directory());
        File directory = options.directory().toFile();
        DiskReserve.releaseIfFull(disk, directory.getUsableSpace(), directory.getTotalSpace());
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallNanos() {
        Instant now = clock.instant();
        return Math.max(0, Math.min(now.getEpochSecond(), MAX_EPOCH_SECOND)) * 1_000_000_000L + now.getNano();
    }

    @Override
    public boolean hasCustomClock() {
        return !clock.equals(InstantSource.system())
                && !clock.equals(Clock.system(clock instanceof Clock zoned ? zoned.getZone() : ZoneOffset.UTC));
    }

    /** The nodes of a test often share a clock, and expect to see at once that the test has moved it. */
    @Override
    public long clockId() {
        return PROCESS_ID + System.identityHashCode(clock);
    }

    @Override
    public String bootId() {
        return BootId.current();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    /** Caps the budget on small heaps, which must hold all buffers at once as well as the application's state. */
    @Override
    public long memoryBudget(long wanted) {
        return Math.min(wanted, Math.max(MIN_BUDGET_BYTES, Runtime.getRuntime().maxMemory() / HEAP_BUDGET_DIVISOR));
    }

    @Override
    public Optional<HeapMeter> heap() {
        return Optional.of(new JvmHeapMeter());
    }

    @Override
    public void checkGcPauses() {
        gcPauses.check();
    }

    @Override
    public synchronized EventThread newThread(String name) {
        TaskQueueThread thread = new TaskQueueThread("huck-" + name + "-" + options.address(), failed);
        threads.add(thread);
        return thread;
    }

    @Override
    public boolean isOnEventThread() {
        return threads.stream().anyMatch(TaskQueueThread::isCurrent);
    }

    @Override
    public FileSystemDisk disk() {
        return disk;
    }

    @Override
    public Path stateFolder() throws IOException {
        return disk.createFolder(FileSystemDisk.STATE_FOLDER);
    }

    @Override
    public @Nullable TableStoreFolder tableStore() throws IOException {
        return tableStores.folderIn(disk, options.directory());
    }

    @Override
    public int processors() {
        return Runtime.getRuntime().availableProcessors();
    }

    @Override
    public List<String> replicaFolders() throws IOException {
        Path parent = options.directory().resolve(ReplicaIdentity.PARENT_FOLDER);
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> list = Files.list(parent)) {
            return list.filter(Files::isDirectory)
                    .map(path -> path.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    @Override
    public NodeEnvironment openReplicaFolder(String folder) throws IOException {
        Path path = disk.createFolder(ReplicaIdentity.PARENT_FOLDER).resolve(folder);
        return new ProductionEnvironment(options.toBuilder().directory(path).build(), failed, tableStores);
    }

    @Override
    public void deleteReplicaFolder(String folder) throws IOException {
        FileSystemDisk.deleteAll(
                options.directory().resolve(ReplicaIdentity.PARENT_FOLDER).resolve(folder));
    }

    @Override
    public String setReplicaFolderAside(String folder) throws IOException {
        Path parent = options.directory().resolve(ReplicaIdentity.PARENT_FOLDER);
        Path kept = parent.resolve(LogFolder.freeName(parent, folder + ".old"));
        Files.move(parent.resolve(folder), kept, StandardCopyOption.ATOMIC_MOVE);
        disk.forceFolder(ReplicaIdentity.PARENT_FOLDER);
        return kept.toString();
    }

    @Override
    public Optional<DiskSpace.DiskSpaceMeter> space() {
        File directory = options.directory().toFile();
        return Optional.of(new DiskSpace.DiskSpaceMeter() {
            @Override
            public DiskSpace measure() throws IOException {
                return measureSpace();
            }

            @Override
            public long freeBytes() {
                return directory.getUsableSpace();
            }

            @Override
            public long totalBytes() {
                return directory.getTotalSpace();
            }
        });
    }

    private DiskSpace measureSpace() throws IOException {
        long[] used = new long[1];
        Files.walkFileTree(options.directory(), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                used[0] += attributes.size();
                return FileVisitResult.CONTINUE;
            }

            // Ignores files that are deleted during the directory walk.
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
                return FileVisitResult.CONTINUE;
            }
        });
        FileStore store = Files.getFileStore(options.directory());
        return new DiskSpace(used[0], store.getUsableSpace(), store.getTotalSpace());
    }

    @Override
    public LogStore openLog(Durability durability) throws IOException {
        LogFolder.finishReplacement(disk, options.directory());
        Path directory = options.directory().resolve(LogFolder.NAME);
        LogStoreProvider provider = chooseLogStore(Providers.all(LogStoreProvider.class), directory, options.backend());
        forgetsLog = !provider.isDurable();
        return provider.open(directory, durability);
    }

    @Override
    public String setLogAside(boolean again) throws IOException {
        String name = again ? BAD_LOG_FOLDER + ".again" : BAD_LOG_FOLDER;
        disk.renameFolder(LogFolder.NAME, name);
        return options.directory().resolve(name).toString();
    }

    @Override
    public boolean isLogVolatile() {
        return forgetsLog;
    }

    /**
     * Chooses the log store: the store whose log is on disk, else the store named by the option, else the preferred
     * durable store.
     *
     * @param named the store named by the option, if any
     * @throws StartFailed if there is none to choose, or the log on disk is not recognised
     */
    @SuppressWarnings("ReferenceEquality")
    static LogStoreProvider chooseLogStore(List<LogStoreProvider> all, Path directory, Optional<String> named)
            throws IOException {
        List<LogStoreProvider> onDisk =
                all.stream().filter(store -> store.existsIn(directory)).toList();
        LogStoreProvider wanted = named.isPresent() ? named(all, named.get()) : null;
        if (onDisk.size() > 1) {
            throw new StartFailed(
                    "ERR " + directory + " contains logs of several log stores, " + names(onDisk)
                            + "; move all but the right one elsewhere",
                    null);
        }
        if (onDisk.size() == 1) {
            LogStoreProvider there = onDisk.get(0);
            if (wanted != null && wanted != there) {
                LOG.warn(
                        "the log in {} belongs to the log store '{}', which is used; the option '{}' is ignored",
                        directory,
                        there.name(),
                        wanted.name());
            }
            return there;
        }
        if (!isEmpty(directory)) {
            throw new StartFailed(
                    "ERR " + directory + " contains files that none of the log stores " + names(all)
                            + " recognises; add the one that created them: dev.huck:log-segment (the default),"
                            + " dev.huck:log-lmdb or dev.huck:log-chronicle",
                    null);
        }
        return wanted != null ? wanted : defaultLogStore(all);
    }

    /**
     * Finds the log store that created the log in a folder.
     *
     * @return its provider; null if the folder is empty or missing
     * @throws StartFailed if the log is not recognised
     */
    public static @Nullable LogStoreProvider logStoreIn(Path directory) throws IOException {
        return isEmpty(directory)
                ? null
                : chooseLogStore(Providers.all(LogStoreProvider.class), directory, Optional.empty());
    }

    private static LogStoreProvider named(List<LogStoreProvider> all, String name) {
        return all.stream()
                .filter(store -> store.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new StartFailed(
                        "ERR no log store '" + name + "': available are " + names(all)
                                + Providers.missingArtifactHint(LogStoreProvider.class, name),
                        null));
    }

    private static LogStoreProvider defaultLogStore(List<LogStoreProvider> all) {
        List<LogStoreProvider> durable =
                all.stream().filter(LogStoreProvider::isDurable).toList();
        if (durable.isEmpty()) {
            throw new StartFailed(
                    "ERR no durable log store is available, only " + names(all)
                            + Providers.missingArtifactHint(LogStoreProvider.class, ""),
                    null);
        }
        return Providers.preferred(LogStoreProvider.class, LogStoreProvider::name, durable);
    }

    private static List<String> names(List<LogStoreProvider> stores) {
        return stores.stream().map(LogStoreProvider::name).toList();
    }

    private static boolean isEmpty(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return true;
        }
        try (DirectoryStream<Path> list = Files.newDirectoryStream(directory)) {
            return !list.iterator().hasNext();
        }
    }

    @Override
    public List<DiscoveryProvider> discoveryProviders() {
        return Providers.all(DiscoveryProvider.class);
    }

    @Override
    public Transport openTransport() throws IOException {
        TransportCheck check = new TransportCheck(options.toBuilder()
                .memoryBudgetBytes(memoryBudget(options.memoryBudgetBytes()))
                .build());
        objectToUsers(check::objectionToUser);
        return check.open(LOG::warn);
    }

    /** Adds a source of {@link #objectionToUser}. */
    public void objectToUsers(Function<String, Optional<String>> objection) {
        objectionsToUsers.add(objection);
    }

    @Override
    public Optional<String> objectionToUser(String name) {
        return objectionsToUsers.stream()
                .flatMap(objection -> objection.apply(name).stream())
                .findFirst();
    }

    /**
     * Stops the event threads, waits for them, and unlocks the directory. If a thread hangs, the directory stays locked
     * until the process ends, so that no other node writes to it. May be called by an event thread, which then does not
     * wait for itself. Idempotent.
     */
    @Override
    public synchronized void close() {
        disk.stop();
        for (int i = 0;
                i < threads.size();
                i++) { // An indexed loop allocates no memory, so it works after an OutOfMemoryError.
            threads.get(i).close();
        }
        boolean ended = true;
        for (TaskQueueThread thread : threads) {
            ended &= hasEnded(thread);
        }
        if (ownsTableStores) {
            tableStores.close();
        }
        if (ended) {
            disk.close();
        } else {
            LOG.warn("a thread has not stopped after {}; {} stays locked", THREAD_STOP_TIMEOUT, options.directory());
        }
    }

    private static boolean hasEnded(TaskQueueThread thread) {
        try {
            return thread.awaitEnd(THREAD_STOP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
