package dev.huck.runtime.group.relay;

import dev.huck.raft.api.ReadOptions;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.reply.RecordedOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A link that another node has opened, with the connections of that node's clients to this node's replicas. Used on the
 * relay's thread.
 */
final class InboundLink {
    /** How long the reply to a closed connection may still be confirmed. */
    private static final long CONFIRMATION_NANOS = TimeUnit.MINUTES.toNanos(1);

    final String address;
    final long token;

    private final RelayContext context;
    private final GroupEndpoint replicas;
    private final ReliableChannel channel;
    private final Map<Long, RemoteClient> clients = new TreeMap<>();

    /** The closed connections with unconfirmed replies: a client may leave a group before its socket has sent those. */
    private final Map<Long, RemoteClient> unconfirmed = new TreeMap<>();

    private boolean hasEnded;

    /** @param replicas opens connections to this node's replicas */
    InboundLink(RelayContext context, GroupEndpoint replicas, String address, long id, long token) {
        this.context = context;
        this.replicas = replicas;
        this.address = address;
        this.token = token;
        this.channel = context.newChannel(address, RelayFrame.Type.RESPONSE, id, token);
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void received(RelayFrame frame) {
        channel.received(frame, context.now(), this::deliver);
        context.flushAfterBatch(channel);
    }

    private void deliver(ByteBuffer payload) {
        RelayMessageReader in = new RelayMessageReader(payload);
        RemoteClient previous = null;
        while (in.hasMore()) {
            RelayMessageType type = in.type();
            long number = in.number();
            if (previous != null && previous.number != number) {
                previous.connection.flush();
            }
            previous = type == RelayMessageType.OPEN ? open(number, in) : deliver(type, number, in);
        }
        if (previous != null) {
            previous.connection.flush();
        }
    }

    private RemoteClient open(long number, RelayMessageReader in) {
        RemoteClient client = new RemoteClient(number, in.number(), in.client(), in.number());
        clients.put(number, client);
        return client;
    }

    /** Returns the client, unless it is closed. */
    private @Nullable RemoteClient deliver(RelayMessageType type, long number, RelayMessageReader in) {
        RemoteClient client = clients.get(number);
        if (client == null && type == RelayMessageType.DELIVERED) {
            RemoteClient closed = unconfirmed.get(number);
            if (closed != null) {
                closed.delivered();
            }
            return null;
        }
        if (client == null) {
            throw new IllegalArgumentException(type + " for the connection " + number + ", which is not open");
        }
        GroupConnection connection = client.connection;
        switch (type) {
            case SETTINGS -> client.settings = in.settings();
            case COMMAND -> {
                ReadOptions options = in.readOptions();
                connection.submit(in.command(), options, client.settings());
            }
            case TRACK -> connection.track(in.tracking(), client.settings());
            case CONSUMED -> connection.consumed(in.number());
            case DELIVERED -> client.delivered();
            case INPUT_ENDED -> {
                connection.flush();
                connection.inputEnded();
            }
            case UNBLOCK ->
                connection
                        .unblock(in.flag())
                        .thenAccept(wasBlocked -> client.send(RelayMessageType.UNBLOCKED, out -> out.flag(wasBlocked)));
            case CLOSE -> {
                clients.remove(number);
                connection.close();
                if (!client.deliveryChecks.isEmpty()) {
                    client.closedAt = context.now();
                    unconfirmed.put(number, client);
                }
                return null;
            }
            default -> throw new IllegalArgumentException("unexpected message from a client's node: " + type);
        }
        return client;
    }

    void tick() {
        long now = context.now();
        unconfirmed
                .values()
                .removeIf(each -> each.deliveryChecks.isEmpty() || now - each.closedAt > CONFIRMATION_NANOS);
        if (channel.silentNanos(now) > context.timeoutNanos) {
            end();
        } else {
            channel.tick(now);
        }
    }

    void end() {
        hasEnded = true;
        clients.values().forEach(client -> client.connection.close());
        clients.clear();
    }

    /** A client of the other node. The listener's methods run on any thread. */
    private final class RemoteClient implements GroupConnection.Listener {
        private final long number;
        private final Queue<Runnable> deliveryChecks = new ConcurrentLinkedQueue<>();
        private final GroupConnection connection;
        private @Nullable ConnectionSettings settings;
        private long closedAt;

        RemoteClient(long number, long groupId, ClientDescription client, long seenIndex) {
            this.number = number;
            this.connection = replicas.open(groupId, client, seenIndex, this);
        }

        ConnectionSettings settings() {
            if (settings == null) {
                throw new IllegalArgumentException("a command has arrived before the settings of its connection");
            }
            return settings;
        }

        void delivered() {
            Runnable task = deliveryChecks.poll();
            if (task != null) {
                task.run();
            }
        }

        @Override
        public void received(List<RecordedOutput> outputs, long index, boolean hasState) {
            for (RecordedOutput output : outputs) {
                if (output.type() == RecordedOutput.Type.DELIVERY_CHECK) {
                    deliveryChecks.add(output.whenSent());
                }
            }
            send(RelayMessageType.OUTPUT, out -> {
                out.outputs(outputs);
                out.number(index);
                out.flag(hasState);
            });
        }

        @Override
        public void retiring() {
            send(RelayMessageType.RETIRING, out -> {});
        }

        @Override
        public void ended(GroupConnection.EndReason reason) {
            send(RelayMessageType.ENDED, out -> out.choice(reason));
        }

        void send(RelayMessageType type, Consumer<RelayMessageWriter> body) {
            RelayMessageWriter out = new RelayMessageWriter(number);
            out.begin(type);
            body.accept(out);
            ByteBuffer message = out.take();
            context.post(() -> {
                if (!hasEnded) {
                    channel.add(message);
                    context.flushAfterBatch(channel);
                }
            });
        }
    }
}
