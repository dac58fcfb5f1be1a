package dev.huck.runtime.group.env;

import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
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
    private final BatchingQueue<AddressedFrame> waiting;

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    private record AddressedFrame(String address, byte[] frame) {}

    FrameBundler(Transport transport, EventThread thread) {
        this.transport = transport;
        this.waiting = BatchingQueue.nonBlocking(thread, Integer.MAX_VALUE, this::flush);
    }

    /** Sends a frame of {@link Lane#CONTROL}, after the tasks that are queued on the thread. */
    void send(String address, byte[] frame) {
        if (frame.length > MAX_BUNDLED_FRAME_BYTES) {
            transport.send(address, Lane.CONTROL, frame);
        } else {
            waiting.post(new AddressedFrame(address, frame));
        }
    }

    private void flush(List<AddressedFrame> batch) {
        Map<String, List<byte[]>> byAddress = new TreeMap<>();
        for (AddressedFrame each : batch) {
            byAddress.computeIfAbsent(each.address, none -> new ArrayList<>()).add(each.frame);
        }
        byAddress.forEach((address, frames) ->
                transport.send(address, Lane.CONTROL, frames.size() == 1 ? frames.get(0) : GroupFrames.bundle(frames)));
    }
}
