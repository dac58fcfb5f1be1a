/**
 * The code that runs on a connection's thread: it authorizes, routes and queues the commands of a client.
 *
 * <p><b>The engine answers {@code AUTH} unless the transport does</b> ({@code ClientSession}), so every transport has
 * logins. {@code AUTH} is not a built-in command, because a state machine may have its own, which clients that need no
 * login still reach.
 *
 * <p><b>Only the client's node asks the state machine to classify a command</b>, because only that node knows the
 * {@code Caller}. The leader appends forwarded writes unchecked. Reads are forwarded as the client sent them, so a read
 * that depends on its caller stays on the client's node.
 *
 * <p><b>A request that outlasts its check is checked again at each change of the users</b> ({@code StandingRequests},
 * {@code GroupChannel.isPermittedFor}), and its client is disconnected if it could not send the request any more. The
 * check runs on the state machine thread, before the next entry is applied. A stream that acts through an in-process
 * client registers its command there ({@code PermissionHolder}). A check for each event would cost every message, and
 * would end no idle stream.
 *
 * <p><b>An audit line takes its outcome from the reply</b> ({@code SessionAudit}), so forwarding and shards need not
 * know of it. Only the run of a transaction or a script shows what it has done, so the replica of its client logs those
 * commands ({@code ExecutionObserver}). The user is not in the log entry, which would enlarge every script's entry and
 * still not cover refusals.
 *
 * <p><b>A client has one session, and a channel for each group</b> ({@code ClientSession}, {@code GroupChannel}). The
 * session has the login, the settings and the state of {@code MULTI}. Each command takes an immutable copy of the
 * settings along, because a router may delay it. The router reserves a command's memory, and with shards resolves the
 * command ({@code ResolvedCommand}), so a local channel does neither. A shard checks again only for a user with group
 * rules, or while the node's table of users may be old.
 */
package dev.huck.runtime.connection;
