package dev.huck.raft.testkit.log;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The contract tests for a file store with one {@link PlantedStoreBug}, or none; {@link PlantedStoreBugTest} runs some of these
 * tests.
 */
class FileLogStoreContract extends LogStoreContract {
    private @Nullable PlantedStoreBug bug;

    /** Returns the contract tests for a store with the given bug, which may be null. */
    static FileLogStoreContract of(@Nullable PlantedStoreBug bug) {
        FileLogStoreContract tests = new FileLogStoreContract();
        tests.bug = bug;
        return tests;
    }

    @Override
    protected LogStoreProvider provider() {
        return new LogStoreProvider() {
            @Override
            public String name() {
                return "file";
            }

            @Override
            public boolean isDurable() {
                return true;
            }

            @Override
            public boolean existsIn(Path directory) {
                return Files.exists(directory.resolve(FileLogStore.FILE));
            }

            @Override
            public LogStore open(Path directory, Durability durability) throws IOException {
                return new FileLogStore(directory, new NoOpDiskSteps(), bug);
            }
        };
    }

    /** Ignores all disk operations. */
    private static final class NoOpDiskSteps implements DiskSteps {
        @Override
        public void beforeChange() {}

        @Override
        public void afterChange() {}

        @Override
        public void written(Path file, long from, long to) {}

        @Override
        public void beforeSync(Path path) {}

        @Override
        public void afterSync(Path path) {}
    }

    @Override
    protected Optional<WatchedStores> watched() {
        return Optional.of((directory, durability, steps) -> new FileLogStore(directory, steps, bug));
    }

    @Override
    protected Optional<LogStoreFaults> faults() {
        return Optional.of(new FileLogStoreFaults(bug));
    }
}
