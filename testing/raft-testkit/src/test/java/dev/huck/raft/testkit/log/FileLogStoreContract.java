package dev.huck.raft.testkit.log;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The contract of a store that has a mistake of {@link StoreBug}, or none; {@link StoreBugTest} runs parts of it. */
class FileLogStoreContract extends LogStoreContract {
    private @Nullable StoreBug bug;

    /** The tests of a store with a mistake in it; null for none. */
    static FileLogStoreContract of(@Nullable StoreBug bug) {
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
                return new FileLogStore(directory, new Unwatched(), bug);
            }
        };
    }

    /** Nobody looks. */
    private static final class Unwatched implements DiskSteps {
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
