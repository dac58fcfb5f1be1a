package dev.huck.raft.testkit.cluster;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.node.OfflineReplica;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The committed entries of one group since the test began, and the states from which they can be replayed. Thread-safe. */
final class RecordedLog {
    private static final int CHUNK_BYTES = 1 << 20;

    private final RecordedLogs store;
    private final String group;
    private final String kind;
    private final List<StoredEntry> entries = new ArrayList<>();
    private final NavigableMap<Integer, Start> startsByVersion = new TreeMap<>();
    /** The index before the first entry. */
    private long base;

    private boolean isUpgraded;

    /**
     * A state from which the entries can be replayed.
     *
     * @param version the state machine's version in use
     * @param snapshot null for the empty state
     */
    record Start(long index, int version, @Nullable Path snapshot) {}

    private record StoredEntry(long term, long stamp, long offset, int length) {}

    RecordedLog(RecordedLogs store, String group, String kind) {
        this.store = store;
        this.group = group;
        this.kind = kind;
    }

    String group() {
        return group;
    }

    String kind() {
        return kind;
    }

    /** Records an entry, unless another replica or an earlier run has done so. */
    synchronized void add(LogEntry entry, SnapshotStore snapshots) throws IOException {
        long stamp = LogEntryCodec.stamp(entry.payload());
        if (entry.index() <= base) {
            return;
        }
        if (entry.index() <= lastIndex()) {
            StoredEntry known = entries.get(position(entry.index()));
            if (known.term == entry.term() && known.stamp == stamp) {
                return;
            }
            // The cluster has lost entries, as it does after a forced configuration.
            entries.subList(position(entry.index()), entries.size()).clear();
            startsByVersion.values().removeIf(start -> start.index >= entry.index());
        }
        if (entry.index() == 1 || entry.index() > lastIndex() + 1) {
            begin(entry, snapshots);
        }
        entries.add(new StoredEntry(entry.term(), stamp, store.append(entry.payload()), entry.payload().length));
    }

    /** A group begins with the empty state, or with the snapshot that a restore has left. */
    private void begin(LogEntry first, SnapshotStore snapshots) throws IOException {
        entries.clear();
        startsByVersion.clear();
        base = first.index() - 1;
        if (base == 0) {
            boolean isConfiguration = LogEntryCodec.type(first.payload()) == LogEntryCodec.CONFIGURATION;
            int version = isConfiguration
                    ? LogEntryCodec.configuration(1, first.payload()).machine()
                    : 1;
            addStart(new Start(0, version, null));
        }
        for (SnapshotStore.SnapshotInfo info : snapshots.all()) {
            if (base > 0 && info.position().index() == base && !info.isMarker()) {
                Path copy = store.newPath();
                try (OutputStream out = Files.newOutputStream(copy)) {
                    for (long offset = 0; offset < info.length(); offset += CHUNK_BYTES) {
                        out.write(snapshots.read(info, offset, (int) Math.min(CHUNK_BYTES, info.length() - offset)));
                    }
                }
                addStart(new Start(base, info.configuration().machine(), copy));
            }
        }
    }

    private int position(long index) {
        return Math.toIntExact(index - base - 1);
    }

    synchronized long lastIndex() {
        return base + entries.size();
    }

    synchronized LogEntry read(long index) throws IOException {
        StoredEntry entry = entries.get(position(index));
        return new LogEntry(index, entry.term, store.read(entry.offset, entry.length));
    }

    /** Returns the earliest state from which a program can replay all later entries; null if no state is known. */
    synchronized @Nullable Start startFor(int oldestVersion) {
        Map.Entry<Integer, Start> supported = startsByVersion.ceilingEntry(oldestVersion);
        Map.Entry<Integer, Start> found = supported == null ? startsByVersion.lastEntry() : supported;
        return found == null ? null : found.getValue();
    }

    /** Prepares an empty replica to apply the entries from a start up to the index {@code end}. */
    void load(OfflineReplica replica, Start start, long end) throws IOException {
        if (start.snapshot() != null) {
            replica.load(start.snapshot());
        }
        for (long index = start.index() + 1; index <= end; index++) {
            replica.readDecisions(read(index));
        }
    }

    synchronized void addStart(Start start) {
        startsByVersion.put(start.version, start);
    }

    /** Whether a replica may have run another program than the group's first. */
    synchronized boolean isUpgraded() {
        return isUpgraded;
    }

    synchronized void markUpgraded() {
        isUpgraded = true;
    }
}
