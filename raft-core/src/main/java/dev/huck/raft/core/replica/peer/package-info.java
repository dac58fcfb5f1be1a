/**
 * Peer messaging and identity: sends messages to other nodes, and distinguishes members from copies of their data
 * directories.
 *
 * <p>A node without known members increments its incarnation number at every start, because its backups would otherwise
 * look current. A copy of the very last run is not detected by its number, as that would need a quorum at each start.
 *
 * <p>A running copy is not detected at the original's address, or while the original is unreachable. The check makes
 * moving a node cost one minimum election timeout. Inode and device are not compared, because moving a directory to
 * another disk is legitimate.
 *
 * <p>{@code CLIENT LIST} and {@code CLIENT KILL} do not use the log, so they work without a quorum. Client ids start at
 * a random number, because ids with a member's number would repeat after a restart.
 */
package dev.huck.raft.core.replica.peer;
