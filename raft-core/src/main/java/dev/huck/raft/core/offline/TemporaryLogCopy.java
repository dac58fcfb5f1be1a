package dev.huck.raft.core.offline;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.runtime.process.ProductionEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A temporary copy of a directory's log. Log stores may write to what they open, and inspecting a directory must not
 * change it.
 */
final class TemporaryLogCopy implements AutoCloseable {
    private final Path original;
    private final TemporaryFolder copy;
    private final String backend;
    private final long bytes;
    private final String repaired;
    private final @Nullable LogStore store;
    private final @Nullable CorruptLogException damage;

    private TemporaryLogCopy(Path original, TemporaryFolder copy, LogStoreProvider provider) throws IOException {
        this.original = original;
        this.copy = copy;
        this.backend = provider.name();
        this.bytes = copy.copy(original);
        this.repaired = provider.findDamage(copy.folder()).orElse("");
        LogStore opened = null;
        CorruptLogException found = null;
        try {
            opened = provider.open(copy.folder(), Durability.LOW);
        } catch (CorruptLogException e) {
            found = e;
        }
        this.store = opened;
        this.damage = found;
    }

    /**
     * Copies the log and opens the copy.
     *
     * @param log its folder
     * @return null if there is no log
     * @throws IOException if it can't be copied or opened for another reason than damage
     */
    static @Nullable TemporaryLogCopy of(Path log) throws IOException {
        LogStoreProvider provider = ProductionEnvironment.logStoreIn(log);
        if (provider == null) {
            return null;
        }
        TemporaryFolder scratch = new TemporaryFolder();
        TemporaryLogCopy opened = null;
        try {
            opened = new TemporaryLogCopy(log, scratch, provider);
            return opened;
        } finally {
            if (opened == null) {
                scratch.close();
            }
        }
    }

    /** Returns the log store's name. */
    String backend() {
        return backend;
    }

    /** Returns the log; null if {@link #damage} prevents opening it. */
    @Nullable
    LogStore store() {
        return store;
    }

    /** Describes damage that opening the copy has repaired; empty if there was none. */
    String repaired() {
        return withOriginalPath(repaired);
    }

    /** Returns why the log can't be opened; empty if it can be opened. */
    String damage() {
        return damage == null ? "" : withOriginalPath(damage.getMessage());
    }

    /** Returns the index of the damaged entry that prevents opening the log; 0 if unknown. */
    long damagedIndex() {
        return damage == null ? 0 : damage.index();
    }

    /** Returns the disk space that the original log takes, in bytes. */
    long bytes() {
        return bytes;
    }

    /** Replaces the copy's path in a log store's message by the original's. */
    String withOriginalPath(@Nullable String message) {
        return String.valueOf(message).replace(copy.folder().toString(), original.toString());
    }

    @Override
    public void close() throws IOException {
        try {
            if (store != null) {
                store.close();
            }
        } finally {
            copy.close();
        }
    }
}
