package dev.huck.runtime.backup;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The file {@code node.source}, which says from which path and to which point a node's directory was restored. With it, the same
 * options restart the node, and any other restore is refused instead of being ignored.
 */
public record RestoreRecord(Disk disk, Options options) {
    private static final String NAME = "node.source";
    private static final String NO_POINT = "its end";

    /** The relative path counts too, so that the node and its backups can be moved together. */
    private List<String> requested() {
        BackupPath path = BackupPath.of(options.restore().orElseThrow());
        return List.of(
                path.isInStore() ? path.toString() : path.local().normalize().toString(),
                path.absolute().toString(),
                options.restoreBefore().map(Object::toString).orElse(NO_POINT));
    }

    /** Records the restore that the options ask for. Call this before the directory counts as a node's. */
    public void write() throws IOException {
        writeText(disk, NAME, String.join("\0", requested()));
    }

    boolean exists() throws IOException {
        return !recorded().isEmpty();
    }

    private List<String> recorded() throws IOException {
        List<String> fields = List.of(readText(disk, NAME).split("\0", -1));
        return fields.size() == 3 ? fields : List.of();
    }

    /**
     * Checks the options' restore against a directory that has data. Changes nothing.
     *
     * @throws HuckException.StartFailed unless this restore has created the directory
     */
    public void requireSame() throws IOException {
        List<String> recorded = recorded();
        List<String> requested = requested();
        if (recorded.isEmpty()) {
            throw alreadyHasData("");
        }
        boolean isSamePath =
                recorded.get(0).equals(requested.get(0)) || recorded.get(1).equals(requested.get(1));
        if (!isSamePath || !recorded.get(2).equals(requested.get(2))) {
            throw alreadyHasData(" from a restore of " + recorded.get(1) + " up to " + recorded.get(2));
        }
    }

    HuckException alreadyHasData(String origin) {
        return new BackupSource(BackupPath.of(options.restore().orElseThrow()))
                .refused("the directory " + options.directory() + " already has data" + origin
                        + ": omit --restore to continue with it, or choose an empty directory");
    }

    /** Returns the content of a small file in a node's directory; empty if there is no such file. */
    static String readText(Disk disk, String name) throws IOException {
        if (!disk.list("").contains(name)) {
            return "";
        }
        try (Disk.File file = disk.open(name)) {
            byte[] bytes = new byte[Math.toIntExact(file.length())];
            return new String(bytes, 0, Math.max(0, file.read(0, bytes, 0, bytes.length)), StandardCharsets.UTF_8);
        }
    }

    static void writeText(Disk disk, String name, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try (Disk.File file = disk.open(name)) {
            file.truncate(0);
            file.write(0, bytes, 0, bytes.length);
            file.force();
        }
        disk.forceFolder("");
    }
}
