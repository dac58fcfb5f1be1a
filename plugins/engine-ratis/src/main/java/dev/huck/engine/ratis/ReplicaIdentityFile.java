package dev.huck.engine.ratis;

import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import dev.huck.raft.api.spi.LogDirectory;
import dev.huck.runtime.group.ReplicaSetup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code replica.ratis} in the folder of a replica of a further group. It is written after Ratis has created its
 * files, and before the replica is claimed. So a claimed replica that lacks either has lost its votes.
 *
 * @param cluster consists of the group's cluster id and its id in the directory
 */
record ReplicaIdentityFile(RatisMemberId name, UUID cluster, JoinMode origin) implements GroupIdentity {
    private static final String FILE = "replica.ratis";
    private static final Pattern CONTENT =
            Pattern.compile("(\\S+)\n(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})\n(CREATED|LEARNER)\n");

    /** The id of a default group is a random UUID, in which the highest bit of the lower half is always set. */
    static boolean isDefaultGroup(RaftGroupId group) {
        return group.getUuid().getLeastSignificantBits() < 0;
    }

    /** Returns the identity of a replica that has never been a member. Each founding gets a new cluster id. */
    static ReplicaIdentityFile create(RatisMemberId name, ReplicaSetup.KnownGroup group, RandomGenerator random) {
        return group.clusterId() == 0
                ? new ReplicaIdentityFile(name, new UUID(random.nextLong() | 1, group.id()), JoinMode.CREATED)
                : new ReplicaIdentityFile(name, new UUID(group.clusterId(), group.id()), JoinMode.LEARNER);
    }

    /** Returns the identity in a folder; null if it is missing, damaged or another node's, or Ratis's files are missing. */
    static @Nullable ReplicaIdentityFile read(Path folder, RatisMemberId name) throws IOException {
        Path file = folder.resolve(FILE);
        Matcher content =
                CONTENT.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        if (!content.matches() || !content.group(1).equals(name.toString())) {
            return null;
        }
        ReplicaIdentityFile identity =
                new ReplicaIdentityFile(name, UUID.fromString(content.group(2)), JoinMode.valueOf(content.group(3)));
        return identity.hasLog(folder) ? identity : null;
    }

    /** Ratis keeps term and vote in {@code raft-meta}, and writes {@code raft-meta.conf} once it has applied an entry. */
    private boolean hasLog(Path folder) throws IOException {
        Path current = RatisMetadataFiles.currentFolder(folder, cluster);
        return Files.exists(current.resolve(RatisMetadataFiles.TERM_AND_VOTE))
                && (Files.notExists(current.resolve(RatisMetadataFiles.CONFIGURATION))
                        || hasFile(current, "log_")
                        || hasFile(current.resolveSibling(RaftStorageDirectory.STATE_MACHINE_DIR_NAME), "")
                        || hasFile(folder.resolve("snapshots"), "")
                        || hasFile(folder.resolve("state"), ""));
    }

    private static boolean hasFile(Path folder, String prefix) throws IOException {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith(prefix));
        }
    }

    /** Syncs the folders that Ratis has created, and then writes the file durably. */
    void write(Path folder) throws IOException {
        Path current = RatisMetadataFiles.currentFolder(folder, cluster);
        LogDirectory.sync(current);
        LogDirectory.sync(current.resolveSibling("."));
        LogDirectory.sync(folder.resolve(RatisServer.LOG_FOLDER));
        NodeIdentityFile.replace(folder.resolve(FILE), name + "\n" + cluster + "\n" + origin + "\n");
    }

    RaftGroupId groupId() {
        return RaftGroupId.valueOf(cluster);
    }
}
