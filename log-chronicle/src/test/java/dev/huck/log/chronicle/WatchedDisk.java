package dev.huck.log.chronicle;

import dev.huck.raft.testkit.log.DiskSteps;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Performs real disk operations and reports each step to the contract's crash and failure tests. */
record WatchedDisk(DiskSteps steps) implements Disk {
    @Override
    public void wrote() throws IOException {
        steps.beforeChange();
        steps.afterChange();
    }

    @Override
    public void force(Path path, FileChannel file, boolean metadata) throws IOException {
        steps.beforeSync(path);
        Disk.REAL.force(path, file, metadata);
        steps.afterSync(path);
    }

    @Override
    public void forceAgain(Path path, RandomAccessFile file) throws IOException {
        steps.beforeSync(path);
        Disk.REAL.forceAgain(path, file);
        steps.afterSync(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        steps.beforeSync(directory);
        Disk.REAL.syncDirectory(directory);
        steps.afterSync(directory);
    }

    @Override
    public void delete(Path file) throws IOException {
        steps.beforeChange();
        Disk.REAL.delete(file);
        steps.afterChange();
    }
}
