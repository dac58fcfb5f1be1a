/**
 * Blocking commands: blocked clients, their wake-ups, delivery acknowledgements, and the redelivery of elements that
 * reached no client.
 *
 * <p><b>Blocked commands are replicated, but their clients are not</b> ({@code BlockedCommandTable}). A blocked command
 * runs again within the entry that unblocks it, so state machines keep no state for blocking. If a second entry did the
 * pop, another client's command could come between the push and the pop.
 *
 * <p><b>A disconnect is proposed by the connection's own thread.</b> On the state machine thread, the cancellation
 * could come after other clients' pushes. The leader also cancels blocked commands that no connection awaits
 * ({@code BlockedClients.sweep}). {@code CLIENT UNBLOCK} is an entry that names the command, so it never revokes a
 * reply.
 *
 * <p><b>A new term cancels all blocked commands</b>, because the new leader cannot know which clients are alive. The
 * clients' nodes resend the commands, and the leader restores their order ({@code BlockedCommandOrderKeeper}). If the
 * commands were kept, those of a dead node would pop elements.
 *
 * <p><b>The client's node pushes back elements popped for a departed client</b> ({@code UndeliveredPopRestorer}). Only
 * that node knows whether the reply was sent.
 *
 * <p><b>A reply can wait for its claim</b> ({@code ReplyClaims}), a write that the client's node sends once it knows
 * that the connection is alive. A state machine then knows that nobody has an unclaimed reply.
 *
 * <p><b>The state machine decides about deliveries that a dead node did not acknowledge</b>, because the client may
 * have received the reply. The engine only writes an acknowledgement after the transport has sent the reply
 * ({@code DeliveryAckSender}). Acknowledgements and push-backs are forwarded under every {@code --redirect}, and a
 * stopping node waits for its acknowledgements. Otherwise a planned restart would deliver elements twice.
 *
 * <p><b>A follower regularly tells the leader which replies it awaits</b> ({@code OutstandingCommands}), because a lost
 * reply looks like a command that is still blocked. The leader caches those replies ({@code BlockedCommandReplyCache}),
 * and cancels the follower's other blocked commands. A follower that applies the unblocking entry first answers the
 * client itself, so no popped element is lost with the leader.
 */
package dev.huck.runtime.blocking;
