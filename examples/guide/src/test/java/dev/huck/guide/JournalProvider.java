package dev.huck.guide;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Registered in META-INF/services/dev.huck.raft.api.spi.LogStoreProvider. */
public final class JournalProvider implements LogStoreProvider {
    @Override
    public String name() {
        return "journal";
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public boolean existsIn(Path directory) {
        return Files.exists(directory.resolve(JournalStore.FILE));
    }

    @Override
    public LogStore open(Path directory, Durability durability) throws IOException {
        return new JournalStore(directory);
    }
}
