package dev.huck.raft.testkit.cluster;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.testkit.sim.machine.RestoreCheck;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.node.CommitRecorder;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the committed entries of all groups of a {@link TestCluster}, which the nodes delete after their snapshots. The entries
 * are in a file, so that a test's heap need not hold them. Thread-safe.
 */
final class RecordedLogs implements Closeable {
    private final Path folder;
    private final RandomAccessFile payloads;
    private final Map<Long, RecordedLog> byGroupId = new TreeMap<>();
    private final Set<String> kindsWithStateObject = ConcurrentHashMap.newKeySet();
    private int paths;

    RecordedLogs(Path folder) throws IOException {
        this.folder = Files.createDirectory(folder);
        payloads = new RandomAccessFile(folder.resolve("entries").toFile(), "rw");
    }

    /** Returns a supplier for a node, which makes the node record the entries of its groups of a kind here. */
    Supplier<Machine> recording(String kind, Supplier<? extends Machine> machines) {
        return new RecordingSupplier(kind, machines);
    }

    synchronized List<RecordedLog> ofKind(String kind) {
        return byGroupId.values().stream()
                .filter(log -> log.kind().equals(kind))
                .toList();
    }

    /** Whether the nodes have created a state machine of a kind that {@link RestoreCheck} can compare. */
    boolean hasStateObject(String kind) {
        return kindsWithStateObject.contains(kind);
    }

    private synchronized RecordedLog of(String group, long groupId, String kind) {
        return byGroupId.computeIfAbsent(groupId, id -> new RecordedLog(this, group, kind));
    }

    /** Returns an unused path for a file or folder, which is deleted with the cluster. */
    synchronized Path newPath() {
        return folder.resolve(Integer.toString(++paths));
    }

    /** Stores a payload, and returns its offset. */
    synchronized long append(byte[] payload) throws IOException {
        long offset = payloads.length();
        payloads.seek(offset);
        payloads.write(payload);
        return offset;
    }

    synchronized byte[] read(long offset, int length) throws IOException {
        byte[] payload = new byte[length];
        payloads.seek(offset);
        payloads.readFully(payload);
        return payload;
    }

    @Override
    public synchronized void close() throws IOException {
        payloads.close();
    }

    private final class RecordingSupplier implements Supplier<Machine>, CommitRecorder {
        private final String kind;
        private final Supplier<? extends Machine> machines;

        RecordingSupplier(String kind, Supplier<? extends Machine> machines) {
            this.kind = kind;
            this.machines = machines;
        }

        @Override
        public Machine get() {
            Machine machine = machines.get();
            if (RestoreCheck.appliesTo(machine)) {
                kindsWithStateObject.add(kind);
            }
            return machine;
        }

        @Override
        public Consumer<List<LogEntry>> record(@Nullable ReplicaIdentity replica, SnapshotStore snapshots) {
            RecordedLog log =
                    replica == null ? of(Groups.DEFAULT, 0, kind) : of(replica.group(), replica.groupId(), kind);
            return entries -> {
                try {
                    for (LogEntry entry : entries) {
                        log.add(entry, snapshots);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            };
        }
    }
}
