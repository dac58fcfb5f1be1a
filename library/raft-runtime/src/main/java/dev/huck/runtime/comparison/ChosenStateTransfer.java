package dev.huck.runtime.comparison;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.message.DigestMessage.ChosenStateChunk;
import dev.huck.runtime.message.DigestMessage.ChosenStateRequest;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.ChunkReceipt;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotChunk;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Brings a snapshot of the chosen state to a superseded replica, through the {@link SnapshotStore}'s chunks. The receiver asks for
 * each chunk, because Raft sends no snapshot to a member whose log is complete, and the receiver may be the leader. State machine
 * thread only.
 */
public final class ChosenStateTransfer {
    private static final Logger LOG = EngineLogger.of(ChosenStateTransfer.class);
    private static final int CHUNK_BYTES = 256 << 10;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How often a silent member is asked before the next, which may have installed the state meanwhile. */
    private static final int ATTEMPTS_PER_SOURCE = 4;

    private final ProcessResources host;
    private final StateDigestChannel channel;
    private final BatchExecutor inbox;
    private final ReplicatedState state;
    private final SnapshotStore snapshots;
    private final Replicator replicator;
    private final StateMachineRebuilder rebuilder;
    private final BooleanSupplier takeSnapshot;
    private @Nullable Download download;

    private static final class Download {
        final long choiceIndex;
        long source;
        LogPosition position = LogPosition.START;
        long offset;
        int attempts;
        /** The number of the only timer that counts. */
        long timer;

        boolean isStoring;

        Download(long choiceIndex, long source) {
            this.choiceIndex = choiceIndex;
            this.source = source;
        }
    }

    /** @param takeSnapshot takes a snapshot with data; returns false if another is being written */
    public ChosenStateTransfer(
            ProcessResources host,
            StateDigestChannel channel,
            BatchExecutor inbox,
            ReplicatedState state,
            SnapshotStore snapshots,
            Replicator replicator,
            StateMachineRebuilder rebuilder,
            BooleanSupplier takeSnapshot) {
        this.host = host;
        this.channel = channel;
        this.inbox = inbox;
        this.state = state;
        this.snapshots = snapshots;
        this.replicator = replicator;
        this.rebuilder = rebuilder;
        this.takeSnapshot = takeSnapshot;
    }

    /** Takes a snapshot, unless one with data includes an entry. */
    void saveStateFrom(long index) {
        SnapshotInfo newest = snapshots.newestWithData();
        if ((newest == null || newest.position().index() < index) && !takeSnapshot.getAsBoolean()) {
            inbox.schedule(RETRY_NANOS, () -> saveStateFrom(index));
        }
    }

    // ---- sending

    public void onRequest(ChosenStateRequest request) {
        if (!state.isComparable()
                || state.choice().index() != request.choiceIndex()
                || state.index() < request.minIndex()) {
            return;
        }
        SnapshotInfo newest = snapshots.newestWithData();
        if (newest == null || newest.position().index() < request.minIndex()) {
            var unused = takeSnapshot.getAsBoolean(); // The receiver asks again.
            return;
        }
        LogPosition wanted = request.offset() == 0 ? newest.position() : request.position();
        host.files().execute(() -> read(request, wanted));
    }

    /** File thread only. */
    private void read(ChosenStateRequest request, LogPosition wanted) {
        try {
            SnapshotChunk chunk = snapshots.read(wanted, request.offset(), CHUNK_BYTES);
            if (chunk != null) {
                SnapshotInfo info = chunk.info();
                send(
                        request.storeId(),
                        new ChosenStateChunk(
                                channel.self(), info.position(), info.length(), chunk.offset(), chunk.bytes()));
            }
        } catch (IOException e) {
            LOG.warn("can't read a snapshot of the chosen state for a peer: {}", e.getMessage());
        }
    }

    private void send(long member, DigestMessage message) {
        String address = channel.addressOf(member);
        if (address != null) {
            channel.send(address, member, message);
        }
    }

    // ---- receiving

    /** Begins to fetch the chosen state, unless that is in progress. */
    void fetch() {
        if (download == null || !isCurrent(download)) {
            download = new Download(state.choice().index(), state.choice().chosen());
            request(download);
        }
    }

    void stop() {
        download = null;
    }

    private boolean isCurrent(Download of) {
        return of == download && state.choice().isSuperseded() && state.choice().index() == of.choiceIndex;
    }

    /** The snapshot must become this replica's newest, so that every later start and rebuild uses it. */
    private long minIndex(Download of) {
        SnapshotInfo own = snapshots.newest();
        return Math.max(of.choiceIndex, own == null ? 0 : own.position().index());
    }

    private void request(Download of) {
        if (++of.attempts > ATTEMPTS_PER_SOURCE) {
            List<Long> others = state.configuration().members().stream()
                    .map(Member::storeId)
                    .filter(member -> member != channel.self())
                    .toList();
            of.source = others.isEmpty() ? 0 : others.get((others.indexOf(of.source) + 1) % others.size());
            of.attempts = 1;
        }
        send(of.source, new ChosenStateRequest(channel.self(), of.choiceIndex, minIndex(of), of.position, of.offset));
        requestAfter(RETRY_NANOS, of);
    }

    private void requestAfter(long nanos, Download of) {
        long timer = ++of.timer;
        inbox.schedule(nanos, () -> {
            if (timer == of.timer && isCurrent(of)) {
                request(of);
            } else if (timer == of.timer && of == download) {
                download = null;
            }
        });
    }

    public void onChunk(ChosenStateChunk chunk) {
        Download current = download;
        long index = chunk.position().index();
        if (current == null
                || !isCurrent(current)
                || current.isStoring
                || chunk.storeId() != current.source
                || index < minIndex(current)
                || index > replicator.state().commitIndex() // The log must continue the snapshot.
                || (chunk.position().equals(current.position) && chunk.offset() != current.offset)) {
            return;
        }
        current.isStoring = true;
        current.attempts = 0;
        current.timer++;
        host.files().execute(() -> {
            ChunkReceipt receipt = store(chunk);
            inbox.execute(() -> onStored(current, chunk, receipt));
        });
    }

    /** File thread only. */
    private ChunkReceipt store(ChosenStateChunk chunk) {
        try {
            return snapshots.receive(chunk.position(), chunk.total(), chunk.offset(), chunk.bytes());
        } catch (IOException e) {
            LOG.warn("can't receive a snapshot of the chosen state; retrying: {}", e.getMessage());
            return new ChunkReceipt(0, null);
        }
    }

    private void onStored(Download of, ChosenStateChunk chunk, ChunkReceipt receipt) {
        of.isStoring = false;
        if (isCurrent(of) && receipt.published() == null) {
            of.position = chunk.position();
            of.offset = receipt.next();
            long bytesPerSecond = host.options().snapshotBytesPerSecond();
            long pause = bytesPerSecond == 0 ? 0 : TimeUnit.SECONDS.toNanos(chunk.bytes().length) / bytesPerSecond;
            requestAfter(receipt.next() == 0 ? RETRY_NANOS : pause, of);
            return;
        }
        if (isCurrent(of)) {
            rebuilder.installChosenState();
        }
        if (of == download) {
            download = null;
        }
    }
}
