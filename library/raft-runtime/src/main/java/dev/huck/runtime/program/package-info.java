/**
 * Makes sure that a changed program gives each logged write the outcome that the write had before.
 *
 * <p><b>Each node records which steps it has refused</b> ({@code OutcomeTracker}), in a file that it never syncs, and
 * compares a replay with that record. A handler's verdict is otherwise indistinguishable from a changed check.
 * Comparing digests would stop a node for a reworded reply. If the outcomes were in the log, one corrupted leader would
 * stop all nodes.
 *
 * <p><b>A machine whose replay is verified also records results and its state's checksum.</b> The state machine thread
 * writes them before a batch's replies, and computes the checksum within the node's {@code TimeBudget}. A replay
 * compares each result, but only the last checksum, and until then serves and saves nothing, so that the previous
 * program still finds the right state. In a restore, the majority of the nodes' records decides. A node that differs
 * from the majority withdraws its records. Huck's own servers are not verified, because a release may correct their
 * results.
 *
 * <p><b>A schema is recorded once all members have announced it</b> ({@code SchemaTable}), so old nodes can restart
 * during an upgrade, and the engine needs no knowledge of its format. Each node keeps a copy ({@code SchemaFile}), so
 * that it refuses a program before it announces the program's versions.
 *
 * <p><b>The entry that raises the version restores a new instance</b> from the old one's snapshot, if the version adds
 * state to a {@code SchemaAware} state machine ({@code AddedState}). Each node has run the new program over other
 * entries until then. A stored entry from before protocol 6 resets nothing, so that it replays as it first ran.
 *
 * <p><b>A node announces a newer version only after all its replicas have replayed their logs</b>
 * ({@code StartupReplay}). Otherwise the version could rise just before the replay refuses the program, and the
 * previous program would be refused too.
 *
 * <p><b>A node holds the versions by offering no newer ones</b> ({@code VersionHold}), and by announcing no other
 * schema. The hold is an option, because the previous program may be a release that can't read a hold in the log.
 * {@code RAFT VERSION RAISE} compares the programs in a poll of the members' health ({@code MemberPrograms}), and then
 * releases each process ({@code VersionRaiser}), after which the versions rise in the usual way. Nothing is stored: a
 * process can't change its program, and the next process holds the next upgrade. The option names no version, which
 * operators would have to edit at each upgrade.
 *
 * <p><b>A new member whose replay is verified starts from a fresh snapshot</b>, because it has no record of outcomes,
 * and votes only after it has applied the entry that added it ({@code SnapshotTransfers}, {@code LogReplicator}). Other
 * state machines are spared this, because a join would cost a snapshot of large data.
 */
package dev.huck.runtime.program;
