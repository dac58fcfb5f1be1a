package dev.huck.client;

import org.jspecify.annotations.Nullable;

/** Runs blocking commands outside the client's shared connection. */
interface BlockingCommandRunner {
    /**
     * Starts a blocking command, and later completes its request.
     *
     * @param address the node to try first
     * @param database the database that the client has selected, or null if it has selected none
     * @return false if too many commands are blocked; nothing was done then
     */
    boolean tryStart(PendingRequest request, String address, @Nullable String database);
}
