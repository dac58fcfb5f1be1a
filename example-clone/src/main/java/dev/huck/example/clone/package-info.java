/**
 * The Redis clone's state machine, which combines all commands into one table, and its main class.
 *
 * <p>Reads with the flag {@code fast} may run on an I/O thread ({@code CloneMachine.isShort}), unless they have many
 * arguments. None does while any value is longer than half a megabyte, because copying such a value could delay
 * heartbeats.
 *
 * <p>The engine keeps the statistics, outside the replicated state. {@code Database} reports lookups, and transactions
 * and scripts report their commands, through the command's context. Every node runs a write, so the engine counts only
 * the run on the leader that answers a client. Counters in the state machine would also count replays and followers.
 *
 * <p>Replicas compare what a snapshot holds. Expired keys count until a tick removes them, which happens at the same
 * entry everywhere. The backlog's bytes, collection numbers, counters and a node's own caches are left out, because
 * they differ between correct replicas; so the snapshot's bytes can't simply be hashed. The words of an import's
 * failure and of the findings of {@code SHARDCHECK} are left out, because a release may change them. The order of
 * cached scripts is left out, because a difference is harmless until it changes a result.
 *
 * <p>{@code CloneSharding} names the commands that change the state which shards share, and builds the commands that
 * send a shard the parts that it lacks.
 */
package dev.huck.example.clone;
