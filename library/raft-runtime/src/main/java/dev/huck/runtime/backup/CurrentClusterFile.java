package dev.huck.runtime.backup;

import java.io.IOException;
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

    private CurrentClusterFile() {}

    /** Records that a cluster is at work, unless no other cluster has a subfolder. */
    static void write(History history) throws IOException {
        List<BackupPath> folders = History.folders(history.root());
        String text = Stream.concat(Stream.of(history.folder()), folders.stream())
                .distinct()
                .map(folder -> folder.name() + "\n")
                .collect(Collectors.joining());
        BackupPath file = history.root().resolve(NAME);
        if (folders.size() > History.all(history.root(), history.cluster()).size() && !text.equals(file.readText())) {
            file.writeText(text);
        }
    }

    /** Chooses among the archives of several clusters; empty if the file is missing or outdated. */
    static Optional<ArchiveFolder> choose(BackupPath root, List<ArchiveFolder> clusters) throws IOException {
        List<BackupPath> known = root.resolve(NAME)
                .readText()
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
