package dev.huck.raft.core.group.connection;

/**
 * What never changes about a client.
 *
 * @param remote the client's address
 * @param isTrusted whether the client has all permissions and can't log in, like an application's own clients
 * @param isSingleReply whether the client accepts no pushed messages
 */
public record ClientDescription(String remote, boolean isTrusted, boolean isSingleReply) {}
