package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Coordinates snapshots for the event loop: takes one snapshot at a time, and reads and stores the snapshot chunks
 * exchanged with peers.
 */
final class SnapshotCoordinator {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long MIN_CHUNK_BYTES = 4 << 10;
    private static final long CHUNKS_PER_SECOND = 4;

    private final SnapshotStore files;
    private final EventThread fileThread;
    private final int chunkBytes;
    private final ReplicatedMachine machine;
    private final Consumer<RaftEvent> events;
    private final Executor loop;
    private final List<CompletableFuture<Long>> pendingRequests = new ArrayList<>();
    private final NodeEnvironment environment;
    /** Limits the rate at which snapshots are sent. Used only on the file thread. */
    private final ByteRateLimiter throttle;

    private final Options options;
    /** This node's store id. */
    private final long self;

    /** The reads of peers that wait until a state on disk has been written out. */
    private final List<RaftEffect.ReadSnapshotChunk> pendingReads = new ArrayList<>();

    /** The tasks that wait until the snapshot that is being taken has been saved or abandoned. */
    private final List<Runnable> afterCapture = new ArrayList<>();

    private boolean capturing;
    /** Whether the snapshot that is being taken is only a marker. */
    private boolean isCapturingMarker;

    private final SnapshotInterval interval;

    SnapshotCoordinator(
            ProcessResources host,
            long self,
            SnapshotStore files,
            int chunkBytes,
            ReplicatedMachine machine,
            Consumer<RaftEvent> events,
            Executor loop) {
        this.options = host.options();
        long bytesPerSecond = options.snapshotBytesPerSecond();
        this.interval = new SnapshotInterval(options, files.newestBytes());
        this.self = self;
        this.environment = host.environment();
        this.throttle = new ByteRateLimiter(bytesPerSecond);
        this.files = files;
        this.fileThread = host.files();
        // Under a rate limit, use smaller chunks, so that the delay between chunks does not make the transfer look
        // stuck.
        this.chunkBytes = bytesPerSecond == 0
                ? chunkBytes
                : (int) Math.min(chunkBytes, Math.max(MIN_CHUNK_BYTES, bytesPerSecond / CHUNKS_PER_SECOND));
        this.machine = machine;
        this.events = events;
        this.loop = loop;
    }

    /** Tells the consensus core if the newest snapshot calls for another interval. Called only on the event-loop thread. */
    private void updateInterval() {
        SnapshotInfo newest = files.newest();
        List<Member> members =
                newest == null ? List.of() : newest.configuration().members();
        if (interval.update(files.newestBytes(), members, self)) {
            events.accept(new RaftEvent.SnapshotIntervalChanged(interval.bytes()));
        }
    }

    /** A verified machine may make commands wait for its snapshot. Called only on the event-loop thread. */
    void onConfiguration(Configuration configuration) {
        if (files.newest() == null
                && machine.program().isReplayVerified()
                && interval.staggerFirst(configuration.members(), self)) {
            events.accept(new RaftEvent.SnapshotIntervalChanged(interval.bytes()));
        }
    }

    /** Starts a snapshot for compaction, unless one is being taken. Called only on the event-loop thread. */
    void capture() {
        if (!capturing) {
            capturing = true;
            isCapturingMarker = machine.program().isOnDisk();
            machine.takeSnapshot(false);
        }
    }

    /** Like {@link #capture()}, and runs a task once the snapshot has been saved or abandoned. */
    void capture(Runnable then) {
        afterCapture.add(then);
        capture();
    }

    private void endCapture() {
        capturing = false;
        afterCapture.forEach(Runnable::run);
        afterCapture.clear();
    }

    /** Starts a snapshot with data if a request or a peer waits for one, unless a snapshot is being taken. */
    private void captureIfAwaited() {
        if (!capturing && !(pendingRequests.isEmpty() && pendingReads.isEmpty())) {
            capturing = true;
            isCapturingMarker = false;
            machine.takeSnapshot(true);
        }
    }

    /** Whether a snapshot that has not been set aside as damaged covers an entry. */
    boolean covers(long index) {
        SnapshotInfo newest = files.newest();
        return newest != null && newest.position().index() >= index;
    }

    private boolean isNewestMarker() {
        SnapshotInfo newest = files.newest();
        return newest != null && newest.isMarker();
    }

