/**
 * An engine based on Apache Ratis. Ratis provides the log, elections and snapshot transfer behind the interfaces of
 * {@code dev.huck.runtime.engine}; Huck provides the state machine and serves the clients.
 *
 * <p><b>Writes and reads.</b> Within a term, Ratis's retry cache detects duplicates. After a new term, the writes of a
 * leader task are refused instead of being proposed again. A new term also cancels a dead node's blocked commands, as
 * the state machine does not know their node. If only that node's commands were cancelled, its clients would get errors
 * after a mere pause. Besides its other fault, Ratis's read index is too low on a restarted single voter.
 *
 * <p><b>Joins.</b> Ratis admits any node, so a joining node checks for duplicate ids and addresses itself, and makes
 * the change as a compare-and-set ({@code RatisMembershipChanger}). After a failed join, the leader ends its term,
 * because Ratis stops replicating to the learners that joined in that term. During a repeated join, the leader writes
 * empty entries. A voter that has missed a whole promotion still refuses the new voter as a candidate. Stopping a
 * demoted voter's timer would not make it a learner: if it was cut off, the leader's reply to its pre-vote shuts it
 * down.
 *
 * <p><b>Followers.</b> The leader ends its term if a member responds but stays behind at one commit index for 15
 * seconds, or for ten election timeouts if that is longer. Members that may need a snapshot are exempt. Ratis never
 * purges its open segment, so the log may begin with entries of a version that a new follower's program has dropped.
 * Such a follower begins with a snapshot. The pause between snapshots is for a follower that responds but fails every
 * transfer, as on a full disk.
 *
 * <p><b>Versions.</b> Clients' writes wait for the first entry of {@code RatisAgreedConfiguration}. The command version
 * rises only after a round of {@code MemberVersionPoller} in which all members have answered. The recorded versions
 * can't be trusted, because a released leader may have written its own versions for all.
 *
 * <p><b>Groups.</b> The server's storage property names a replica's folder while its group is added. Ratis's group id
 * consists of the founder's random cluster id and the directory's group id. Other replicas start as listeners once the
 * directory has the cluster id, so they need no invitation. A replica's buffer can't be smaller, because it must hold
 * the largest entry.
 *
 * <p><b>State on disk.</b> Ratis sees a marker as a snapshot without files, so it purges its log but can't send the
 * marker. Ratis's notification mode is not used, because it needs a second protocol for the transfer. The next marker
 * waits for a follower that is catching up, but at most for a log of twice the snapshot's size, or for a minute of the
 * follower's silence. Segments and unanswered appends are limited by the heap ({@code RatisSettings}), and the chunks
 * of a snapshot share buffers.
 *
 * <p><b>Storage.</b> Ratis purges its log before a received snapshot is copied, so a start repeats an interrupted copy,
 * and a failed copy stops the replica. {@code RatisMetadataFiles} writes term and vote through a private field of
 * Ratis. Its copy of the configuration replaces an emptied file only at the next start, because writing that file again
 * would race with Ratis's own writes. A snapshot's members are stored before Ratis installs the snapshot. A backup
 * becomes a snapshot of term 0, and keeps its index.
 *
 * <p><b>The process.</b> Ratis may throw when it is queried during a change, and {@code RatisDivision.queryDivision}
 * treats that as no answer. Ratis must not exit the process, or replace the handler for uncaught exceptions
 * ({@code RatisServer}). If Ratis stops, the node stops.
 */
@org.jspecify.annotations.NullMarked
package dev.huck.engine.ratis;
