package dev.huck.raft.core.backup;

import dev.huck.raft.core.model.entry.LogEntryCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file {@code CURRENT}, which says which of several clusters has last been at work in a backup folder. Its first line names that
 * cluster's subfolder. The other lines name all subfolders, so the file is known to be outdated once another one appears.
 */
final class CurrentClusterFile {
    private static final String NAME = "CURRENT";

    /** The empty file that marks a newcomer's subfolder, because its first entries expire. */
    private static final String NEWCOMER = "NEWCOMER";

    private CurrentClusterFile() {}

    /**
     * Whether a cluster began empty in a folder that had another cluster's backups, as after the loss of all disks. Unlike a restored or
     * forced cluster, it does not continue that data, so it must not become the current one.
     */
    static boolean isNewcomer(History history) throws IOException {
        List<Path> own = History.all(history.root(), history.cluster()).stream()
                .map(History::folder)
                .toList();
        List<Path> others = History.folders(history.root()).stream()
                .filter(folder -> !own.contains(folder))
                .toList();
        if (others.isEmpty()) {
            return false;
        }
        if (own.stream().anyMatch(folder -> Files.exists(folder.resolve(NEWCOMER)))) {
            return true;
        }
        long birth = timeOfFirstEntry(ArchiveFolder.list(history.folder()));
        for (Path other : birth == 0 ? List.<Path>of() : others) {
            for (ArchiveFolder.Backup backup : ArchiveFolder.list(other).backups()) {
                if (backup.readHeaderIfIntact()
                        .filter(info -> info.stamp() < birth)
                        .isPresent()) {
                    ArchiveFiles.writeText(history.folder().resolve(NEWCOMER), "");
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns 0 unless the archive has the beginning of its cluster's log. Ratis's own entries have no time. */
    private static long timeOfFirstEntry(ArchiveFolder archive) throws IOException {
        long[] stamp = {0};
        ArchiveRun.read(archive, 1, entry -> {
            stamp[0] = LogEntryCodec.stamp(entry.payload());
            return stamp[0] == 0;
        });
        return stamp[0];
    }

    /** Records that a cluster is at work, unless no other cluster has a subfolder. */
    static void write(History history) throws IOException {
        List<Path> folders = History.folders(history.root());
        String text = Stream.concat(Stream.of(history.folder()), folders.stream())
                .distinct()
                .map(folder -> folder.getFileName() + "\n")
                .collect(Collectors.joining());
        Path file = history.root().resolve(NAME);
        if (folders.size() > History.all(history.root(), history.cluster()).size()
                && !text.equals(ArchiveFiles.readText(file))) {
            ArchiveFiles.writeText(file, text);
        }
    }

    /** Chooses among the archives of several clusters; empty if the file is missing or outdated. */
    static Optional<ArchiveFolder> choose(Path root, List<ArchiveFolder> clusters) throws IOException {
        List<Path> known = ArchiveFiles.readText(root.resolve(NAME))
                .lines()
                .filter(line -> line.matches("[0-9a-f]{16}"))
                .map(root::resolve)
                .toList();
        return clusters.stream().allMatch(archive -> known.contains(archive.path()))
                ? clusters.stream()
                        .filter(archive -> archive.path().equals(known.get(0)))
                        .findAny()
                : Optional.empty();
    }
}
