package dev.huck.runtime.group.connection;

/**
 * What never changes about a client.
 *
 * @param remote the client's address
 * @param isTrusted whether the client has all permissions and can't log in, like an application's own clients
 * @param isSingleReply whether the client accepts no pushed messages
 * @param isAtShardPort whether the client has connected to this group's own cluster port; the relay does not pass that on
 */
public record ClientDescription(String remote, boolean isTrusted, boolean isSingleReply, boolean isAtShardPort) {
    public ClientDescription(String remote, boolean isTrusted, boolean isSingleReply) {
        this(remote, isTrusted, isSingleReply, false);
    }

    public ClientDescription atShardPort() {
        return new ClientDescription(remote, isTrusted, isSingleReply, true);
    }
}
