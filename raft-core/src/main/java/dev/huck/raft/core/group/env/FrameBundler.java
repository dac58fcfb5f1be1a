package dev.huck.raft.core.group.env;

import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.platform.env.EventThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sends the heartbeats, votes and acknowledgements that the event loops of one thread produce together as one frame per peer.
 * Thread-safe.
 */
final class FrameBundler {
    /** A longer frame is sent by itself. */
    private static final int MAX_BUNDLED_FRAME_BYTES = 1 << 10;

    private final Transport transport;
    private final EventThread thread;
    private Map<String, List<byte[]>> waiting = new TreeMap<>();

    FrameBundler(Transport transport, EventThread thread) {
        this.transport = transport;
        this.thread = thread;
    }

    /** Sends a frame of {@link Lane#CONTROL}, after the tasks that are queued on the thread. */
    void send(String address, byte[] frame) {
        if (frame.length > MAX_BUNDLED_FRAME_BYTES) {
            transport.send(address, Lane.CONTROL, frame);
        } else if (add(address, frame)) {
            thread.execute(this::flush);
        }
    }

    /** Returns whether the frame is the first one since the last flush. */
    private synchronized boolean add(String address, byte[] frame) {
        boolean isFirst = waiting.isEmpty();
        waiting.computeIfAbsent(address, none -> new ArrayList<>()).add(frame);
        return isFirst;
    }

    private synchronized Map<String, List<byte[]>> take() {
        Map<String, List<byte[]>> taken = waiting;
        waiting = new TreeMap<>();
        return taken;
    }

    private void flush() {
        take().forEach((address, frames) ->
                transport.send(address, Lane.CONTROL, frames.size() == 1 ? frames.get(0) : GroupFrames.bundle(frames)));
    }
}
