package dev.huck.runtime.backup;

import dev.huck.runtime.entry.Checksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One node's {@link ArchiveProgress} of all groups, in the default group's folder, so that one sync covers them all. The node
 * overwrites two files in turn, so a reader or a crash always finds one of them intact. Each has five numbers of 8 bytes for each
 * group, and a CRC32C. For one thread.
 */
final class ProgressFile {

    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}\\+([0-9a-f]{16})\\.[01]\\.progress");
    private static final int RECORD_BYTES = 5 * Long.BYTES;
    private static final Comparator<ArchiveProgress> ORDER = Comparator.comparingLong(ArchiveProgress::term)
            .thenComparingLong(ArchiveProgress::lastIndex)
            .thenComparingLong(each -> each.confirmed().nanos());

    private final BackupPath home;

    /** Sorts before the segments, so that a copy in the order of names has the entries that its progress files promise. */
    private final String prefix;

    private final Map<Long, ArchiveProgress> byCluster = new TreeMap<>();
    private boolean isLoaded;
    private boolean hasChanged;
    private int copy;

    /** Creates the file of the node with the store id {@code writer}. */
    ProgressFile(BackupPath home, long cluster, long writer) {
        this.home = home;
        this.prefix = String.format(Locale.ROOT, "%016x+%016x.", cluster, writer);
    }

    /** Reads each node's latest record of each group in a folder. Files that are not intact are skipped. */
    static List<ArchiveProgress> readAll(BackupPath home) throws IOException {
        Map<String, ArchiveProgress> latest = new TreeMap<>();
        List<BackupPath> files = new ArrayList<>();
        home.visit("", (name, file) -> !ArchiveFolder.isArchived(name) && files.add(file));
        for (BackupPath file : files) {
            Matcher name = NAME.matcher(file.name());
            for (ArchiveProgress each : name.matches() ? read(file) : List.<ArchiveProgress>of()) {
                latest.merge(name.group(1) + " " + each.cluster(), each, BinaryOperator.maxBy(ORDER));
            }
        }
        return List.copyOf(latest.values());
    }

    private static List<ArchiveProgress> read(BackupPath file) throws IOException {
        byte[] bytes = file.exists() ? file.readAllBytes() : new byte[0];
        List<ArchiveProgress> records = new ArrayList<>();
        if (bytes.length % RECORD_BYTES == Integer.BYTES && Checksums.hasValidTrailer(bytes)) {
            for (ByteBuffer in = ByteBuffer.wrap(bytes); in.remaining() >= RECORD_BYTES; ) {
                records.add(new ArchiveProgress(
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        new ArchiveProgress.Confirmation(in.getLong(), in.getLong())));
            }
        }
        return records;
    }

    private BackupPath fileOf(int number) {
        return home.resolve(prefix + number + ".progress");
    }

    /** Replaces a group's record, but keeps its confirmation until there is a new one. */
    void put(ArchiveProgress progress) {
        ArchiveProgress old = byCluster.get(progress.cluster());
        ArchiveProgress next = old != null
                        && progress.confirmed().equals(ArchiveProgress.Confirmation.NONE)
                        && old.confirmed().index() <= progress.lastIndex()
                ? new ArchiveProgress(progress.cluster(), progress.term(), progress.lastIndex(), old.confirmed())
                : progress;
        hasChanged |= !next.equals(old);
        byCluster.put(next.cluster(), next);
    }

    /** Returns the cluster ids of the groups that this node has archived here, also in earlier runs. */
    Set<Long> groups() throws IOException {
        if (!isLoaded) {
            load();
        }
        return Set.copyOf(byCluster.keySet());
    }

    /** Forgets the groups whose archives have been deleted. */
    void removeDeleted(long homeCluster) throws IOException {
        Set<Long> existing = new HashSet<>(Set.of(homeCluster));
        GroupArchive.all(home).forEach(archive -> existing.add(archive.clusterId()));
        hasChanged |= home.isDirectory() && byCluster.keySet().retainAll(existing);
    }

    /** Writes the records durably, if they have changed. */
    void write() throws IOException {
        if (!isLoaded) {
            load();
        }
        if (!hasChanged) {
            return;
        }
        ByteBuffer out = ByteBuffer.allocate(byCluster.size() * RECORD_BYTES + Integer.BYTES);
        for (ArchiveProgress each : byCluster.values()) {
            out.putLong(each.cluster()).putLong(each.term()).putLong(each.lastIndex());
            out.putLong(each.confirmed().index()).putLong(each.confirmed().nanos());
        }
        fileOf(copy).write(Checksums.putTrailer(out.array()));
        copy ^= 1;
        hasChanged = false;
    }

    /** Keeps the records of the node's earlier runs, whose groups may be lost by now. */
    private void load() throws IOException {
        List<ArchiveProgress> all = new ArrayList<>(read(fileOf(0)));
        copy = all.isEmpty() ? 0 : 1;
        all.addAll(read(fileOf(1)));
        all.sort(ORDER);
        all.addAll(byCluster.values());
        byCluster.clear();
        all.forEach(this::put);
        isLoaded = true;
    }
}
