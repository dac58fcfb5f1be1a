package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.NodeFolder.Origin;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.host.RealDisk;
import dev.huck.raft.core.storage.SnapshotFiles;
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
class FounderTest {
    private static final MemberName NAME = new MemberName(1, "127.0.0.1:7481", "a");
    private static final UUID OWN = new UUID(1, 1);
    private static final Founder.Invitation INVITATION = new Founder.Invitation(new UUID(2, 2), Origin.LEARNER);

    @TempDir
    Path directory;

    private final List<Throwable> stops = new ArrayList<>();
    private RealDisk disk;
    private Path log;
    private Founder founder;

    @BeforeEach
    void createCluster() throws IOException {
        disk = new RealDisk(NodeFolder.data(directory));
        NodeFolder folder = NodeFolder.open(directory, NAME);
        folder.belongsTo(OWN, Origin.CREATED);
        log = Files.createDirectory(NodeFolder.data(directory).resolve(RatisServer.LOG));
        founder = new Founder(
                Options.builder().joinsIfInvited(true).build(), disk, folder, SnapshotFiles.open(disk, 2), stops::add);
    }

    @AfterEach
    void close() {
        disk.close();
    }

    @Test
    void unusedClusterIsGivenUpOnceTheNodeHasStopped() throws IOException {
        founder.committed(new LogEntry(1, 1, Entries.noop(0)));
        assertEquals("", founder.invited(Founder.Invitation.parse(INVITATION.toString()), true, 1));
        assertEquals(1, stops.size());
        founder.stopped();
        NodeFolder next = NodeFolder.open(directory, NAME);
        assertEquals(INVITATION, new Founder.Invitation(next.cluster(), next.origin()));
        assertFalse(Files.exists(log));
    }

    @Test
    void writeBetweenTheInvitationAndTheStopIsKept() throws IOException {
        founder.invited(INVITATION, true, 1);
        founder.committed(new LogEntry(1, 1, Entries.commands(0, 0, List.of(Command.of("add")))));
        assertKeepsItsCluster();
    }

    @Test
    void nodeDoesNotDecideBeforeItHasSeenItsLog() throws IOException {
        assertEquals("", founder.invited(INVITATION, false, 1));
        assertEquals(List.of(), stops);
        assertKeepsItsCluster();
    }

    @Test
    void nodeThatAnotherOneIsJoiningDeclines() throws IOException {
        assertTrue(founder.invited(INVITATION, true, 2).contains("belongs to another cluster"));
        assertKeepsItsCluster();
    }

    private void assertKeepsItsCluster() throws IOException {
        founder.stopped();
        assertEquals(OWN, NodeFolder.open(directory, NAME).cluster());
        assertTrue(Files.exists(log));
    }
}
