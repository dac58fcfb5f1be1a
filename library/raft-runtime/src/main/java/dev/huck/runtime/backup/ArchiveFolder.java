package dev.huck.runtime.backup;

import dev.huck.runtime.entry.LoggedEntryDecoder;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The backups and log segments of one cluster, as they were listed at one moment. Files with other names are ignored.
 * A name begins with the cluster's id, so that files of two clusters are never taken for one history.
 *
 * @param path the folder
 * @param backups the full backups, by ascending index
 * @param segments the log segments of all nodes, by ascending first index
 * @param cluster the id in the files' names; 0 if there are none
 * @param progress of all groups, read before the folder was listed
 */
record ArchiveFolder(
        BackupPath path,
        List<Backup> backups,
        List<ArchiveSegment> segments,
        long cluster,
        List<ArchiveProgress> progress) {
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-(0\\d{18})(?:\\.backup|-([0-9a-f]{16})\\.log)");

    // The first step of a listing backwards, in entries, and the growth of the further steps.
    private static final long FIRST_STEP = 1024;
    private static final int STEP_FACTOR = 4;

    /**
     * A full backup.
     *
     * @param index the last entry that the backup covers
     */
    record Backup(BackupPath file, long index) {
        SnapshotInfo readHeader() throws IOException {
            try (Disk.File open = file.open()) {
                return BackupFile.readHeader(open, file.toString());
            }
        }

        /** Returns nothing if the header is damaged, or another node has deleted the file. */
        Optional<SnapshotInfo> readHeaderIfIntact() throws IOException {
            try {
                return Optional.of(readHeader());
            } catch (CorruptSnapshotException | NoSuchFileException e) {
                return Optional.empty();
            }
        }

        /** Verifies the whole file. */
        boolean isIntact() throws IOException {
            try (Disk.File open = file.open()) {
                BackupFile.check(open, file.toString());
                return true;
            } catch (CorruptSnapshotException | NoSuchFileException e) {
                return false;
            }
        }
    }

    /** Returns the folder of a cluster within the folder that {@code --backup-dir} names. */
    static BackupPath of(BackupPath root, long cluster) {
        return root.resolve(String.format(Locale.ROOT, "%016x", cluster));
    }

    static BackupPath backupFile(BackupPath folder, long cluster, long index) {
        return folder.resolve(String.format(Locale.ROOT, "%016x-%019d.backup", cluster, index));
    }

    /** Returns the segment that the node with the store id {@code writer} begins at an index. */
    static ArchiveSegment segment(BackupPath folder, long cluster, long first, long writer) {
        String name = String.format(Locale.ROOT, "%016x-%019d-%016x.log", cluster, first, writer);
        return new ArchiveSegment(folder.resolve(name), first, writer);
    }

    /**
     * Lists a cluster's folder, without its progress.
     *
     * @throws IOException if the folder can't be read, or has files of several clusters
     */
    static ArchiveFolder list(BackupPath path) throws IOException {
        return list(path, List.of());
    }

    /** Lists the folder of another group of this folder's cluster. */
    ArchiveFolder list(GroupArchive group) throws IOException {
        return list(group.path(), progress);
    }

    /** Lists a cluster's folder with its progress. */
    static ArchiveFolder open(BackupPath path) throws IOException {
        return list(path, ProgressFile.readAll(GroupArchive.homeOf(path)));
    }

    /** Lists only the files that begin at or before an index. */
    static ArchiveFolder listUpTo(BackupPath path, long index) throws IOException {
        return list(path, "", index, true, List.of());
    }

    /** Lists only the backups, which takes little memory however many segments there are. */
    static ArchiveFolder listBackups(BackupPath path) throws IOException {
        return list(path, "", Long.MAX_VALUE, false, List.of());
    }

    /**
     * Lists the newest files of a store, which may have a million: those from an index on, and earlier ones in growing steps until a test
     * is passed. Lists a local folder whole.
     */
    static ArchiveFolder listBack(BackupPath path, long cluster, long index, Sufficiency test) throws IOException {
        if (!path.isInStore()) {
            return list(path);
        }
        ArchiveFolder listed = new ArchiveFolder(path, List.of(), List.of(), cluster, List.of());
        long to = Long.MAX_VALUE;
        for (long distance = FIRST_STEP; ; distance *= STEP_FACTOR) {
            long from = Math.max(0, index - distance);
            ArchiveFolder earlier =
                    list(path, String.format(Locale.ROOT, "%016x-%019d", cluster, from), to, true, List.of());
            listed = new ArchiveFolder(
                    path,
                    Stream.concat(earlier.backups.stream(), listed.backups.stream())
                            .toList(),
                    Stream.concat(earlier.segments.stream(), listed.segments.stream())
                            .toList(),
                    cluster,
                    List.of());
            if (from == 0 || test.isEnough(listed)) {
                return listed;
            }
            to = from - 1;
        }
    }

    /** Tells whether a listing reaches back far enough. */
    @FunctionalInterface
    interface Sufficiency {
        boolean isEnough(ArchiveFolder listed) throws IOException;
    }

    /** Whether a file is a backup or a segment. */
    static boolean isArchived(String name) {
        return NAME.matcher(name).matches();
    }

    private static ArchiveFolder list(BackupPath path, List<ArchiveProgress> progress) throws IOException {
        return list(path, "", Long.MAX_VALUE, true, progress);
    }

    /** @param lastIndex the listing ends at the first file of a later index */
    private static ArchiveFolder list(
            BackupPath path, String after, long lastIndex, boolean hasSegments, List<ArchiveProgress> progress)
            throws IOException {
        List<Backup> backups = new ArrayList<>();
        List<ArchiveSegment> segments = new ArrayList<>();
        Set<String> clusters = new HashSet<>();
        path.visit(after, (fileName, file) -> {
            Matcher name = NAME.matcher(fileName);
            if (!name.matches()) {
                return true;
            }
            clusters.add(name.group(1));
            long index = Long.parseLong(name.group(2));
            String writer = name.group(3);
            if (index <= lastIndex && writer == null) {
                backups.add(new Backup(file, index));
            } else if (index <= lastIndex && writer != null && hasSegments) {
                segments.add(new ArchiveSegment(file, index, Long.parseUnsignedLong(writer, 16)));
            }
            return index <= lastIndex;
        });
        if (clusters.size() > 1) {
            throw new IOException(path + " has files of the clusters " + clusters + ": give each its own folder");
        }
        long cluster = clusters.isEmpty()
                ? 0
                : Long.parseUnsignedLong(clusters.iterator().next(), 16);
        return new ArchiveFolder(path, backups, segments, cluster, progress);
    }

    /**
     * Finds the archive that an operator means to restore: the folder itself, or the current history of its only cluster.
     *
     * @return empty if the folder has no archive
     * @throws IOException if the folder can't be read, or has archives of several clusters
     */
    static Optional<ArchiveFolder> find(BackupPath path) throws IOException {
        List<ArchiveFolder> found = findAll(path);
        if (found.size() > 1) {
            throw severalClusters(path, found);
        }
        return found.stream().findFirst();
    }

    /** Returns the folder itself if it is an archive, or else the current history of each cluster within it. */
    static List<ArchiveFolder> findAll(BackupPath path) throws IOException {
        ArchiveFolder itself = open(path);
        if (!itself.isEmpty()) {
            return List.of(itself);
        }
        Map<BackupPath, ArchiveFolder> found = new TreeMap<>();
        for (BackupPath child : History.folders(path)) {
            ArchiveFolder archive = open(child);
            if (archive.isEmpty()) {
                continue;
            }
            History current = History.current(path, archive.cluster());
            if (current.abandoned().stream().noneMatch(old -> old.folder().equals(child))) {
                found.put(child, archive);
            } else if (list(current.folder()).isEmpty()) {
                throw new IOException("the cluster was rolled back, and its current history " + current.folder()
                        + " has no backup yet. For the abandoned history, name " + child);
            }
        }
        return List.copyOf(found.values());
    }

    /** Returns the request to name one of several clusters' folders. */
    static IOException severalClusters(BackupPath path, List<ArchiveFolder> found) throws IOException {
        ArchiveFolder current = CurrentClusterFile.choose(path, found).orElse(null);
        List<String> descriptions = new ArrayList<>();
        for (ArchiveFolder archive : found) {
            Backup newest = archive.newestBackup().orElse(null);
            Optional<SnapshotInfo> header = newest == null ? Optional.empty() : newest.readHeaderIfIntact();
            descriptions.add(archive.path() + " (" + (archive.equals(current) ? "the current cluster, " : "")
                    + header.map(info -> "last backup of " + LoggedEntryDecoder.time(info.stamp()))
                            .orElse("no intact last backup")
                    + ")");
        }
        return new IOException(
                path + " has backups of several clusters: name one of " + String.join(", ", descriptions));
    }

    private boolean isEmpty() {
        return backups.isEmpty() && segments.isEmpty();
    }

    /** Returns what the nodes have recorded about this folder. */
    List<ArchiveProgress> ownProgress() {
        return progress.stream().filter(each -> each.cluster() == cluster).toList();
    }

    /**
     * Returns the last entry that a node is known to have archived here.
     *
     * @param term of the last entry that can be read; later entries of earlier terms were lost by the cluster itself
     */
    long lastRecordedIndex(long term) {
        return ownProgress().stream()
                .filter(each -> each.term() >= term)
                .mapToLong(ArchiveProgress::lastIndex)
                .max()
                .orElse(0);
    }

    Optional<Backup> newestBackup() {
        return backups.isEmpty() ? Optional.empty() : Optional.of(backups.get(backups.size() - 1));
    }

    /** Returns this listing without the files that a restore from the newest backup does not need. */
    ArchiveFolder fromNewestBackup() {
        Backup newest = newestBackup().orElse(null);
        return newest == null
                ? this
                : new ArchiveFolder(path, List.of(newest), segmentsFrom(newest.index() + 1), cluster, progress);
    }

    /** Returns the segments that may have entries from an index on. */
    List<ArchiveSegment> segmentsFrom(long index) {
        Map<Long, ArchiveSegment> starts = lastSegmentsFrom(index);
        return segments.stream()
                .filter(each -> each.first() > index || each.equals(starts.get(each.writer())))
                .toList();
    }

    /** Returns for each writer the last of its segments that begin at or before an index. */
    Map<Long, ArchiveSegment> lastSegmentsFrom(long index) {
        Map<Long, ArchiveSegment> byWriter = new HashMap<>();
        segments.stream().filter(each -> each.first() <= index).forEach(each -> byWriter.put(each.writer(), each));
        return byWriter;
    }
}
