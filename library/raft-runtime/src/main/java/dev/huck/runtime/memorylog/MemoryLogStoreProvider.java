package dev.huck.runtime.memorylog;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.nio.file.Path;

/** Provides in-memory log stores; every call of {@code open} returns a new, empty log. */
public final class MemoryLogStoreProvider implements LogStoreProvider {

    /** Public constructor for {@code ServiceLoader}. */
    public MemoryLogStoreProvider() {}

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    @Override
    public boolean existsIn(Path directory) {
        return false;
    }

    @Override
    public LogStore open(Path directory, Durability durability) {
        return new MemoryLogStore();
    }

    /** Whether a node with these options keeps its log on disk, which it does with every other log store. */
    public static boolean keepsLogOnDisk(Options options) {
        return !options.backend().orElse("").equals("memory");
    }
}
