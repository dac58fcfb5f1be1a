package dev.huck.runtime.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.health.ReadinessCheck;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a node while its state machine thread loads a snapshot. */
class SnapshotLoadingTest {
    @Test
    void infoShowsTheProgressWithoutTheStateMachineThread() throws IOException {
        CommandProcessingFixture node = new CommandProcessingFixture();
        node.boot();
        SnapshotInfo info = node.snapshots.save(
                new LogPosition(5, 1), Configuration.EMPTY, 0, 0, out -> out.write(new byte[260_000]));
        CommandProcessingFixture.TestClient client = node.connect();
        node.snapshots.restore(info, in -> {
            in.readFully(new byte[100_000]);
            String text = client.send("info").connection.received();
            assertTrue(text.contains("loading:1"), text);
            assertTrue(text.contains("loading_total_bytes:" + info.length()), text);
            assertTrue(text.contains("loading_loaded_perc:50."), text);
            assertEquals(
                    "", node.connect().send("config get maxmemory").connection.received());
        });
        String text = client.send("info persistence").received();
        assertTrue(text.contains("loading:0"), text);
        assertFalse(text.contains("loading_total_bytes"), text);
    }

    @Test
    void infoShowsTheProgressOfATransferWhateverRoleTheNodeReports() throws IOException {
        CommandProcessingFixture node =
                new CommandProcessingFixture(Options.builder().standalone(true).build());
        node.boot();
        node.snapshots.receive(new LogPosition(5, 1), 1000, 0, new byte[250]);
        String text = node.connect().send("info replication").received();
        for (String field : List.of("in_progress:1", "read_bytes:250", "left_bytes:750", "perc:25.00")) {
            assertTrue(text.contains("master_sync_" + field), text);
        }
    }

    @Test
    @Tag("ci")
    @SuppressWarnings("ReferenceEquality")
    void oldStateIsReleasedAndTheNodeIsNotReadyWhileALargeSnapshotIsLoaded() throws IOException {
        AtomicReference<Runnable> whileLoading = new AtomicReference<>();
        CommandProcessingFixture node =
                new CommandProcessingFixture(new MemoryDisk(), () -> new RestoreObserver(whileLoading));
        node.boot();
        Machine old = node.context.machine();
        LogPosition position = new LogPosition(5, 1);
        node.snapshots.save(position, Configuration.EMPTY, 0, 0, out -> {
            new ReplicatedClientState().capture().writeTo(out);
            out.write(new byte[8 << 20]);
        });
        List<String> seen = new ArrayList<>();
        whileLoading.set(() -> {
            seen.add(node.context.machine() == old ? "kept" : "released");
            seen.add(ReadinessCheck.of(node.loop, node.machines).hasFailed("machine") ? "not ready" : "ready");
        });
        node.machines.restore(position);
        node.manualThread.run();
        assertEquals(List.of("released", "not ready"), seen);
    }

    @Test
    void startingNodeRunsNoCommandOrTaskUntilItHasStarted() throws IOException {
        CommandProcessingFixture node = new CommandProcessingFixture(
                new MemoryDisk(), () -> new RestoreObserver(new AtomicReference<>(() -> {})));
        node.snapshots.save(new LogPosition(5, 1), Configuration.EMPTY, 0, 0, out -> {
            new ReplicatedClientState().capture().writeTo(out);
            out.write(new byte[8 << 20]);
        });
        List<String> seen = new ArrayList<>();
        node.machines.boot(node.loop.status(), () -> seen.add("accepting"));
        node.machines.execute(() -> seen.add("task"));
        try (LocalClient local = new LocalClient(node.context, node.machines)) {
            for (String word : List.of("first", "second")) {
                var unused = local.send("echo", word).thenAccept(result -> seen.add(result.asString()));
            }
            assertTrue(node.connect().send("echo early").received().contains("LOADING"));
            assertTrue(node.connect().send("info").received().contains("loading:1"));
            node.manualThread.run();
            assertEquals(List.of("accepting"), seen);

            node.machines.startup().finish();
            node.manualThread.run();
            assertEquals(List.of("accepting", "task", "first", "second"), seen);
        }
    }

    private static final class RestoreObserver implements Machine {
        private final AtomicReference<Runnable> whileLoading;

        RestoreObserver(AtomicReference<Runnable> whileLoading) {
            this.whileLoading = whileLoading;
        }

        @Override
        public void command(Applier applier, Command command) {
            throw CommandException.unknown(command);
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {
            whileLoading.get().run();
        }
    }
}
