package dev.huck.runtime.env;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.DiscoveryProvider;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.VersionLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node's sources of nondeterminism: in production, threads, clocks, files and sockets; in the simulator, one thread
 * and virtual time.
 */
public interface NodeEnvironment extends AutoCloseable {

    /** @return monotonic time in nanoseconds, with an arbitrary origin */
    long nanoTime();

    /** @return this node's wall clock in nanoseconds since the epoch; see {@link ClusterClock} for the time that counts */
    long wallNanos();

    /** Whether the program has supplied the wall clock, and so may move it on all nodes at once. */
    default boolean hasCustomClock() {
        return false;
    }

    /** Returns how long a jump of the wall clocks must last until a running node believes it. */
    default long clockJumpDelayNanos() {
        return hasCustomClock() ? 0 : 60_000_000_000L;
    }

    /** Returns a number that is equal for nodes that read the very same wall clock; 0 if no other node does. */
    default long clockId() {
        return 0;
    }

    /**
     * @return an id of the current boot of the operating system; empty if unknown
     */
    String bootId();

    /**
     * @return a random generator for ids, seeds and election timeouts; only for the thread that opens the node and the
     *     event loop's thread
     */
    RandomGenerator random();

    /** Draws the id of a cluster, store or run, which is never 0. */
    default long randomId() {
        long id = random().nextLong();
        return id == 0 ? 1 : id;
    }

    /**
     * Returns the limits that have no option. In tests, small limits make rare cases common: an append split into
     * several messages, entries that must be read from the log store, a snapshot in many chunks.
     */
    default ConsensusLimits limits() {
        return ConsensusLimits.DEFAULT;
    }

    /**
     * Reduces a configured memory limit to the memory that is available. Called for each kind of use: commands in
     * progress, proposals in the core, partially received commands, and replies being sent to a client or to a
     * follower.
     *
     * @param wanted the configured limit in bytes
     * @return the limit in bytes, at most {@code wanted}
     */
    default long memoryBudget(long wanted) {
        return wanted;
    }

    /** @return the heap; empty if it can't become full */
    default Optional<HeapMeter> heap() {
        return Optional.empty();
    }

    /** Warns once if the garbage collector's pauses come near the election timeout. One thread calls it regularly. */
    default void checkGcPauses() {}

    /**
     * Creates an event thread.
     *
     * @param name its name in thread dumps: {@code loop}, {@code log}, {@code machine}, {@code files}
     */
    EventThread newThread(String name);

    /** Whether the caller runs on one of the threads that {@link #close} waits for. */
    default boolean isOnEventThread() {
        return false;
    }

    /** @return the node's directory */
    Disk disk();

    /** Creates the folder for a state on disk, if it is missing. */
    default Path stateFolder() throws IOException {
        throw new IOException("this environment has no folder for a state on disk");
    }

    /** Returns the folder for tables on disk; null if tables neither are nor belong there. */
    default @Nullable TableStoreFolder tableStore() throws IOException {
        return null;
    }

    /**
     * @return a meter for disk space; empty if there is no disk that can become full
     */
    default Optional<DiskSpace.DiskSpaceMeter> space() {
        return Optional.empty();
    }

    /**
     * Opens the log store.
     *
     * @throws CorruptLogException if it is damaged; nothing is changed
     */
    LogStore openLog(Durability durability) throws IOException;

    /**
     * Renames a damaged log, so that {@link #openLog} creates a new one. No log store may be open. The rename is
     * durable on return. At most two damaged logs are kept: the latest log set aside with {@code again} false, and the
     * latest log set aside with {@code again} true.
     *
     * @param again whether this is a repeated failure, so that the log set aside earlier must be kept as well
     * @return the damaged log's new path, for messages
     */
    String setLogAside(boolean again) throws IOException;

    /**
     * Whether the log is lost when the process ends. Then each start creates a new node identity, because an old
     * identity without its log could vote twice.
     *
     * @return true for a log in memory
     */
    default boolean isLogVolatile() {
        return false;
    }

    /**
     * @return the providers that discover other nodes by a cluster name; may be empty
     */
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

    /** @return why the open transport or the engine would not enforce the rules of this ACL user; empty if they would */
    default Optional<String> objectionToUser(String name) {
        return Optional.empty();
    }

    /** @return the replica that this environment belongs to; null for a node, and thus for its default group */
    default @Nullable ReplicaIdentity replica() {
        return null;
    }

    /**
     * @return for a replica, that node's address according to the default group; otherwise, or if it is unknown, null
     */
    default @Nullable String addressOf(String nodeId) {
        return null;
    }

    /** @return for a replica, how long clients may still rely on leases of an earlier group of the same name */
    default Duration formerLease() {
        return Duration.ZERO;
    }

    /** @return the times from which this member's group starts, if this member founds or restores it */
    default FoundingTime foundingTime() {
        return new FoundingTime(wallNanos(), 0);
    }

    /** @return the newest versions that this member may offer to its group now */
    default VersionLimit versionLimit() {
        return VersionLimit.NONE;
    }

    /**
     * @return for a replica of the default kind, the schema that the default group has recorded, or the empty string if
     *     this node knows of none yet; otherwise null
     */
    default @Nullable String clusterSchema() {
        return null;
    }

    /** @return the number of processors, by which thread pools are sized */
    default int processors() {
        return 1;
    }

    /**
     * Lists the folders of this node's replicas of other groups.
     *
     * @return the names, in alphabetical order
     */
    default List<String> replicaFolders() throws IOException {
        return List.of();
    }

    /**
     * Opens the folder of a replica, and creates it durably if it is missing.
     *
     * @return an environment of which only the disk, the log, the state folder and the random generator are used
     */
    default NodeEnvironment openReplicaFolder(String folder) throws IOException {
        throw new IOException("this environment has no folders for groups");
    }

    /** Deletes the folder of a replica, which is not open, with all its content. */
    default void deleteReplicaFolder(String folder) throws IOException {
        throw new IOException("this environment has no folders for groups");
    }

    /**
     * Renames the folder of a replica, which is not open, so that no start opens it again.
     *
     * @return the folder's new path
     */
    default String setReplicaFolderAside(String folder) throws IOException {
        throw new IOException("this environment has no folders for groups");
    }

    /** Ends the event threads and unlocks the directory. Idempotent. */
    @Override
    default void close() {}

    /** Returns the supplier of the state machines of the replica in this folder. A simulator wraps them in its checks. */
    default Supplier<? extends Machine> machines(Supplier<? extends Machine> supplier) {
        return supplier;
    }
}
