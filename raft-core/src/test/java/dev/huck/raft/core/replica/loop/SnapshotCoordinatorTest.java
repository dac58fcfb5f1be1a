package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEffect.ReadSnapshotChunk;
import dev.huck.raft.core.consensus.RaftEffect.StoreSnapshotChunk;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.consensus.RaftEvent.SnapshotChunkRead;
import dev.huck.raft.core.consensus.RaftEvent.SnapshotIntervalChanged;
import dev.huck.raft.core.testing.ScriptedRaftDriver;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.ManualEventThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotCoordinatorTest {
    private static final LogPosition POSITION = new LogPosition(5, 1);
    private static final int CHUNK_BYTES = 1 << 20;

    private final CommandProcessingFixture shell = new CommandProcessingFixture();
    private final ManualEventThread thread = shell.manualThread;
    private final List<RaftEvent> events = new ArrayList<>();

    SnapshotCoordinatorTest() throws IOException {}

    private SnapshotCoordinator coordinator(Options.Builder options, SnapshotStore store) {
        ProcessResources host = ProcessResources.of(shell.environment, options.build(), null);
        return new SnapshotCoordinator(host, 1, store, CHUNK_BYTES, shell.newServer(), events::add, thread::execute);
    }

    private static SnapshotInfo save(SnapshotStore store, int mebibytes) throws IOException {
        Configuration configuration =
                new ScriptedRaftDriver().started(VotingStatus.VOTER).configuration();
        byte[] state = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(state);
        return store.save(POSITION, configuration, 0, 0, out -> {
            for (int i = 0; i < mebibytes; i++) {
                out.write(state);
            }
        });
    }

    private List<Integer> chunkLengths() {
        thread.run();
        return events.stream()
                .map(event -> ((SnapshotChunkRead) event).bytes().length)
                .toList();
    }

    @Test
    void peerGetsAnEmptyChunkIfThereIsNoSnapshot() {
        coordinator(Options.builder(), shell.snapshots).read(new ReadSnapshotChunk(2, 1, POSITION, 0));
        assertEquals(List.of(0), chunkLengths());
    }

    @Test
    void limitedTransferSendsFourChunksASecond() throws IOException {
        save(shell.snapshots, 1);
        SnapshotCoordinator coordinator =
                coordinator(Options.builder().snapshotBytesPerSecond(32_768), shell.snapshots);
        coordinator.read(new ReadSnapshotChunk(2, 1, POSITION, 0));
        coordinator.read(new ReadSnapshotChunk(2, 1, POSITION, 8_192));
        thread.advanceTime(TimeUnit.MILLISECONDS.toNanos(249));
        assertEquals(List.of(8_192), chunkLengths());
        thread.advanceTime(TimeUnit.MILLISECONDS.toNanos(1));
        assertEquals(List.of(8_192, 8_192), chunkLengths());
    }

    @Test
    @Tag("ci")
    void receivedLargeSnapshotRaisesTheIntervalToHalfOfItsSize(@TempDir Path sender, @TempDir Path receiver)
            throws IOException {
        try (SnapshotStore source = SnapshotStore.open(new FileSystemDisk(sender), 2);
                SnapshotStore target = SnapshotStore.open(new FileSystemDisk(receiver), 2)) {
            long length = save(source, 129).length();
            SnapshotCoordinator coordinator = coordinator(Options.builder(), target);
            for (long offset = 0; offset < length; offset += CHUNK_BYTES) {
                coordinator.store(new StoreSnapshotChunk(
                        POSITION,
                        length,
                        offset,
                        source.read(POSITION, offset, CHUNK_BYTES).bytes()));
                thread.run();
            }
            assertEquals(new SnapshotIntervalChanged(length / 2), events.get(events.size() - 1));
        }
    }

    @Test
    void intervalStaysIfTheSavedSnapshotHasAlreadyBeenSetAside() throws IOException {
        SnapshotCoordinator coordinator = coordinator(Options.builder(), shell.snapshots);
        shell.snapshots.discardBad(save(shell.snapshots, 1));
        List<String> steps = new ArrayList<>();
        coordinator.capture(() -> steps.add("captured"));
        coordinator.saved(POSITION);
        assertEquals(List.of("captured"), steps);
        assertEquals(List.of(), events);
    }

    @Test
    void requestDuringASnapshotIsAnsweredByThatSnapshot() {
        SnapshotCoordinator coordinator = coordinator(Options.builder(), shell.snapshots);
        CompletableFuture<Long> index = new CompletableFuture<>();
        coordinator.capture();
        coordinator.request(LogPosition.START, index);
        assertFalse(index.isDone());
        coordinator.saved(POSITION);
        assertEquals(POSITION.index(), index.getNow(0L));
    }
}
