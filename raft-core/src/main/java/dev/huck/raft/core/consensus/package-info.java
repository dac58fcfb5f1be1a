/**
 * Raft as a pure function of events: no threads, no clocks, no I/O. {@link dev.huck.raft.core.consensus.Raft} is the
 * entry point.
 *
 * <p><b>Snapshots.</b> The leader skips a source that stalls or lacks a suitable snapshot, and is itself the last
 * source. A snapshot's chunks carry the sender's {@code CommittedTerms}, because a snapshot skips the comparison of
 * logs.
 *
 * <p><b>Leadership.</b> An idle leader with a hanging disk steps down, because it could neither record a restarted
 * member nor help a lagging one. A leader with a suspect state machine offers leadership to each responding voter, and
 * then goes silent. A suspect node refuses transfers, because two such nodes would otherwise exchange leadership
 * forever. It can still be elected if no other node has the log. A node that was paused reads its pending messages
 * before it campaigns or steps down; a longer election timeout would delay every failover.
 *
 * <p><b>Membership.</b> Joining and leaving members are recorded in the configuration, so any leader can complete a
 * replacement. A node whose removal is not known to be committed may campaign, because no other node may have that
 * entry. A change that affects no vote needs no responsive quorum, because a moved node can't reply until the leader
 * has its address.
 *
 * <p><b>Recovery.</b> The rule of {@code DataLossRecovery} is safe for three reasons. An acknowledgement in a term was
 * counted only by that term's leader, that term is at most the node's durable term, and later leaders were elected by
 * voters that still had the entry.
 *
 * <p>After a majority has lost power, each answer carries the node's configuration. The newest is that of the most
 * up-to-date log. If a quorum of it has lost nothing, only that quorum's logs count. A learner's log never counts, so a
 * learner may have committed entries that are now lost. Such a learner stops at the conflict, unless a later snapshot
 * replaces its state first. So a learner is promoted, or asked to send its snapshot, only after it has acknowledged an
 * entry of the leader's term.
 *
 * <p><b>Reads.</b> Each read-index request of a follower has a random token, so a late reply, even to an earlier run,
 * confirms no newer read.
 */
package dev.huck.raft.core.consensus;
