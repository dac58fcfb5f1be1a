package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores backups with a program other than the one that wrote them. */
@Tag("long")
class RatisRestoreTest {
    @TempDir
    Path folder;

    /** A state machine that answers each write with the command version in use. */
    private record VersionReportingMachine(int newest) implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            applier.writeOrWait((context, any, reply) -> reply.integer(context.version()), command);
        }

        @Override
        public VersionRange versions() {
            return new VersionRange(1, newest);
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.writeInt(0);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            in.readInt();
        }
    }

    private Options.Builder options(String directory) {
        return RatisTestNodes.options(folder.resolve(directory));
    }

    /** Runs a node, takes a snapshot, and returns the command version that the node used. */
    private static long versionInUse(Options options, int newest) {
        try (Node node = Node.open(options, () -> new VersionReportingMachine(newest));
                Client client = node.client()) {
            long version = client.send("which").toCompletableFuture().join().asLong();
            node.snapshot().toCompletableFuture().join();
            return version;
        }
    }

    private static Path backup(Options of) throws IOException {
        try (Stream<Path> files =
                Files.list(NodeIdentityFile.dataDirectory(of.directory()).resolve("snapshots"))) {
            return files.max(Path::compareTo).orElseThrow();
        }
    }

    @Test
    void restoredClusterUsesTheNewestVersionFromItsFirstWrite() throws Exception {
        Options old = options("old").build();
        assertEquals(1, versionInUse(old, 1));
        Options restored = options("new").restore(backup(old)).build();
        assertEquals(2, versionInUse(restored, 2));
    }

    @Test
    void backupIsRefusedIfStateMachineLeavesDataUnread() throws Exception {
        Options old = options("old").build();
        versionInUse(old, 1);
        Options restored = options("new").restore(backup(old)).build();
        StartFailed refusal = assertThrows(
                StartFailed.class,
                () -> Node.open(restored, RatisNodeTest.LongBlockingMachine::new)
                        .close());
        assertTrue(refusal.getMessage().contains("more data than this program reads"), refusal.getMessage());
    }
}
