package dev.huck.runtime.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Keeps backups off the disk that lies beneath a mount point while the intended disk is not mounted. A disk is intended if the system's
 * table lists it, or if this node has written backups to it before.
 *
 * @param table lists the disks that should be mounted
 * @param mounts lists the disks that are mounted, in the same format; missing on systems other than Linux
 * @param directory the node's directory, which has the record of the earlier mount points
 */
record BackupMounts(Path table, Path mounts, Path directory) {
    private static final String RECORD = "node.mounts";

    static BackupMounts ofSystem(Path directory) {
        return new BackupMounts(Path.of("/etc/fstab"), Path.of("/proc/self/mounts"), directory);
    }

    /**
     * Checks the disks above a backup folder, which need not exist yet, and records them.
     *
     * @throws IOException if one of them is not mounted
     */
    void requireMounted(Path folder) throws IOException {
        if (!Files.isReadable(mounts)) {
            return;
        }
        Path real = realPath(folder);
        Path record = directory.resolve(RECORD);
        Set<String> mounted = above(real, mountPoints(mounts));
        Set<String> recorded =
                above(real, BackupPath.of(record).readText().lines().toList());
        require(above(real, mountPoints(table)), mounted, "remove it from " + table);
        require(recorded, mounted, "delete " + record);
        if (!recorded.equals(mounted)) {
            BackupPath.of(record).writeText(String.join("\n", mounted));
        }
    }

    private static void require(Set<String> intended, Set<String> mounted, String remedy) throws IOException {
        for (String point : intended) {
            if (!mounted.contains(point)) {
                throw new IOException("no disk is mounted at " + point + ": mount it, or " + remedy
                        + " if the backups belong on the disk beneath");
            }
        }
    }

    /** Selects the mount points above a folder. One that is also above the node's directory gives the backups no disk of their own. */
    private Set<String> above(Path folder, List<String> points) throws IOException {
        Path own = realPath(directory);
        return points.stream()
                .filter(point -> point.startsWith("/") && isWithin(folder, point) && !isWithin(own, point))
                .map(point -> Path.of(point).toString())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Compares texts, because another disk's mount point may be no valid path in this process's charset. */
    private static boolean isWithin(Path path, String point) {
        return (path + "/").startsWith(point.endsWith("/") ? point : point + "/");
    }

    private static List<String> mountPoints(Path list) throws IOException {
        return (Files.isReadable(list) ? BackupPath.of(list).readText() : "")
                .lines()
                .map(line -> line.strip().split("\\s+", -1))
                .filter(fields -> fields.length > 1 && !fields[0].startsWith("#"))
                .map(fields -> fields[1].replace("\\040", " "))
                .toList();
    }

    /** Follows the links in the part of a path that exists. */
    private static Path realPath(Path path) throws IOException {
        Path absolute = path.toAbsolutePath().normalize();
        Path parent = absolute.getParent();
        return parent == null || Files.exists(absolute)
                ? absolute.toRealPath()
                : realPath(parent).resolve(parent.relativize(absolute));
    }
}
