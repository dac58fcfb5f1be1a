package dev.huck.common;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;

/** An in-process client that acts for the remote client of a stream. */
public interface PermissionHolder {
    /**
     * Disconnects this client, and with it the remote client, as soon as the present user may not run a command in the selected group.
     *
     * @param command the command whose permissions the stream needs
     */
    void disconnectUnlessPermitted(Command command);

    /**
     * Calls {@link #disconnectUnlessPermitted} on a client that has a user.
     *
     * @param command the command whose permissions the stream needs
     * @param client any client
     * @return the client
     */
    static Client holding(Command command, Client client) {
        if (client instanceof PermissionHolder holder) {
            holder.disconnectUnlessPermitted(command);
        }
        return client;
    }
}
