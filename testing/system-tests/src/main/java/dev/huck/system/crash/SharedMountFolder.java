package dev.huck.system.crash;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A folder with shared mount propagation, so that unmounting a disk takes effect in all mount namespaces. Otherwise a
 * namespace created meanwhile, as by {@code ip netns exec}, would keep the disk mounted, and the next mount would find
 * the file system that was shut down.
 */
final class SharedMountFolder implements Closeable {
    private final Path folder;

    private SharedMountFolder(Path folder) {
        this.folder = folder;
    }

    static SharedMountFolder create(Path parent) throws IOException {
        Path folder = Files.createDirectories(parent.resolve(OrphanedLoopDeviceCleaner.name(0)));
        SystemProgramRunner.run("mount", "--bind", folder.toString(), folder.toString());
        SystemProgramRunner.run("mount", "--make-shared", folder.toString());
        return new SharedMountFolder(folder);
    }

    Path folder() {
        return folder;
    }

    /** Deletes the folder, in which no disk may still be mounted. */
    @Override
    public void close() throws IOException {
        SystemProgramRunner.run("umount", folder.toString());
        Files.delete(folder);
    }
}
