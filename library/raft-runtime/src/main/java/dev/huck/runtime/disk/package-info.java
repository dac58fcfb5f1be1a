/**
 * The node's directory on a real disk: its lock, its free space and its speed.
 *
 * <p><b>The logs of a node share one budget</b> ({@code DiskBudget}). Beyond it, the log with the greatest product of
 * size and age gets an early snapshot; an idle group first writes a tick, so that two snapshots still cover what is
 * removed. Dividing the interval among the replicas would make a busy shard among idle ones take many snapshots.
 *
 * <p><b>A node keeps room for its next snapshot</b> ({@code FullDiskGuard}), because only a snapshot frees the log. It
 * gives up the older snapshot before it refuses writes, and abandons a snapshot that would take the last space. The
 * reserve is written only once space is short, and freed only by a start, because whatever fills the disk would use up
 * a reserve that a running node freed.
 */
package dev.huck.runtime.disk;
