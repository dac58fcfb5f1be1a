package dev.huck.runtime.backup;

import dev.huck.runtime.entry.LogEntryCodec;
import java.io.IOException;
import java.util.List;

/** The empty file {@code NEWCOMER}, which marks the subfolder of a cluster that began empty, because the first entries that show this expire. */
final class NewcomerFile {
    private static final String NAME = "NEWCOMER";
    private static final int MAX_ENTRIES_WITHOUT_TIME = 100;

    private NewcomerFile() {}

    /**
     * Whether a cluster began empty in a folder that had another cluster's backups, as after the loss of all disks. Unlike a restored or
     * forced cluster, it does not continue that data, so it must not become the current one.
     */
    static boolean isNewcomer(History history) throws IOException {
        List<BackupPath> own = History.all(history.root(), history.cluster()).stream()
                .map(History::folder)
                .toList();
        List<BackupPath> others = History.folders(history.root()).stream()
                .filter(folder -> !own.contains(folder))
                .toList();
        if (others.isEmpty()) {
            return false;
        }
        if (own.stream().anyMatch(folder -> folder.resolve(NAME).exists())) {
            return true;
        }
        long birth = timeOfFirstEntry(ArchiveFolder.listUpTo(history.folder(), MAX_ENTRIES_WITHOUT_TIME));
        for (BackupPath other : birth == 0 ? List.<BackupPath>of() : others) {
            for (ArchiveFolder.Backup backup : ArchiveFolder.listBackups(other).backups()) {
                if (backup.readHeaderIfIntact()
                        .filter(info -> info.stamp() < birth)
                        .isPresent()) {
                    history.folder().resolve(NAME).writeText("");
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
}
