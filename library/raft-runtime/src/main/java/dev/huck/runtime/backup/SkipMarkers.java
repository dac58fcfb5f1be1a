package dev.huck.runtime.backup;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The empty objects {@code skip-INDEX} in a store. A node writes one before a segment that does not follow its last one, so only there can a
 * gap end. Looking for gaps then needs no download of the whole log.
 */
final class SkipMarkers {
    private static final String PREFIX = "skip-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "(0\\d{18})");

    private SkipMarkers() {}

    /** Records that a segment begins at an index whose predecessor its writer has not archived. */
    static void write(BackupPath folder, long index) throws IOException {
        if (folder.isInStore()) {
            fileOf(folder, index).write(new byte[0]);
        }
    }

    private static BackupPath fileOf(BackupPath folder, long index) {
        return folder.resolve(String.format(Locale.ROOT, "%s%019d", PREFIX, index));
    }

    private static List<Long> list(BackupPath folder) throws IOException {
        return folder.withPrefix(PREFIX).stream()
                .map(file -> NAME.matcher(file.name()))
                .filter(Matcher::matches)
                .map(name -> Long.parseLong(name.group(1)))
                .toList();
    }

    /** Returns the last index after a backup that the archive lacks; 0 if it has no gap there. */
    static long endOfLastGap(ArchiveFolder archive, long backupIndex) throws IOException {
        long missing = 0;
        for (long index : list(archive.path())) {
            if (index - 1 > backupIndex && ArchiveRun.readOne(archive, index - 1) == null) {
                missing = index - 1;
            }
        }
        return missing;
    }

    static void deleteUpTo(BackupPath folder, long lastIndex) throws IOException {
        for (long index : list(folder)) {
            if (index <= lastIndex) {
                fileOf(folder, index).deleteIfExists();
            }
        }
    }
}
