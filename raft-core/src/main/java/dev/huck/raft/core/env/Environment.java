package dev.huck.raft.core.env;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.DiscoveryProvider;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.cluster.Limits;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Everything around a node that could differ between two runs: in production, threads, clocks, files and sockets; in
 * the simulator, one thread and virtual time.
 */
public interface Environment extends AutoCloseable {

    /** @return monotonic time in nanoseconds, with an arbitrary origin */
    long nanoTime();

    /** @return the wall clock in nanoseconds since the epoch */
    long wallNanos();

    /** @return an id of this run of the operating system; empty if unknown */
    String bootId();

    /**
     * @return a random generator for ids, seeds and election timeouts; only for the opening thread and the loop stage
     */
    RandomGenerator random();

    /**
     * Limits that are not options. In tests, small limits make rare cases common: an append in several messages,
     * entries that must be read from the log, a snapshot in many pieces.
     *
     * @return the limits
     */
    default Limits limits() {
        return Limits.DEFAULT;
    }

    /**
     * Reduces a configured memory limit to what is available. Called for each use: commands in progress, proposals in
     * the core, partially received commands, and replies being sent to a client or to a follower.
     *
     * @param wanted the configured limit in bytes
     * @return the limit in bytes, at most {@code wanted}
     */
    default long memoryBudget(long wanted) {
        return wanted;
    }

    /** @return the heap; empty if it can't become full */
    default Optional<Heap> heap() {
        return Optional.empty();
    }

    /**
     * Creates a stage.
     *
     * @param name its name in thread dumps: {@code loop}, {@code log}, {@code machine}, {@code files}
     * @return the stage
     */
    Stage stage(String name);

    /** @return the node's directory */
    Disk disk();

    /** @return measures disk space; empty if there is no disk that can become full */
    default Optional<Space.Meter> space() {
        return Optional.empty();
    }

    /**
     * Opens the log store.
     *
     * @param durability the durability level
     * @return the store
     * @throws CorruptLogException if it is damaged; nothing is changed
     * @throws IOException when it can't be opened
     */
    LogStore openLog(Durability durability) throws IOException;

    /**
     * Renames a damaged log, so that {@link #openLog} creates a new one. No store may be open. Durable on return. Only
     * the last log of each kind is kept: first failures, and repeated ones.
     *
     * @param again whether an earlier one must be kept as well
     * @return its new place, for messages
     * @throws IOException if it failed
     */
    String setLogAside(boolean again) throws IOException;

    /**
     * Whether the log disappears with the process. Then each start is that of a new node, because an old identity
     * without its log could vote twice.
     *
     * @return true for a log in memory
     */
    default boolean forgetsLog() {
        return false;
    }

    /** @return what can find other nodes by a name; may be empty */
    default List<DiscoveryProvider> discoveryProviders() {
        return List.of();
    }

    /**
     * Binds the transport.
     *
     * @return the transport, not started
     * @throws IOException if the port can't be bound
     */
    Transport openTransport() throws IOException;

    /** Ends the stages and unlocks the directory. Idempotent. */
    @Override
    default void close() {}
}
