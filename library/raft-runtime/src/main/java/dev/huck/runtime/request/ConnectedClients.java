package dev.huck.runtime.request;

import dev.huck.raft.api.Client;
import dev.huck.runtime.user.ConnectionPrincipal;
import org.jspecify.annotations.Nullable;

/** The operations that the state machine thread needs from the code that owns the connections. Thread-safe, unless stated otherwise. */
public interface ConnectedClients extends InternalClients {
    /** Opens an internal client whose commands wait for a leader, as those of ordinary clients do. */
    InternalClient openWaiting();

    /** Like {@link #openWaiting}, for a client that is never redirected. */
    InternalClient openWaitingAndForwarding();

    /** Opens an in-process client that acts for a connection; {@code user} is null for all permissions. */
    Client openFor(String remote, @Nullable ConnectionPrincipal user);

    /**
     * Opens a handler for the commands that a follower forwards for one of its clients.
     *
     * @param term the only term in which these commands may be executed on this node
     */
    ForwardedClient openRemote(ForwardedConnection connection, long term);

    /** Disconnects the clients that have lost their user or a subscribed channel by an ACL change. State machine thread only. */
    void recheckPermissions();

    /** Disconnects the clients that have a blocked command. Thread-safe. */
    void disconnectBlocked();

    /** Makes in-process clients that are opened from now on start closed. */
    void refuseNew();

    /** Stops the threads that prepare commands. State machine thread only. */
    void stopPreparations();

    /** Closes all in-process clients, which fails their pending commands. */
    void closeInProcess();
}
