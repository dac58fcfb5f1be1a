/**
 * One run of a simulated cluster: it bootstraps, serves clients while faults occur, is healed, and must then converge
 * and answer.
 *
 * <p><b>Phases</b> ({@code Simulation}). The cluster bootstraps, faults occur, and then all nodes are healed, or only a
 * random quorum. Within ten election timeouts there must be a leader; then all members must converge and every client
 * must get a reply. A fully healed cluster then loses a minority for three election timeouts, and must keep its leader
 * and term until two timeouts after the minority has returned.
 *
 * <p><b>Several groups.</b> With {@code --groups}, 3 to 6 nodes run up to five further groups, with the real directory,
 * placement, routing and relay. The world, the faults and the phases are the same, and the faults last 5 to 10 seconds.
 *
 * <ul>
 *   <li><b>A replica's folder is a {@code SimHost}, and one run of the replica is a {@code SimProcess}</b>, with the
 *       clock, the disk faults and the death of their owners. So each {@code SimGroup} has its own unchanged
 *       {@code InvariantChecker}. I13 and I15 are checked only for the default group, I15 only in runs with one group.
 *   <li>{@code GroupOperator} sends overlapping requests to random nodes. {@code ReplicaFaultInjector} delays a node's
 *       directory, removes a folder, or damages its file {@code replica}. A power failure may bring a deleted folder
 *       back.
 *   <li>{@code GroupSwitchingClient} pipelines commands across {@code RAFT GROUP USE}. Each group marks its replies,
 *       and {@code GroupWorkload} adds an operation to the history of the group that has executed it.
 *       {@code RetryingSessionClient} stays in one group.
 *   <li>Another {@code SimApplication} registers its kinds in {@code configure}. The checks in {@code SimGroups} and
 *       the operator's moves do not depend on the state machine.
 *   <li>{@code Storm.sharded()} is such a run, whose groups are shards ({@code ShardedSimApplication}). Each shard has
 *       its own {@code DeterminismCheck}, and the clients' programs check their own histories.
 * </ul>
 *
 * <p>Such a run checks these further invariants:
 *
 * <ul>
 *   <li>G1: a command takes effect in, and is answered by, only the selected group ({@code GroupWorkload}).
 *   <li>G2: a group is founded once ({@code SimGroup}).
 *   <li>G3: no voter of the committed configuration is deleted, unless its group was dropped ({@code SimGroup}).
 *   <li>G4: no store id is reused ({@code SimGroups}).
 *   <li>G5: a frame of a further group never closes the link that all groups share ({@code SimNetwork}).
 *   <li>G6: after healing, every move ends, every request is answered, no folder is surplus, and every group answers
 *       ({@code Simulation}).
 *   <li>G7: a group whose logs and state machines stall causes no election in another ({@code GroupStall}).
 * </ul>
 *
 * <p>In a further group, a write with an unknown outcome may take effect after later commands of its connection, which
 * may have gone to another replica. All other commands must keep their order.
 *
 * <p>A folder is removed only while its group has a quorum without it. A membership change that is in progress can
 * still come to need that folder; the operator then drops the group, and the output counts such drops.
 *
 * <p>These runs have every durability, but no mixed versions, state on disk, old copies, foreign frames, bit flips,
 * errors in state machines or bare quorums, and below {@code HIGH} no failed writes or syncs. Only the default group's
 * log and snapshots are damaged.
 *
 * <p>Below {@code HIGH}, a power failure may hit the majority of a further group. Once no voter has a committed entry,
 * that group's log and history are no longer checked, but G1 to G7 are. The default group loses entries only when all
 * nodes lose power, and never a change of the directory (I8). It must then keep every committed entry that is on a
 * voter's disk. A learner whose snapshot covers lost entries rejoins with empty disks. {@code Storm} allows no such
 * loss.
 */
package dev.huck.raft.testkit.sim;
