package dev.huck.runtime.group.relay;

import dev.huck.runtime.cluster.ConsensusLimits;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One end of a channel that delivers messages once and in order, over frames that may be lost, repeated or reordered. A long
 * message is split, because the transport limits the length of a frame: a payload of {@link #PAYLOAD_BYTES} is continued by
 * the next payload. Not thread-safe.
 */
final class ReliableChannel {
    static final int PAYLOAD_BYTES = 256 << 10;
    private static final long WINDOW_BYTES = 2 << 20;
    private static final int WINDOW_PAYLOADS = 1024;
    private static final int MAX_BACKOFF = 8;

    /** Sends a frame. */
    @FunctionalInterface
    interface Sender {
        /** @param sequence 0 for a frame that only acknowledges */
        void send(long sequence, long acknowledged, ByteBuffer payload);
    }

    private final Sender sender;
    private final long tickNanos;
    private final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>();
    private final NavigableMap<Long, ByteBuffer> unacknowledged = new TreeMap<>();
    private final NavigableMap<Long, ByteBuffer> early = new TreeMap<>();
    private final List<ByteBuffer> incomplete = new ArrayList<>();
    private long unacknowledgedBytes;
    private long lastSent;
    private long lastDelivered;
    private long lastAcknowledged;
    private long bytesSinceAcknowledgement;
    private long progressAt;
    private long heardAt;
    private int backoff = 1;

    /** @param tickNanos the interval at which {@link #tick} is called at both ends */
    ReliableChannel(Sender sender, long tickNanos, long now) {
        this.sender = sender;
        this.tickNanos = tickNanos;
        this.heardAt = now;
    }

    /** Queues whole messages until {@link #flush}. */
    void add(ByteBuffer messages) {
        unsent.add(messages);
    }

    /** Sends the queued messages that fit into the window, and acknowledges before the other end's window is full. */
    void flush(long now) {
        while (!unsent.isEmpty() && unacknowledgedBytes < WINDOW_BYTES && unacknowledged.size() < WINDOW_PAYLOADS) {
            ByteBuffer payload = takePayload();
            if (unacknowledged.isEmpty()) {
                progressAt = now;
            }
            unacknowledged.put(++lastSent, payload);
            unacknowledgedBytes += payload.remaining();
            send(lastSent, payload);
        }
        if (bytesSinceAcknowledgement > WINDOW_BYTES / 4 || lastDelivered - lastAcknowledged > WINDOW_PAYLOADS / 4) {
            acknowledge();
        }
    }

    private ByteBuffer takePayload() {
        ByteBuffer first = unsent.getFirst();
        if (first.remaining() >= PAYLOAD_BYTES) {
            ByteBuffer part = first.slice(first.position(), PAYLOAD_BYTES);
            first.position(first.position() + PAYLOAD_BYTES);
            return part;
        }
        int count = 0;
        long bytes = 0;
        for (ByteBuffer next : unsent) {
            if (count > 0 && bytes + next.remaining() >= PAYLOAD_BYTES) {
                break;
            }
            count++;
            bytes += next.remaining();
        }
        if (count == 1) {
            return unsent.remove();
        }
        ByteBuffer payload = ByteBuffer.allocate((int) bytes);
        for (int i = 0; i < count; i++) {
            payload.put(unsent.remove());
        }
        return payload.flip();
    }

    private void send(long sequence, ByteBuffer payload) {
        lastAcknowledged = lastDelivered;
        bytesSinceAcknowledgement = 0;
        sender.send(sequence, lastDelivered, payload);
    }

    private void acknowledge() {
        send(0, ByteBuffer.allocate(0));
    }

    /** Handles a frame of the other end, and passes on the messages that are complete and next in order. */
    void received(RelayFrame frame, long now, Consumer<ByteBuffer> receiver) {
        heardAt = now;
        while (!unacknowledged.isEmpty() && unacknowledged.firstKey() <= frame.acknowledged()) {
            unacknowledgedBytes -= unacknowledged.pollFirstEntry().getValue().remaining();
            progressAt = now;
            backoff = 1;
        }
        if (frame.sequence() > lastDelivered && frame.sequence() <= lastDelivered + WINDOW_PAYLOADS) {
            early.put(frame.sequence(), frame.payload());
        }
        for (ByteBuffer next = early.remove(lastDelivered + 1); next != null; next = early.remove(lastDelivered + 1)) {
            lastDelivered++;
            bytesSinceAcknowledgement += next.remaining();
            incomplete.add(next);
            if (next.remaining() < PAYLOAD_BYTES) {
                receiver.accept(takeMessages());
            }
        }
    }

    private ByteBuffer takeMessages() {
        if (incomplete.size() == 1) {
            return incomplete.remove(0);
        }
        ByteBuffer whole = ByteBuffer.allocate(
                incomplete.stream().mapToInt(ByteBuffer::remaining).sum());
        incomplete.forEach(whole::put);
        incomplete.clear();
        return whole.flip();
    }

    /** Repeats the payloads whose acknowledgement is overdue, and shows the other end that this end is alive. */
    void tick(long now) {
        long timeout = 2 * tickNanos * backoff + ConsensusLimits.DEFAULT.extraTimeoutFor(unacknowledgedBytes);
        if (!unacknowledged.isEmpty() && now - progressAt > timeout) {
            progressAt = now;
            backoff = Math.min(MAX_BACKOFF, 2 * backoff);
            unacknowledged.forEach(this::send);
        }
        acknowledge();
    }

    /** Returns for how long no frame of the other end has arrived. */
    long silentNanos(long now) {
        return now - heardAt;
    }
}
