/**
 * Sends a follower's commands to the leader at most once. The follower learns the outcome of a plain write from the
 * log. For a blocking command, a {@code medium} read, a large write or a lagging follower, the leader runs the command
 * and sends the reply.
 *
 * <p><b>Forwarded commands share one numbered link</b> ({@code ForwardingClient}, {@code ForwardingServer}), which ends
 * at any gap, term change or lost reply. Links run on the engine's event loop, because only that thread knows the
 * current term. The leader could not forget a stream for each connection without risking duplicates.
 *
 * <p><b>The leader only appends a follower's plain write</b>, and the follower answers when it applies the write. The
 * connection's thread hands such writes straight to the event loop, and the state machine thread learns of them at the
 * start of its next batch ({@code ForwardedWriteTracker}). The leader replies only with an error.
 *
 * <p><b>Any other forwarded command runs for a proxy client on the leader</b> ({@code ProxyClients}), which sends the
 * reply. That includes the plain writes of a follower that lags ({@code ApplyLagTracker}) or leaves the cluster,
 * because its clients would otherwise wait for a state that may never come. It also includes writes of more than 1 MiB,
 * which must fit into the leader's memory budget; only the link's window limits appended writes. A connection never has
 * commands of both kinds in flight, because they take different ways at the leader. Serving {@code medium} reads on the
 * follower would cost a round of heartbeats. Commands block on the leader, because only the leader can cancel those of
 * a dead node.
 *
 * <p><b>A write is forwarded ahead of its connection's waiting reads</b> if the follower will recognize the write in
 * the log. The follower runs those reads just before the write, even if the leader's reply came first, and fails them
 * if it may have missed the write. Any other command waits for the reads. The reads are not forwarded, because they may
 * depend on the client's node.
 *
 * <p><b>The log decides the outcome of a forwarded write</b>, also if its leader was lost
 * ({@code ForwardedWriteTracker}). The next leader knows no more than the log, and sessions for all clients would cost
 * memory on every node for each write.
 *
 * <p><b>A follower answers {@code PUBLISH} and changes of users or shared settings when it applies them</b>
 * ({@code HeldLeaderReplies}). That node's subscribers then have the message, and the client's next command sees the
 * change. After one second, the follower sends the leader's reply instead.
 */
package dev.huck.runtime.forwarding;
