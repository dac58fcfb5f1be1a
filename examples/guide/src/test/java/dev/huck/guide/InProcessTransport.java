package dev.huck.guide;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A sample transport that passes frames between nodes in one JVM. It opens no ports, so clients must use
 * {@code Node.client()}.
 */
final class InProcessTransport implements Transport {
    private static final Map<String, InProcessTransport> OPEN = new ConcurrentHashMap<>();
    private static final AtomicInteger PORTS = new AtomicInteger(100);
    private static final long MAX_QUEUED_BYTES = 32 << 20;

    private final String address;
    /** The received frames: urgent lanes first, and in order of arrival within each lane. */
    private final PriorityBlockingQueue<Frame> arrived =
            new PriorityBlockingQueue<>(16, Comparator.comparing(Frame::lane).thenComparing(Frame::number));

    private final AtomicLong number = new AtomicLong();
    private final AtomicLong waiting = new AtomicLong();
    private volatile Thread reader;
    private volatile boolean closed;

    private record Frame(Lane lane, long number, byte[] bytes) {}

    InProcessTransport(String wanted) throws IOException {
        address = wanted.endsWith(":0") ? wanted.replaceAll("0$", "" + PORTS.incrementAndGet()) : wanted;
        if (OPEN.putIfAbsent(address, this) != null) {
            throw new IOException(address + " is in use in this JVM");
        }
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public void start(Gateway gateway) {
        Thread thread = new Thread(() -> read(gateway), "in-process-" + address);
        thread.setDaemon(true);
        reader = thread;
        thread.start();
    }

    private void read(Gateway gateway) {
        try {
            while (!closed) {
                Frame frame = arrived.take();
                waiting.addAndGet(-frame.bytes.length);
                gateway.received(frame.bytes);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // close() has interrupted the thread
        }
    }

    @Override
    public void send(String to, Lane lane, byte[] frame) {
        InProcessTransport peer = OPEN.get(to);
        if (peer != null && !closed) {
            peer.arrive(lane, frame);
        }
    }

    /** Drops a frame if the queue is full; the engine sends it again. */
    private void arrive(Lane lane, byte[] frame) {
        if (waiting.addAndGet(frame.length) > MAX_QUEUED_BYTES && !arrived.isEmpty()) {
            waiting.addAndGet(-frame.length);
        } else {
            arrived.add(new Frame(lane, number.incrementAndGet(), frame));
        }
    }

    @Override
    public Collection<CommandSpec> commands() {
        return List.of();
    }

    @Override
    public void stopClients() {}

    @Override
    public void close() {
        closed = true;
        OPEN.remove(address, this);
        Thread thread = reader;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
