package dev.huck.log.chronicle;

import dev.huck.raft.testkit.log.DiskSteps;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Performs real disk operations and reports each step to the contract's crash and failure tests. */
record InstrumentedChronicleDisk(DiskSteps steps) implements ChronicleDiskOperations {
    @Override
    public void afterWrite() throws IOException {
        steps.beforeChange();
        steps.afterChange();
    }

    @Override
    public void force(Path path, FileChannel file, boolean metadata) throws IOException {
        steps.beforeSync(path);
        ChronicleDiskOperations.REAL.force(path, file, metadata);
        steps.afterSync(path);
    }

    @Override
    public void forceUninterruptibly(Path path, RandomAccessFile file) throws IOException {
        steps.beforeSync(path);
        ChronicleDiskOperations.REAL.forceUninterruptibly(path, file);
        steps.afterSync(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        steps.beforeSync(directory);
        ChronicleDiskOperations.REAL.syncDirectory(directory);
        steps.afterSync(directory);
    }

    @Override
    public void delete(Path file) throws IOException {
        steps.beforeChange();
        ChronicleDiskOperations.REAL.delete(file);
        steps.afterChange();
    }
}
