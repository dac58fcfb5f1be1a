/**
 * The messages that this node pushes to its clients: pub/sub messages, MONITOR lines and invalidations of caches.
 *
 * <p><b>Subscriber counts are replicated</b> ({@code SubscriberCountTable}), because a script can store the reply to
 * {@code PUBLISH}. Each node compares its counts with the table and writes the differences by compare-and-set
 * ({@code SubscriberCountReporter}), which repairs lost writes and restarts alike. The leader clears the counts of an
 * unresponsive member. Increments could not be retried, and leases would write to an idle cluster's log.
 *
 * <p><b>Each node tracks the keys that its own clients cache</b> ({@code KeyTracker}), and runs their commands itself:
 * it forwards no read, and answers a forwarded write when it applies the write. Replies and changes thus form one
 * sequence, and nothing is replicated. An invalidation that overtakes a buffered reply is repeated after that reply. A
 * node that can't confirm that its state is recent keeps invalidating all keys ({@code StaleCacheWatchdog}). A table at
 * the leader would be lost in a failover. An invalidation is not delayed behind a buffered reply, which may wait
 * forever.
 */
package dev.huck.runtime.pubsub;
