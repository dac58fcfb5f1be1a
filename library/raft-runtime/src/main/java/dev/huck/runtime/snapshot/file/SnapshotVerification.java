package dev.huck.runtime.snapshot.file;

import dev.huck.runtime.env.Disk;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading a snapshot file from beginning to end without changing it.
 *
 * @param name of the file, with its folder
 * @param info what it covers; null if the file is damaged
 * @param damage what is wrong; empty if it is intact
 */
public record SnapshotVerification(String name, @Nullable SnapshotInfo info, String damage) {

    /**
     * Verifies every snapshot file that a starting node would find, and changes none of them.
     *
     * @return the newest first
     * @throws IOException if reading failed, or a file is of a newer version of Huck
     */
    public static List<SnapshotVerification> all(Disk disk) throws IOException {
        List<String> listed = disk.list(SnapshotStore.FOLDER);
        List<SnapshotVerification> checks = new ArrayList<>();
        for (String file : listed) {
            // The node may have crashed while it had renamed this snapshot temporarily during a start.
            String name = file.startsWith(SnapshotStore.REWRITE_PREFIX)
                    ? SnapshotStore.FOLDER + "/" + file.substring(SnapshotStore.REWRITE_PREFIX.length())
                    : file;
            if (SnapshotStore.NAME.matcher(name).matches() && (name.equals(file) || !listed.contains(name))) {
                checks.add(0, check(disk, file, name));
            }
        }
        return checks;
    }

    private static SnapshotVerification check(Disk disk, String file, String name) throws IOException {
        try (Disk.File open = disk.open(file)) {
            SnapshotInputStream in = new SnapshotInputStream(open, file);
            SnapshotHeader header = in.header();
            if (!SnapshotStore.name(header.position()).equals(name)) {
                throw new CorruptSnapshotException(file, "it covers " + header.position());
            }
            in.verifyRest();
            return new SnapshotVerification(file, SnapshotStore.info(header, open.length(), file), "");
        } catch (CorruptSnapshotException e) {
            return new SnapshotVerification(file, null, String.valueOf(e.getMessage()));
        }
    }
}
