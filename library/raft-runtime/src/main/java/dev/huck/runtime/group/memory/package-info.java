/**
 * Divides the heap and the {@code maxmemory} of a node among its replicas.
 *
 * <p><b>Each node writes to each of its groups how much memory it allows</b> ({@code MemoryAgent}), and a group keeps
 * within the least of these grants, so all replicas decide alike and no peer message is needed. The heap is reserved
 * ({@code HeapShares}), because a short command can take it at once. Free {@code maxmemory} is offered to all shards
 * together ({@code MaxMemoryShares}), because a pipeline can't wait for a reservation. A leader revokes the grants of
 * nodes that are down. Dividing the memory by the number of shards would refuse one large value or queue. Under LRU,
 * shards report the age of their next key to evict, and those with much older keys evict first.
 */
package dev.huck.runtime.group.memory;