    /**
     * Takes a snapshot on request, and completes the future with the snapshot's index. Called only on the event-loop
     * thread.
     */
    void request(LogPosition newest, CompletableFuture<Long> future) {
        if (!capturing && machine.appliedIndex() <= newest.index() && !isNewestMarker()) {
            future.completeExceptionally(new HuckException.Rejected("ERR Nothing new to snapshot"));
        } else {
            pendingRequests.add(future);
            captureIfAwaited();
        }
    }

    /** Completes the pending snapshot requests. Called only on the event-loop thread. */
    void saved(LogPosition position) {
        endCapture();
        updateInterval();
        if (isCapturingMarker) {
            captureIfAwaited();
            return;
        }
        pendingRequests.forEach(future -> future.complete(position.index()));
        pendingRequests.clear();
        pendingReads.forEach(this::read);
        pendingReads.clear();
    }

    /** Fails the pending snapshot requests. Called only on the event-loop thread. */
    void abandoned(String reason) {
        endCapture();
        pendingRequests.forEach(future -> future.completeExceptionally(new HuckException.Rejected("ERR " + reason)));
        pendingRequests.clear();
        pendingReads.forEach(this::refuse);
        pendingReads.clear();
    }

    void read(RaftEffect.ReadSnapshotChunk read) {
        fileThread.execute(() -> readNow(read));
    }

    /** Answers a request for a snapshot chunk as if there were no snapshot. */
    void refuse(RaftEffect.ReadSnapshotChunk read) {
        events.accept(emptyChunk(read));
    }

    private void readNow(RaftEffect.ReadSnapshotChunk read) {
        try {
            SnapshotStore.SnapshotChunk chunk = files.read(read.position(), read.offset(), chunkBytes);
            if (chunk == null && machine.program().isOnDisk()) {
                CoverageMark.SNAPSHOT_WRITTEN_FOR_PEER.reach();
                loop.execute(() -> {
                    pendingReads.add(read);
                    captureIfAwaited();
                });
                return;
            }
            if (chunk == null) {
                events.accept(emptyChunk(read));
                return;
            }
            RaftEvent.SnapshotChunkRead event = new RaftEvent.SnapshotChunkRead(
                    read.peer(),
                    read.stream(),
                    chunk.info().position(),
                    chunk.info().length(),
                    chunk.offset(),
                    chunk.bytes());
            long wait = throttle.reserve(environment.nanoTime(), chunk.bytes().length);
            if (wait == 0) {
                events.accept(event);
            } else {
                fileThread.schedule(wait, () -> events.accept(event));
            }
        } catch (IOException e) {
            // The damaged snapshot has been set aside. The consensus core asks again later, when a new snapshot exists.
            CoverageMark.SNAPSHOT_UNREADABLE.reach();
            LOG.warn("can't read a snapshot to send to a peer; taking a new one: {}", e.getMessage());
            loop.execute(this::capture);
            events.accept(emptyChunk(read));
        }
    }

    private static RaftEvent.SnapshotChunkRead emptyChunk(RaftEffect.ReadSnapshotChunk read) {
        return new RaftEvent.SnapshotChunkRead(
                read.peer(), read.stream(), read.position(), 0, read.offset(), new byte[0]);
    }

    void store(RaftEffect.StoreSnapshotChunk store) {
        fileThread.execute(() -> storeNow(store));
    }

    private void storeNow(RaftEffect.StoreSnapshotChunk store) {
        try {
            SnapshotStore.ChunkReceipt received =
                    files.receive(store.position(), store.total(), store.offset(), store.bytes());
            SnapshotInfo published = received.published();
            events.accept(new RaftEvent.SnapshotChunkStored(
                    store.position(),
                    received.next(),
                    published == null ? null : published.configuration(),
                    published == null ? 0 : published.stamp()));
            if (published != null && options.snapshotIntervalBytes(published.length()) > options.snapshotEveryBytes()) {
                loop.execute(this::updateInterval);
            }
        } catch (IOException e) {
            // No chunk was acknowledged, and the previous state is intact. The leader restarts the transfer; the disk
            // may have space by then.
            CoverageMark.SNAPSHOT_NOT_STORED.reach();
            LOG.warn("can't receive a snapshot; retrying: {}", e.getMessage());
            fileThread.schedule(
                    RETRY_NANOS, () -> events.accept(new RaftEvent.SnapshotChunkStored(store.position(), 0, null, 0)));
        }
    }

    void close() {
        abandoned("the node has stopped");
        fileThread.execute(() -> {
            try {
                files.close();
            } catch (IOException e) {
                LOG.warn("closing the snapshots: {}", e.getMessage());
            }
        });
    }
}
