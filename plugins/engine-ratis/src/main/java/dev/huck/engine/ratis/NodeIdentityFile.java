package dev.huck.engine.ratis;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code engine} in a node's directory. Its first line, which other engines read too, names the engine that
 * owns the directory. The other lines hold the node's identity and its cluster. A fifth line marks a cluster with groups,
 * and makes builds without groups refuse the directory.
 */
final class NodeIdentityFile implements GroupIdentity {
    private static final String FILE = "engine";
    private static final String GROUPS_LINE = "groups";

    /** How a node became a member of its cluster. */
    enum JoinMode {
        CREATED,
        JOINED,
        LEARNER,
        /** The node is about to join, or joins as a learner and will promote itself. Then the mode becomes {@link #LEARNER}. */
        STAGING
    }

    private final Path directory;
    private final RatisMemberId name;
    private volatile @Nullable UUID cluster;
    private volatile JoinMode origin;
    private boolean hasGroups;

    private NodeIdentityFile(Path directory, RatisMemberId name, @Nullable UUID cluster, JoinMode origin) {
        this.directory = directory;
        this.name = name;
        this.cluster = cluster;
        this.origin = origin;
    }

    static boolean existsIn(Path directory) {
        try {
            Path file = directory.resolve(FILE);
            return Files.exists(file) && read(file).get(0).equals(RatisEngine.NAME);
        } catch (IOException e) {
            return false; // Opening the directory will report the error.
        }
    }

    /**
     * Reads the node's identity, or writes it at the node's first start.
     *
     * @param directory the node's directory
     * @param newIdentity the identity to use if none is recorded yet
     * @param joins whether the node is to join a cluster
     * @throws HuckException.StartFailed if the directory belongs to another engine or to a node that was to join, or the recorded address
     *     differs
     */
    static NodeIdentityFile open(Path directory, RatisMemberId newIdentity, boolean joins) throws IOException {
        List<String> lines = checkEngine(directory);
        if (lines.isEmpty()) {
            return create(directory, newIdentity, joins);
        }
        if (lines.get(2).equals("-")) {
            if (!joins && lines.get(3).equals("staging")) {
                throw new HuckException.StartFailed(
                        "ERR this node was started with --join, and has not joined yet: start it with --join again. To create a"
                                + " new cluster, empty the directory " + directory,
                        null);
            }
            // No cluster knows this node yet, so it may take a new identity: a cluster may have refused its id or
            // address.
            return create(directory, newIdentity, joins);
        }
        RatisMemberId name = RatisMemberId.parse(lines.get(1));
        RatisUnsupportedFeatures.refuse(
                !name.address().equals(newIdentity.address()),
                "another address; start it at " + name.address() + ", or join with an empty directory");
        NodeIdentityFile identity = new NodeIdentityFile(
                directory,
                name,
                UUID.fromString(lines.get(2)),
                JoinMode.valueOf(lines.get(3).toUpperCase(Locale.ROOT)));
        identity.hasGroups = lines.size() == 5;
        return identity;
    }

    /**
     * Returns the file's lines; none before the node's first start.
     *
     * @throws HuckException.StartFailed if the directory belongs to another engine
     */
    static List<String> checkEngine(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            refuseRaftEngineDirectory(directory);
            return List.of();
        }
        List<String> lines = read(file);
        boolean hasGroups = lines.size() == 5 && lines.get(4).equals(GROUPS_LINE);
        if ((lines.size() != 4 && !hasGroups)
                || !lines.get(0).equals(RatisEngine.NAME)
                || !lines.get(3).matches("created|joined|learner|staging")) {
            throw new HuckException.StartFailed("ERR " + file + " is not of the engine 'ratis', or damaged", null);
        }
        return lines;
    }

    private static NodeIdentityFile create(Path directory, RatisMemberId name, boolean joins) throws IOException {
        NodeIdentityFile empty =
                new NodeIdentityFile(directory, name, null, joins ? JoinMode.STAGING : JoinMode.JOINED);
        empty.write();
        return empty;
    }

    /**
     * Refuses a directory of the engine {@code raft}, which writes no {@code engine} file and is recognised by its
     * other files.
     */
    private static void refuseRaftEngineDirectory(Path directory) {
        if (Stream.of("node", "log", "snapshots").anyMatch(name -> Files.exists(directory.resolve(name)))) {
            throw new HuckException.StartFailed(
                    "ERR the directory " + directory + " belongs to the engine 'raft': start it with --engine raft, or"
                            + " choose another directory; a backup takes the data there",
                    null);
        }
    }

    private static List<String> read(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file, StandardCharsets.UTF_8);
        return lines.isEmpty() ? List.of("") : lines;
    }

    /** Returns the folder with the node's data: Huck's files, and Ratis's files in the subfolder {@code log}. */
    static Path dataDirectory(Path directory) {
        return directory.resolve(RatisEngine.NAME);
    }

    @Override
    public RatisMemberId name() {
        return name;
    }

    @Override
    public @Nullable UUID cluster() {
        return cluster;
    }

    @Override
    public JoinMode origin() {
        return origin;
    }

    /**
     * Records the cluster that this node belongs to. The record is durable on return.
     *
     * @param id the cluster's id; null for no cluster, in which case the next start deletes all data
     */
    synchronized void setCluster(@Nullable UUID id, JoinMode how) throws IOException {
        cluster = id;
        origin = how;
        write();
    }

    synchronized boolean hasGroups() {
        return hasGroups;
    }

    /** Records that the cluster has groups. The record is durable on return. */
    synchronized void markGroupsInUse() throws IOException {
        if (!hasGroups) {
            hasGroups = true;
            write();
        }
    }

    private void write() throws IOException {
        LogDirectory.make(directory);
        replace(
                directory.resolve(FILE),
                RatisEngine.NAME + "\n" + name + "\n" + (cluster == null ? "-" : cluster) + "\n"
                        + origin.name().toLowerCase(Locale.ROOT) + "\n" + (hasGroups ? GROUPS_LINE + "\n" : ""));
    }

    static void replace(Path file, String text) throws IOException {
        replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces a file atomically and durably. */
    static void replace(Path file, byte[] content) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".tmp");
        Files.write(next, content, CREATE, TRUNCATE_EXISTING, SYNC);
        LogDirectory.flushDriveCache(next);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        LogDirectory.sync(file.resolveSibling("."));
    }
}
