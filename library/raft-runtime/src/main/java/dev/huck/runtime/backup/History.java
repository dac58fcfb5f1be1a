package dev.huck.runtime.backup;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One history of a cluster, which has a folder of its own with the archives of all groups. A cluster begins another history when it
 * has lost entries that are archived. The folder's name is the cluster's id plus the history's number, so all nodes choose the same
 * name, no file is moved, and an earlier release asks which folder is meant instead of restoring the abandoned one.
 *
 * @param root the folder that {@code --backup-dir} names
 * @param number 0 for the first history
 */
record History(BackupPath root, long cluster, long number) {
    /** Cluster ids are random, so no other cluster's folder is this near. */
    private static final long MAX_NUMBER = 1 << 20;

    private static final Pattern FOLDER = Pattern.compile("[0-9a-f]{16}");

    /** The file that says why a history was begun. */
    private static final String REASON = "REASON";

    /** Returns a cluster's current history, whether or not its folder exists. */
    static History current(BackupPath root, long cluster) throws IOException {
        List<History> all = all(root, cluster);
        return all.isEmpty() ? new History(root, cluster, 0) : all.get(all.size() - 1);
    }

    /** Lists the histories of a cluster that have a folder, the oldest first. */
    static List<History> all(BackupPath root, long cluster) throws IOException {
        return folders(root).stream()
                .map(folder -> Long.parseUnsignedLong(folder.name(), 16) - cluster)
                .filter(number -> number >= 0 && number < MAX_NUMBER)
                .sorted()
                .map(number -> new History(root, cluster, number))
                .toList();
    }

    /** Lists the folders of all histories of all clusters. */
    static List<BackupPath> folders(BackupPath root) throws IOException {
        return !root.isInStore() && root.notExists()
                ? List.of()
                : root.list().stream()
                        .filter(child -> FOLDER.matcher(child.name()).matches() && child.isDirectory())
                        .toList();
    }

    /** Returns the default group's folder. */
    BackupPath folder() {
        return ArchiveFolder.of(root, cluster + number);
    }

    /** Creates the folder of the following history, unless another node has done so. */
    History beginNext(String reason) throws IOException {
        History next = new History(root, cluster, number + 1);
        next.folder().createFolders();
        next.folder().resolve(REASON).writeText(reason + "\n");
        return next;
    }

    /** Lists the earlier histories that still have a folder. */
    List<History> abandoned() throws IOException {
        return all(root, cluster).stream().filter(each -> each.number < number).toList();
    }

    /** Says how the history in a default group's folder relates to those beside it; empty if it is its cluster's only one. */
    static Optional<String> describe(ArchiveFolder home) {
        BackupPath folder = home.path().absolute();
        try {
            History current = current(folder.parent(), home.cluster());
            List<BackupPath> abandoned =
                    current.abandoned().stream().map(History::folder).toList();
            String reason = current.folder().resolve(REASON).readText().strip();
            String why = "the cluster was rolled back" + (reason.isEmpty() ? "" : " (" + reason + ")");
            if (abandoned.contains(folder)) {
                return Optional.of(
                        folder + " has an abandoned history: " + why + ", and continues in " + current.folder());
            }
            return abandoned.isEmpty() || !current.folder().equals(folder)
                    ? Optional.empty()
                    : Optional.of(folder + " has the current history: " + why + ". For earlier data, name one of "
                            + abandoned);
        } catch (IOException parentIsNotReadable) {
            return Optional.empty();
        }
    }
}
