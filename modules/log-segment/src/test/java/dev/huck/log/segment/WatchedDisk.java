package dev.huck.log.segment;

import dev.huck.raft.testkit.log.DiskSteps;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/** Performs real disk operations and reports each step to the contract's crash and failure tests. */
record WatchedDisk(DiskSteps steps) implements Disk {
    /** One operation on the real file system. */
    private interface Step {
        void take() throws IOException;
    }

    private void change(Step step) throws IOException {
        steps.beforeChange();
        step.take();
        steps.afterChange();
    }

    private void sync(Path path, Step step) throws IOException {
        steps.beforeSync(path);
        step.take();
        steps.afterSync(path);
    }

    @Override
    public void write(Path path, RandomAccessFile file, byte[] bytes, int length, boolean synced) throws IOException {
        change(() -> Disk.REAL.write(path, file, bytes, length, synced));
        if (synced) {
            sync(path, () -> {});
        }
    }

    @Override
    public void sync(Path path, RandomAccessFile file) throws IOException {
        sync(path, () -> Disk.REAL.sync(path, file));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        sync(directory, () -> Disk.REAL.syncDirectory(directory));
    }

    @Override
    public void create(Path file) throws IOException {
        change(() -> Disk.REAL.create(file));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        change(() -> Disk.REAL.rename(from, to));
    }

    @Override
    public void truncate(Path path, RandomAccessFile file, long length) throws IOException {
        change(() -> Disk.REAL.truncate(path, file, length));
    }

    @Override
    public void delete(Path file) throws IOException {
        change(() -> Disk.REAL.delete(file));
    }
}
