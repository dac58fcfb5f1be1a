package dev.huck.raft.api.spi;

import dev.huck.raft.api.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Opens log stores of one type. Found with {@link java.util.ServiceLoader}. */
public interface LogStoreProvider {

    /**
     * The name for {@link dev.huck.raft.api.Options#backend}.
     *
     * @return the name, in lower case
     */
    String name();

    /**
     * Whether the stored data survives the end of the process.
     *
     * @return false for a store in memory, which is used only if the options name it
     */
    boolean isDurable();

    /**
     * Whether a directory contains a store of this type. An existing store takes precedence over the store named in the
     * options.
     *
     * @param directory may not exist
     * @return true if {@link #open} would find a log there
     */
    boolean existsIn(Path directory);

    /**
     * Opens the store in a directory, or creates it.
     *
     * <p><b>Threading.</b> The store may be opened by another thread than the one that writes. <b>On failure.</b>
     * Nothing on disk is damaged, and nothing is left open or locked.
     *
     * @param directory the store's own directory; created if missing
     * @param durability the level at which the engine will use the store
     * @return the open store
     * @throws CorruptLogException if synced records are damaged so that an end of the log is unknown; see
     *     {@link LogStore}
     * @throws IOException if the store can't be opened, or another process has it open; the message says which
     */
    LogStore open(Path directory, Durability durability) throws IOException;

    /**
     * Checks for damage that {@link #open} would repair silently, such as damage to an index file.
     *
     * @param directory the store's directory; it must not be open
     * @return a description of the damage; empty if there is none
     * @throws IOException if it can't be read
     */
    default Optional<String> findDamage(Path directory) throws IOException {
        return Optional.empty();
    }
}
