/**
 * The files of snapshots and full backups.
 *
 * <p><b>Snapshots have no manifest</b>; file names and headers say what each snapshot covers ({@code SnapshotStore}).
 * After a failed directory sync, a later sync may succeed although the name is not on disk. So every start renames each
 * snapshot away and back, and syncs the directory. Marking or deleting the file after the failure would not do, because
 * the process may be killed first. One gap is known: if the sync that creates the folder {@code snapshots} fails, a
 * power failure may remove the folder, and the node must fetch its log again.
 * {@code testing/simulator/tables/test-coverage.md} lists every crash point with its test.
 *
 * <p><b>A marker stands for a commit</b> ({@code SnapshotStore}). It is a snapshot file of format 2, with a header and
 * no data, written after a commit whenever a snapshot is due. So consensus, startup and the offline tools need not know
 * about stores. At startup a marker is written for the commit point, and markers beyond it are discarded.
 *
 * <p><b>A full snapshot is written only for a peer or a backup</b> ({@code SnapshotCoordinator}). The checkpoint is
 * streamed into a file first, because a transfer announces its length and resumes at an offset. The leader sends it
 * itself, and keeps its log meanwhile.
 */
package dev.huck.runtime.snapshot.file;
