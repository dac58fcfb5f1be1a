package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.testkit.log.LogStoreContract;
import dev.huck.raft.testkit.log.LogStoreFaults;
import dev.huck.raft.testkit.log.WatchedStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the log store contract against the LMDB store. */
@Tag("long")
class LmdbLogStoreContractTest extends LogStoreContract {
    @TempDir
    private static Path temporaryOfKilledProcesses;

    @AfterEach
    void assertTemporaryFolderIsEmpty() throws IOException {
        try (Stream<Path> left = Files.list(temporaryOfKilledProcesses)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Override
    protected LogStoreProvider provider() {
        return new LmdbLogStoreProvider();
    }

    @Override
    protected List<String> jvmOptions() {
        return List.of("--enable-native-access=org.jnrproject.jffi", "-Djava.io.tmpdir=" + temporaryOfKilledProcesses);
    }

    @Override
    protected Optional<LogStoreFaults> faults() {
        return Optional.of(new LmdbFaultInjector());
    }

    @Override
    protected Optional<WatchedStores> watched() {
        return Optional.of((directory, durability, steps) -> LmdbLogStore.open(
                directory, new InstrumentedLmdbDisk(steps, durability), durability, LmdbEnvironment.MAP_SIZE));
    }
}
