package dev.huck.transport.redcon.peer;

import dev.huck.raft.api.spi.Lane;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The frames waiting to be sent to one peer. Control frames go first, then appends, then snapshots. Each lane is
 * limited in bytes. Thread-safe.
 */
final class PeerSendQueue {
    private final Map<Lane, LaneBuffer> lanes = new EnumMap<>(Lane.class);

    private static final class LaneBuffer {
        final ArrayDeque<OutboundFrame> frames = new ArrayDeque<>();
        final long limit;
        long bytes;

        LaneBuffer(long limit) {
            this.limit = limit;
        }
    }

    PeerSendQueue() {
        for (Lane lane : Lane.values()) {
            lanes.put(lane, new LaneBuffer(limit(lane)));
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
        LaneBuffer queue = queue(lane);
        if (!queue.frames.isEmpty() && queue.bytes + frame.remaining() > queue.limit) {
            return false;
        }
        queue.frames.add(frame);
        queue.bytes += frame.remaining();
        return true;
    }

    /** Returns the frame to send next; null for none. */
    synchronized @Nullable OutboundFrame poll() {
        for (LaneBuffer queue : lanes.values()) {
            OutboundFrame frame = queue.frames.poll();
            if (frame != null) {
                queue.bytes -= frame.remaining();
                return frame;
            }
        }
        return null;
    }

    synchronized void clear() {
        for (LaneBuffer queue : lanes.values()) {
            queue.frames.clear();
            queue.bytes = 0;
        }
    }

    private LaneBuffer queue(Lane lane) {
        LaneBuffer queue = lanes.get(lane);
        if (queue == null) {
            throw new AssertionError(lane);
        }
        return queue;
    }
}
