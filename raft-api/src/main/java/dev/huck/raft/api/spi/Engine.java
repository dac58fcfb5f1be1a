package dev.huck.raft.api.spi;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The consensus engine, which replicates a {@link Machine} across nodes. Found with {@link java.util.ServiceLoader}.
 *
 * <p>An engine opens the {@link LogStore} and the {@link Transport}, elects leaders, replicates the log and applies it
 * to the {@link Machine}. It must provide the guarantees of {@link dev.huck.raft.api.Consistency} and
 * {@link dev.huck.raft.api.Durability}.
 */
public interface Engine {

    /**
     * The name for {@link Options#engine}.
     *
     * @return the name, in lower case
     */
    String name();

    /**
     * Opens a node.
     *
     * <p><b>Durability.</b> On return the node's identity is on disk. <b>Threading.</b> Called on the application's
     * thread. Returns once the node listens and its log is open, before a leader is known. <b>On failure.</b>
     * Everything opened is closed again, and nothing on disk is damaged.
     *
     * @param options the options
     * @param machine creates an empty state machine
     * @return the running node
     * @throws dev.huck.raft.api.HuckException if the node can't start; the message says what to change
     */
    Node open(Options options, Supplier<? extends Machine> machine);

    /**
     * Looks for reasons why {@link #open} would refuse the options or their directory. Changes nothing, takes no lock and
     * reads no log, so it may be called while the node runs.
     *
     * @param options the options
     * @throws HuckException.StartFailed with the message of {@link #open}; by default never
     */
    default void check(Options options) {}

    /**
     * Whether a directory contains a node of this engine. Decides which engine is used if the options name none.
     *
     * @param directory may not exist
     * @return true if {@link #open} would find a node there
     */
    default boolean existsIn(Path directory) {
        return false;
    }

    /**
     * Whether all other jars that this engine needs are on the path. If the options name no engine, an incomplete
     * engine is chosen only if every engine is incomplete.
     *
     * @return true by default
     */
    default boolean isComplete() {
        return true;
    }

    /**
     * Opens the directory of a stopped node.
     *
     * @param directory the node's directory
     * @return the open directory; the node can't be started until it is closed
     * @throws HuckException.StartFailed if the path is not a node's directory, can't be read, or is in use by a running
     *     node; or if this engine does not support offline access
     */
    default NodeDirectory directory(Path directory) {
        throw new HuckException.StartFailed(
                "ERR the engine '" + name() + "' can't open the directory of a stopped node", null);
    }
}
