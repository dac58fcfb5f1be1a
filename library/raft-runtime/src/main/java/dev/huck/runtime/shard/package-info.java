/**
 * Shards: creates them, copies the shared state to them, and routes commands by their keys and tips.
 *
 * <p><b>A shard is an ordinary group, and its slots never move.</b> So routing needs only the number of shards, and no
 * log checks ownership. The default group refuses commands with keys, which a node may send before it knows of the
 * shards.
 *
 * <p><b>The machine's table says how a command is split and merged</b> ({@code CommandTips}), parsed when the table is
 * built. A table without any tips is routed by Redis's names ({@code RedisCommandNames}). Tips are stored among a
 * spec's flags, and {@code COMMAND} shows them only at a cluster port, in Redis's words ({@code ClusterClientTips}).
 *
 * <p><b>A connection has commands under way on one route at a time</b> ({@code ShardRoutes.inOrder}), because two logs
 * have no common order. A write with values is refused if it would be split. Deletions are still split, because a
 * client can repeat them.
 *
 * <p><b>There are two kinds of port</b>, because nothing on a connection reveals a cluster client, and the two kinds
 * need opposite answers to {@code DBSIZE}. Each cluster port appears as a Redis node with a fixed shard
 * ({@code RedisClusterNode}, {@code ShardTopology}). Only then is a command for all masters complete, because a node
 * can't tell which topology its client has. So a node with fewer ports than shards stops ({@code ShardSetup}). The
 * further ports are not chosen automatically, because firewalls would block them.
 *
 * <p><b>A node sends a script to a shard before a command that names it</b> ({@code ScriptSupplier}). A retry after
 * {@code NOSCRIPT} would be too late in a transaction.
 *
 * <p><b>Every replica keeps its shard's undelivered messages</b> ({@code ShardMessageForwarder}). A new leader sends
 * them again, and each node drops duplicates by their position in the shard's log. Messages that were dropped or
 * overtaken are replaced by a gap, which is logged like a message, so that all releases have the same result.
 *
 * <p><b>Shards get copies of the shared state</b> ({@code ShardAgent}), written only in the term in which it was read:
 * the parts that a comparison finds missing ({@code Sharding.sharedParts}), or else the whole. A shard that was down or
 * restored thus needs no history. Sending each change to all shards would leave them different after a failure.
 *
 * <p><b>The default group's channel checks the commands of a transaction</b> ({@code ShardedTransaction}), and
 * {@code EXEC} sends them all to the shard. So no shard has connection state between two commands, except for
 * {@code WATCH}.
 *
 * <p><b>A session has the same id in all shards</b>, and is opened in all at once. Opening it at the first use would
 * revive a session that has expired, and run a duplicate.
 */
package dev.huck.runtime.shard;
