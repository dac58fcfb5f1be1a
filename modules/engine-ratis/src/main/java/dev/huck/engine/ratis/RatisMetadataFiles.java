package dev.huck.engine.ratis;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes the files in which Ratis keeps its term, its vote and its last configuration, in Ratis's formats. After a failed
 * write, Ratis 3.3.0 moves the empty temporary file into place and keeps running. Here a failed write stops the replica.
 */
final class RatisMetadataFiles implements RaftStorageMetadataFile {
    static final String TERM_AND_VOTE = "raft-meta";
    static final String CONFIGURATION = "raft-meta.conf";

    private final Path folder;
    private final Consumer<IOException> onFailure;
    private volatile RaftStorageMetadata metadata;

    private RatisMetadataFiles(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
        this.folder = storage.getStorageDir().getCurrentDir().toPath();
        this.onFailure = onFailure;
        this.metadata = storage.getMetadataFile().getMetadata();
    }

    /** Replaces the storage's own writer of term and vote. Called before Ratis opens the log. */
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
            throw report(e);
        }
        metadata = next;
    }

    /**
     * Writes a configuration that Ratis has failed to write. If that fails too, the exception keeps the entry from being
     * applied, so the entry stays in the log for the next start.
     */
    void ensureStored(long term, long index, RaftConfigurationProto members) {
        Path file = folder.resolve(CONFIGURATION);
        byte[] bytes = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build()
                .toByteArray();
        try {
            if (Files.notExists(file) || !Arrays.equals(bytes, Files.readAllBytes(file))) {
                NodeIdentityFile.replace(file, bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(report(e));
        }
    }

    private IOException report(IOException failure) {
        // Ratis interrupts the threads of a role that has ended, which is no failure of the disk.
        if (!(failure instanceof ClosedByInterruptException)) {
            onFailure.accept(failure);
        }
        return failure;
    }
}
