/**
 * The databases and their parts: values, collections, expiry, settings and the snapshot format. Commands access the
 * data through {@code Database}.
 *
 * <p>Keys of all types share one tree, because every command would otherwise have to search several. Small hashes, sets
 * and sorted sets are packed into their key's value, up to the limits of Redis. A small hash keeps its written order,
 * and is searched linearly.
 *
 * <p>The deadlines of a hash's fields are always in the shared tree, because deadlines next to packed values would need
 * all of that code twice. The key's value holds the first deadline, for a second {@code ExpiryIndex}. It also holds the
 * time at which no field is left, so that {@code EXISTS} needs no further lookup.
 *
 * <p>Each tick removes at most 500 expired keys and 500 hash fields from a database. Deadlines are times of day. They
 * are converted with the lead of replicated time wherever they meet it, so they follow corrected clocks as in Redis.
 * {@code KeyspaceNotifier} holds the old values of at most 4,096 keys.
 *
 * <p>While a {@code Savepoint} is set, each tree records its old values in an {@code UndoLog}, and a deleted collection
 * is dropped only at the end. If the trees were captured instead, each transaction would copy every node that it
 * changes.
 */
package dev.huck.example.clone.store;
