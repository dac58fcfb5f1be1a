package dev.huck.system.crash;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A folder in which disks are mounted, so that one that is unmounted is gone everywhere. A process that began a mount namespace
 * of its own meanwhile, as {@code ip netns exec} does, would hold on to it otherwise, and the next mount would find the file
 * system whose power was cut.
 */
final class Mounts implements Closeable {
    private final Path folder;

    private Mounts(Path folder) {
        this.folder = folder;
    }

    static Mounts make(Path parent) throws IOException {
        Path folder = Files.createDirectories(parent.resolve(LeftDisks.name(0)));
        Shell.run("mount", "--bind", folder.toString(), folder.toString());
        Shell.run("mount", "--make-shared", folder.toString());
        return new Mounts(folder);
    }

    Path folder() {
        return folder;
    }

    /** Deletes it; nothing may be mounted there. */
    @Override
    public void close() throws IOException {
        Shell.run("umount", folder.toString());
        Files.delete(folder);
    }
}
