package dev.huck.log.segment;

import dev.huck.raft.testkit.log.DiskSteps;
import java.io.IOException;
import java.nio.file.Path;

/** Performs real disk operations and reports each step to the contract's crash and failure tests. */
record InstrumentedSegmentDisk(DiskSteps steps) implements SegmentDiskOperations {
    /** One operation on the real file system. */
    private interface DiskOperation {
        void run() throws IOException;
    }

    private void change(DiskOperation step) throws IOException {
        steps.beforeChange();
        step.run();
        steps.afterChange();
    }

    private void sync(Path path, DiskOperation step) throws IOException {
        steps.beforeSync(path);
        step.run();
        steps.afterSync(path);
    }

    @Override
    public void write(SegmentFile file, long offset, byte[] bytes, int length) throws IOException {
        change(() -> SegmentDiskOperations.REAL.write(file, offset, bytes, length));
        if (file.syncsEachWrite()) {
            sync(file.path(), () -> {});
        }
    }

    @Override
    public void sync(SegmentFile file) throws IOException {
        sync(file.path(), () -> SegmentDiskOperations.REAL.sync(file));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        sync(directory, () -> SegmentDiskOperations.REAL.syncDirectory(directory));
    }

    @Override
    public void create(Path file) throws IOException {
        change(() -> SegmentDiskOperations.REAL.create(file));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        change(() -> SegmentDiskOperations.REAL.rename(from, to));
    }

    @Override
    public void truncate(SegmentFile file, long length) throws IOException {
        change(() -> SegmentDiskOperations.REAL.truncate(file, length));
    }

    @Override
    public void delete(Path file) throws IOException {
        change(() -> SegmentDiskOperations.REAL.delete(file));
    }
}
