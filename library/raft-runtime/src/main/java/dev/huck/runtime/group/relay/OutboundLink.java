package dev.huck.runtime.group.relay;

import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.group.connection.GroupEndpoint;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A link that this node has opened to another node, with the relayed connections of this node's clients. A link that has ended
 * is never reopened. Used on the relay's thread, unless stated otherwise.
 */
final class OutboundLink implements GroupEndpoint {
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    final String address;
    final long id;

    private final RelayContext context;
    private final Runnable onChange;
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, RelayedConnection> connections = new TreeMap<>();
    private @Nullable ReliableChannel channel;
    private long token;
    private long usedAt;
    private volatile boolean isOpen;
    private volatile boolean hasEnded;

    /** @param onChange called when the link has opened, and when an open link has ended */
    OutboundLink(RelayContext context, String address, long id, Runnable onChange) {
        this.context = context;
        this.address = address;
        this.id = id;
        this.onChange = onChange;
        this.usedAt = context.now();
    }

    /** Whether the other node has accepted the link and responds. Thread-safe. */
    boolean isOpen() {
        return isOpen;
    }

    /** Thread-safe. */
    boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public GroupConnection open(
            long groupId, ClientDescription client, long seenIndex, GroupConnection.Listener listener) {
        RelayedConnection connection = new RelayedConnection(this, lastNumber.incrementAndGet(), listener);
        context.post(() -> {
            if (isOpen) {
                connections.put(connection.number, connection);
            } else {
                connection.ended(GroupConnection.EndReason.REFUSED);
            }
        });
        connection.open(groupId, client, seenIndex);
        return connection;
    }

    /** Sends messages of a connection. Thread-safe. */
    void send(ByteBuffer messages) {
        context.post(() -> {
            if (channel != null && isOpen) {
                channel.add(messages);
                context.flushAfterBatch(channel);
            }
        });
    }

    /** Thread-safe. */
    void remove(RelayedConnection connection) {
        context.post(() -> connections.remove(connection.number));
    }

    void received(RelayFrame frame) {
        if (hasEnded || frame.link() != id) {
            return;
        }
        if (channel == null) {
            if (frame.type() == RelayFrame.Type.OPENED) {
                token = frame.token();
                channel = context.newChannel(address, RelayFrame.Type.REQUEST, id, token);
                isOpen = true;
                onChange.run();
            }
        } else if (frame.token() == token && frame.type() == RelayFrame.Type.RESPONSE) {
            channel.received(frame, context.now(), this::deliver);
            context.flushAfterBatch(channel);
        } else if (frame.token() == token && frame.type() == RelayFrame.Type.RESET) {
            end();
        }
    }

    private void deliver(ByteBuffer payload) {
        RelayMessageReader in = new RelayMessageReader(payload);
        while (in.hasMore()) {
            RelayMessageType type = in.type();
            RelayedConnection.deliver(type, connections.get(in.number()), in);
        }
    }

    void tick() {
        long now = context.now();
        if (!connections.isEmpty()) {
            usedAt = now;
        }
        if (channel == null && now - usedAt <= context.timeoutNanos) {
            context.send(address, RelayFrame.Type.OPEN, id, 0);
        } else if (channel == null
                || channel.silentNanos(now) > context.timeoutNanos
                || now - usedAt > IDLE_TIMEOUT_NANOS) {
            end();
        } else {
            channel.tick(now);
        }
    }

    void end() {
        hasEnded = true;
        if (isOpen) {
            isOpen = false;
            onChange.run();
        }
        connections.values().forEach(connection -> connection.ended(GroupConnection.EndReason.LOST));
        connections.clear();
    }
}
