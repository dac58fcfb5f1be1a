package dev.huck.raft.core.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.env.Disk;
import dev.huck.raft.core.session.Clients;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.testing.MemoryDisk;
import dev.huck.raft.core.testing.NodeWorld;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which backups a new node accepts for a restore. */
class RestoreTest {
    @TempDir
    private Path folder;

    private final NodeWorld world = new NodeWorld(UnaryOperator.identity());

    /** A state machine whose whole state is one number. */
    private static final class Counter implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            applier.reply(Reply::ok);
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            in.readLong();
        }
    }

    private Path backup(Snapshot state) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (SnapshotFiles files = SnapshotFiles.open(disk, 1)) {
            String name = files.save(new LogPosition(5, 1), Configuration.EMPTY, 0, 0, out -> {
                        new Clients().capture().writeTo(out);
                        state.writeTo(out);
                    })
                    .name();
            try (Disk.File file = disk.open(name)) {
                byte[] bytes = new byte[(int) file.length()];
                assertEquals(bytes.length, file.read(0, bytes, 0, bytes.length));
                return Files.write(folder.resolve("backup"), bytes);
            }
        }
    }

    private void restore(Path backup) throws IOException {
        Options options = Options.builder().restore(backup).build();
        Restore.ifWanted(world, options, "host:1", Counter::new);
    }

    @Test
    void aBackupThatTheMachineReadsToItsEndIsRestored() throws IOException {
        restore(backup(out -> out.writeLong(7)));
        try (SnapshotFiles files = SnapshotFiles.open(world.disk, 1)) {
            assertEquals(5, files.all().get(0).position().index());
        }
    }

    @Test
    void aBackupOfAnotherProgramIsRefusedThoughItsBeginningCanBeRead() throws IOException {
        Path other = backup(out -> out.writeUTF("the data of another program"));
        String message = String.valueOf(assertThrows(HuckException.StartFailed.class, () -> restore(other))
                .getMessage());
        assertTrue(message.contains("this program can't read it, so it may be of another program"), message);
        assertTrue(message.contains("it has more data than this program reads"), message);
        try (SnapshotFiles files = SnapshotFiles.open(world.disk, 1)) {
            assertEquals(List.of(), files.all());
        }
    }
}
