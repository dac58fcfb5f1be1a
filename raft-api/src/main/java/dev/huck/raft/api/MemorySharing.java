package dev.huck.raft.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets the replicas on one node, of shards and of other groups, divide the node's memory; see {@link Sharding#memorySharing}.
 * It is for a state machine that counts the size of its data, and refuses writes or evicts keys at a limit.
 *
 * <p>Replicas of a group must decide alike, although their nodes hold different other groups. So each node regularly reads
 * the {@link Usage} of its replicas, and writes a {@link Grant} to the log of each of their groups. The state machine keeps
 * the last grant of each node as replicated state, also in its snapshots, and stays within all of them.
 */
public interface MemorySharing {
    /** The {@link Usage#oldestAccessMillis} of a replica that does not evict by age. */
    long NO_ACCESS_TIME = -1;

    /**
     * What one node allows a group. All sizes are upper bounds on the group's data in bytes, and 0 is no bound.
     *
     * @param heapLimit the part of the heap that the node's other groups do not use
     * @param reserved the part of that limit that the node has promised to no other group
     * @param isHeapFull whether the node has measured that its heap is too full for any more data
     * @param maxMemory a shard's part of the memory that the operator allows a node
     * @param evictionSettings the {@link Usage#evictionSettings} for which {@code maxMemory} was computed
     */
    record Grant(long heapLimit, long reserved, boolean isHeapFull, long maxMemory, String evictionSettings) {
        /** The grant that limits nothing. */
        public static final Grant NONE = new Grant(0, 0, false, 0, "");
    }

    /**
     * The memory of one replica.
     *
     * @param bytes the size of the data
     * @param heapBudget the bytes that the data of all groups may take on this node; 0 if unknown
     * @param shortages a count that rises whenever a write has needed more than is {@linkplain Grant#reserved reserved}
     * @param awaitedBytes the growth for which a blocked write waits; 0 for none
     * @param maxMemory the limit in force, after all grants; 0 for none
     * @param evictionSettings a word that changes whenever the operator changes the limit of memory or its policy
     * @param canEvict whether the data would shrink if the limit were lower
     * @param oldestAccessMillis about when the next key to evict was last used, by the wall clock; {@link #NO_ACCESS_TIME} unless
     *     the least recently used keys are evicted
     * @param grants the grants that this replica has applied, by the id of their node
     */
    record Usage(
            long bytes,
            long heapBudget,
            long shortages,
            long awaitedBytes,
            long maxMemory,
            String evictionSettings,
            boolean canEvict,
            long oldestAccessMillis,
            Map<String, Grant> grants) {}

    /**
     * The first {@linkplain Machine#versions command version} that has the write of {@link #grant}. May be called on any thread.
     *
     * @return the version; the node writes no grant while an earlier one is in use
     */
    int firstGrantVersion();

    /**
     * Whether any node limits this instance. May be called on any thread.
     *
     * @return false if {@link Usage#grants} is empty
     */
    boolean hasGrants();

    /**
     * Measures this instance. Called often on the state machine's thread, so return stored values.
     *
     * @return the present usage
     */
    Usage memoryUsage();

    /**
     * Returns the write that replaces a node's grant. May be called on any thread.
     *
     * @param node the node's id
     * @param grant null to revoke the grant
     * @return a write of this state machine, which may be repeated
     */
    Command grant(String node, @Nullable Grant grant);
}
