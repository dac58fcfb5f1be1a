package dev.huck.log.lmdb;

import com.kenai.jffi.PageManager;
import dev.huck.raft.api.Durability;
import dev.huck.raft.testkit.log.DiskSteps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Performs real disk operations and reports each step to the contract's crash and failure tests. LMDB's commit can't be
 * observed from Java, so its steps are reported afterwards, in the order of its system calls: the new pages are written
 * and synced; then one of the two meta pages is written, and synced at {@code HIGH}.
 */
record InstrumentedLmdbDisk(DiskSteps steps, Durability durability, long minReclaimableBytes)
        implements LmdbDiskOperations {
    private static final long META_PAGES_BYTES = 2 * PageManager.getInstance().pageSize();

    InstrumentedLmdbDisk(DiskSteps steps, Durability durability) {
        this(steps, durability, LmdbDiskOperations.REAL.minReclaimableBytes());
    }

    @Override
    public void afterOpen(Path file) throws IOException {
        steps.beforeChange();
        steps.afterChange();
    }

    @Override
    public <T> T commit(Path file, Supplier<T> work) throws IOException {
        steps.beforeChange();
        T result = work.get();
        steps.written(file, META_PAGES_BYTES, Long.MAX_VALUE);
        steps.afterSync(file);
        steps.written(file, 0, META_PAGES_BYTES);
        if (durability == Durability.HIGH) {
            steps.afterSync(file);
        }
        return result;
    }

    @Override
    public void sync(Path file, SyncAction sync) throws IOException {
        steps.beforeSync(file);
        sync.run();
        steps.afterSync(file);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        steps.beforeSync(directory);
        LmdbDiskOperations.REAL.syncDirectory(directory);
        steps.afterSync(directory);
    }
}
