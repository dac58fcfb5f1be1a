package dev.huck.engine.ratis;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Protects the files in which Ratis keeps its term, its vote and its last configuration. After a failed write, Ratis 3.3.0
 * moves the empty temporary file into place and keeps running. So Huck writes term and vote itself, and keeps a copy of
 * the configuration. A failed write of either stops the replica.
 */
final class RatisMetadataFiles implements RaftStorageMetadataFile {
    static final String TERM_AND_VOTE = "raft-meta";
    static final String CONFIGURATION = "raft-meta.conf";
    private static final String CONFIGURATION_COPY = "raft-meta.conf.copy";

    private final Path folder;
    private final Consumer<IOException> onFailure;
    private volatile RaftStorageMetadata metadata;
    private volatile boolean hasFailed;

    private RatisMetadataFiles(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
        this.folder = storage.getStorageDir().getCurrentDir().toPath();
        this.onFailure = onFailure;
        this.metadata = storage.getMetadataFile().getMetadata();
    }

    /**
     * Replaces the storage's own writer of term and vote. Called before Ratis opens the log.
     *
     * @param onFailure receives a failed write of term and vote, after which Ratis would keep running
     */
    @SuppressWarnings("unchecked") // Ratis reads the reference only as a RaftStorageMetadataFile.
    static RatisMetadataFiles install(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
        RatisMetadataFiles files = new RatisMetadataFiles(storage, onFailure);
        Object reference = RatisInternals.getField(RatisInternals.getField(storage, "metaFile"), "ref");
        ((AtomicReference<RaftStorageMetadataFile>) reference).set(files);
        return files;
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return metadata;
    }

    @Override
    public synchronized void persist(RaftStorageMetadata next) throws IOException {
        if (next.equals(metadata)) {
            return;
        }
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(next.getTerm()));
        properties.setProperty("votedFor", next.getVotedFor().toString());
        StringWriter text = new StringWriter();
        properties.store(text, null);
        try {
            NodeIdentityFile.replace(folder.resolve(TERM_AND_VOTE), text.toString());
        } catch (IOException e) {
            hasFailed = true;
            onFailure.accept(e);
            throw e;
        }
        metadata = next;
    }

    /** Whether Ratis has had a term or a vote that is not on disk. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Copies the configuration that comes with a snapshot, if it is newer. Ratis writes it only after the snapshot has purged the log. */
    synchronized void copyIfNewer(LogEntryProto configuration) throws IOException {
        Path copy = folder.resolve(CONFIGURATION_COPY);
        if (configuration.getIndex() > configurationIndex(copy)) {
            NodeIdentityFile.replace(copy, configuration.toByteArray());
        }
    }

    /** Copies the configuration that Ratis has just tried to write. */
    synchronized void copyConfiguration(long term, long index, RaftConfigurationProto members) throws IOException {
        Path copy = folder.resolve(CONFIGURATION_COPY);
        byte[] bytes = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build()
                .toByteArray();
        if (Files.notExists(copy) || !Arrays.equals(bytes, Files.readAllBytes(copy))) {
            NodeIdentityFile.replace(copy, bytes);
        }
    }

    /**
     * Replaces an unreadable or outdated configuration with its copy. Called before Ratis starts. If the copy is outdated
     * too, the replica has stopped before it applied the newer configuration, so no snapshot of its own has purged that entry.
     *
     * @param data the folder of a node or of a replica
     */
    static void recoverConfiguration(Path data, UUID cluster) throws IOException {
        Path folder = currentFolder(data, cluster);
        Path file = folder.resolve(CONFIGURATION);
        Path copy = folder.resolve(CONFIGURATION_COPY);
        if (configurationIndex(copy) > configurationIndex(file)) {
            NodeIdentityFile.replace(file, Files.readAllBytes(copy));
        }
    }

    /** Whether a configuration's file exists, but holds no configuration. */
    static boolean isDamaged(Path file) throws IOException {
        return Files.exists(file) && configurationIndex(file) == RaftLog.INVALID_LOG_INDEX;
    }

    private static long configurationIndex(Path file) throws IOException {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(file));
            return entry.hasConfigurationEntry() ? entry.getIndex() : RaftLog.INVALID_LOG_INDEX;
        } catch (NoSuchFileException | InvalidProtocolBufferException e) {
            return RaftLog.INVALID_LOG_INDEX;
        }
    }

    /** Returns the folder with these files and the log's segments. */
    static Path currentFolder(Path data, UUID cluster) {
        return data.resolve(RatisServer.LOG_FOLDER)
                .resolve(cluster.toString())
                .resolve(RaftStorageDirectory.CURRENT_DIR_NAME);
    }
}
