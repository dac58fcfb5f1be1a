package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica has no identity, and so counts as lost, if any file that holds its votes or entries is missing. */
class ReplicaIdentityFileTest {
    private static final RatisMemberId NAME = new RatisMemberId(1, "127.0.0.1:7481", "a");
    private static final ReplicaIdentityFile IDENTITY =
            new ReplicaIdentityFile(NAME, new UUID(-5, 7), JoinMode.LEARNER);

    @TempDir
    Path folder;

    private Path current;

    @BeforeEach
    void createReplica() throws IOException {
        current = Files.createDirectories(folder.resolve("log/" + IDENTITY.cluster() + "/current"));
        Files.createFile(current.resolve("raft-meta"));
        IDENTITY.write(folder);
        assertEquals(IDENTITY, ReplicaIdentityFile.read(folder, NAME));
    }

    @Test
    void folderOfAnotherNodeHasNoIdentity() throws IOException {
        assertNull(ReplicaIdentityFile.read(folder, new RatisMemberId(3, NAME.address(), NAME.id())));
    }

    @Test
    void folderWithoutItsVoteHasNoIdentity() throws IOException {
        Files.delete(current.resolve("raft-meta"));
        assertNull(ReplicaIdentityFile.read(folder, NAME));
    }

    @Test
    void folderThatHasAppliedEntriesNeedsASegment() throws IOException {
        Files.createFile(current.resolve("raft-meta.conf"));
        assertNull(ReplicaIdentityFile.read(folder, NAME));
        Files.createFile(current.resolve("log_inprogress_0"));
        assertEquals(IDENTITY, ReplicaIdentityFile.read(folder, NAME));
    }

    @Test
    void groupIdTellsTheDefaultGroupFromOthers() {
        assertFalse(ReplicaIdentityFile.isDefaultGroup(IDENTITY.groupId()));
        assertTrue(ReplicaIdentityFile.isDefaultGroup(RaftGroupId.valueOf(UUID.randomUUID())));
    }
}
