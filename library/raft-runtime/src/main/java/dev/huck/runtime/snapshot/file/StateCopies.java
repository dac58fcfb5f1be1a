package dev.huck.runtime.snapshot.file;

import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files {@code snapshots/differing-index}: copies of states that differed from others. No node loads or sends them. */
final class StateCopies {
    static final String TEMPORARY = SnapshotStore.FOLDER + "/copy.tmp";

    private static final int MAX_COPIES = 3;
    private static final String PREFIX = SnapshotStore.FOLDER + "/differing-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "\\d{19}");

    private StateCopies() {}

    /** Returns the name of the oldest copy that includes an entry; null if there is none. */
    static @Nullable String find(Disk disk, long index) throws IOException {
        return list(disk).stream()
                .filter(name -> name.compareTo(name(index)) >= 0)
                .findFirst()
                .orElse(null);
    }

    /** Gives the temporary file its name, deletes the oldest copies, and returns the name. */
    static String publish(Disk disk, long index) throws IOException {
        disk.rename(TEMPORARY, name(index));
        List<String> all = list(disk);
        for (String old : all.subList(0, Math.max(0, all.size() - MAX_COPIES))) {
            disk.delete(old);
        }
        return name(index);
    }

    private static List<String> list(Disk disk) throws IOException {
        return disk.list(SnapshotStore.FOLDER).stream()
                .filter(NAME.asMatchPredicate())
                .sorted()
                .toList();
    }

    private static String name(long index) {
        return PREFIX + SnapshotStore.padded(index);
    }
}
