package dev.huck.transport.redcon.peer;

import dev.huck.raft.api.spi.Lane;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The frames waiting to be sent to one peer. Control frames go first, then appends, then snapshots. Each lane is
 * limited in bytes. Thread-safe.
 */
final class PeerSendQueue {
    private final Map<Lane, LaneQueue> lanes = new EnumMap<>(Lane.class);
    private int frames;

    PeerSendQueue() {
        for (Lane lane : Lane.values()) {
            lanes.put(lane, new LaneQueue(limit(lane)));
        }
    }

    /** The maximum number of bytes in a lane. An empty lane accepts a single frame of any length. */
    static long limit(Lane lane) {
        return switch (lane) {
            case CONTROL -> 4L << 20;
            case APPEND -> 64L << 20;
            case SNAPSHOT -> 16L << 20;
        };
    }

    /** Adds a frame; returns false if its lane is full. */
    synchronized boolean offer(Lane lane, OutboundFrame frame) {
        boolean isAdded = queue(lane).offer(frame);
        frames += isAdded ? 1 : 0;
        return isAdded;
    }

    /** Returns the frame to send next; null for none. */
    synchronized @Nullable OutboundFrame poll() {
        for (LaneQueue queue : lanes.values()) {
            OutboundFrame frame = queue.poll();
            if (frame != null) {
                frames--;
                return frame;
            }
        }
        return null;
    }

    synchronized boolean isEmpty() {
        return frames == 0;
    }

    synchronized void clear() {
        frames = 0;
        lanes.values().forEach(LaneQueue::clear);
    }

    private LaneQueue queue(Lane lane) {
        LaneQueue queue = lanes.get(lane);
        if (queue == null) {
            throw new AssertionError(lane);
        }
        return queue;
    }
}
