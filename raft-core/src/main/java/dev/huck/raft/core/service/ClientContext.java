package dev.huck.raft.core.service;

import dev.huck.raft.api.Machine;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.host.Budget;
import dev.huck.raft.core.host.ClientCounters;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.machine.Audience;
import dev.huck.raft.core.machine.CurrentMachine;
import dev.huck.raft.core.users.Door;
import java.util.function.LongSupplier;

/**
 * The objects that all connections of a node share.
 *
 * @param replicator receives the commands that need the log or the leader
 * @param commands the commands that the node answers itself
 * @param current provides the current state machine instance, which routes all other commands
 * @param door authenticates clients
 * @param audience this node's subscribers and {@code MONITOR} clients
 * @param connections the registry of connected clients
 * @param preparations the threads that prepare commands
 * @param budget limits the memory of clients' commands and replies
 * @param metrics the node's metrics
 * @param counters the statistics about clients that {@code INFO} reports
 * @param clock returns monotonic time in nanoseconds
 * @param wallClock returns nanoseconds since the epoch
 */
public record ClientContext(
        Replicator replicator,
        NodeCommands commands,
        CurrentMachine current,
        Door door,
        Audience audience,
        Connections connections,
        Preparations preparations,
        Budget budget,
        Metrics metrics,
        ClientCounters counters,
        LongSupplier clock,
        LongSupplier wallClock) {

    /** Returns the current state machine instance. Thread-safe. */
    public Machine machine() {
        return current.machine();
    }
}
