/**
 * The state of the tree: its nodes, change history, transactions and snapshot format. The tree's commands are built on
 * this package.
 *
 * <p>Expired nodes are hidden first, and are removed by the next write or tick, 10,000 at a time. A loaded history
 * shares its values with the tree and between changes, as the running history does. Otherwise a node could not restart
 * in its heap.
 *
 * <p>{@code EvictedChangeIndex} has 10,000 entries, and errs only towards {@code GONE}. It is not a hashed filter,
 * because one large directory would fill such a filter for all paths. Only reads use the index, so nodes may differ in
 * it, and replicas do not compare it.
 */
package dev.huck.coordination.tree.state;
