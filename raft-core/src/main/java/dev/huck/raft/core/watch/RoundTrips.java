package dev.huck.raft.core.watch;

import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.message.Message;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the round-trip time of heartbeats, with one measurement in flight for each member. Heartbeats are used
 * because they are answered at once, while entries must be synced first. Used only on the event-loop thread.
 */
final class RoundTrips {
    private final Environment environment;
    private final Metrics metrics;
    private final Map<Long, Trip> open = new HashMap<>();

    private record Trip(long round, long sentAt) {}

    RoundTrips(Environment environment, Metrics metrics) {
        this.environment = environment;
        this.metrics = metrics;
    }

    void sent(Message.Append heartbeat) {
        if (!open.containsKey(heartbeat.to())) {
            open.put(heartbeat.to(), new Trip(heartbeat.round(), environment.nanoTime()));
        }
    }

    void received(Message.AppendReply reply, long now) {
        Trip trip = open.get(reply.from());
        if (trip != null && reply.round() >= trip.round) {
            open.remove(reply.from());
            if (reply.round() == trip.round) { // A reply to a later round means that the measured heartbeat was lost.
                metrics.roundTrips(reply.from()).add(now - trip.sentAt);
            }
        }
    }

    /** Discards the pending measurements, because a new leader restarts its round numbers. */
    void reset() {
        open.clear();
    }
}
