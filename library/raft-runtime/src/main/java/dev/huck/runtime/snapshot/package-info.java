/**
 * Decides when a snapshot is due, and takes it on the state machine's thread.
 *
 * <p><b>The snapshot interval is half of the newest snapshot</b>, so the cost of snapshots per write does not grow with
 * the data. The writer pauses for at most two seconds in all, because a state machine keeps old versions while its
 * snapshot is written. Old snapshots are freed in steps ({@code LargeFileDeleter}). The members take large snapshots in
 * turn ({@code SnapshotInterval}).
 *
 * <p><b>Every node takes a snapshot when the version rises</b> ({@code VersionSnapshotTrigger}), and a new member that
 * has dropped version 1 is sent a snapshot. The older log is kept, as the fallback for a damaged snapshot.
 */
package dev.huck.runtime.snapshot;
