package dev.huck.raft.core.replica.monitor;

import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the round-trip time of heartbeats, with one measurement in flight for each member. Heartbeats are used
 * because they are answered at once, while entries must be synced first. Used only on the event-loop thread.
 */
final class HeartbeatRoundTripTracker {
    private final NodeEnvironment environment;
    private final NodeMetrics metrics;
    private final Map<Long, PendingHeartbeat> pending = new HashMap<>();

    private record PendingHeartbeat(long round, long sentAt) {}

    HeartbeatRoundTripTracker(NodeEnvironment environment, NodeMetrics metrics) {
        this.environment = environment;
        this.metrics = metrics;
    }

    void sent(RaftMessage.Append heartbeat) {
        if (!pending.containsKey(heartbeat.to())) {
            pending.put(heartbeat.to(), new PendingHeartbeat(heartbeat.round(), environment.nanoTime()));
        }
    }

    void received(RaftMessage.AppendReply reply, long now) {
        PendingHeartbeat trip = pending.get(reply.from());
        if (trip != null && reply.round() >= trip.round) {
            pending.remove(reply.from());
            if (reply.round() == trip.round) { // A reply to a later round means that the measured heartbeat was lost.
                metrics.roundTrips(reply.from()).add(now - trip.sentAt);
            }
        }
    }

    /** Discards the pending measurements, because a new leader restarts its round numbers. */
    void reset() {
        pending.clear();
    }
}
