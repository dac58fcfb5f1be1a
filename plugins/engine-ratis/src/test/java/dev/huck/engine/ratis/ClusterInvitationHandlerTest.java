package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the races in which an invitation to another cluster could make a node lose its data. */
class ClusterInvitationHandlerTest {
    private static final RatisMemberId NAME = new RatisMemberId(1, "127.0.0.1:7481", "a");
    private static final UUID OWN = new UUID(1, 1);
    private static final ClusterInvitationHandler.Invitation INVITATION =
            new ClusterInvitationHandler.Invitation(new UUID(2, 2), JoinMode.LEARNER);

    @TempDir
    Path directory;

    private final List<Throwable> stops = new ArrayList<>();
    private FileSystemDisk disk;
    private Path log;
    private ClusterInvitationHandler founder;

    @BeforeEach
    void createCluster() throws IOException {
        disk = new FileSystemDisk(NodeIdentityFile.dataDirectory(directory));
        NodeIdentityFile folder = NodeIdentityFile.open(directory, NAME, false);
        folder.setCluster(OWN, JoinMode.CREATED);
        log = Files.createDirectory(NodeIdentityFile.dataDirectory(directory).resolve(RatisServer.LOG_FOLDER));
        Options options = Options.builder()
                .directory(NodeIdentityFile.dataDirectory(directory))
                .joinsIfInvited(true)
                .build();
        founder = new ClusterInvitationHandler(options, folder, SnapshotStore.open(disk, 2), stops::add);
    }

    @AfterEach
    void close() {
        disk.close();
    }

    @Test
    void invitedNodeAbandonsItsUnusedClusterAfterStopping() throws IOException {
        founder.committed(new LogEntry(1, 1, LogEntryCodec.noop(0)));
        assertEquals("", founder.invited(ClusterInvitationHandler.Invitation.parse(INVITATION.toString()), true, 1));
        assertEquals(1, stops.size());
        founder.onRatisStopped();
        NodeIdentityFile next = NodeIdentityFile.open(directory, NAME, false);
        assertEquals(INVITATION, new ClusterInvitationHandler.Invitation(next.cluster(), next.origin()));
        assertFalse(Files.exists(log));
    }

    @Test
    void writeBetweenInvitationAndStopKeepsNodeInItsCluster() throws IOException {
        founder.invited(INVITATION, true, 1);
        founder.committed(new LogEntry(1, 1, LogEntryCodec.commands(0, 0, List.of(Command.of("add")))));
        assertKeepsItsCluster();
    }

    @Test
    void nodeDoesNotAcceptInvitationBeforeReplayingItsLog() throws IOException {
        assertEquals("", founder.invited(INVITATION, false, 1));
        assertEquals(List.of(), stops);
        assertKeepsItsCluster();
    }

    @Test
    void nodeDeclinesInvitationWhileAnotherNodeIsJoiningIt() throws IOException {
        assertTrue(founder.invited(INVITATION, true, 2).contains("belongs to another cluster"));
        assertKeepsItsCluster();
    }

    private void assertKeepsItsCluster() throws IOException {
        founder.onRatisStopped();
        assertEquals(OWN, NodeIdentityFile.open(directory, NAME, false).cluster());
        assertTrue(Files.exists(log));
    }
}
