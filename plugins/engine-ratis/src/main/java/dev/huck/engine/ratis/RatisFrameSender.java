package dev.huck.engine.ratis;

import dev.huck.runtime.env.EventThread;
import java.io.IOException;
import java.net.ConnectException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the relay's frames to the Ratis ports of other nodes, as stale reads of the default group. The frames have their own
 * connections. Closing a failed connection blocks for seconds, so it gets a thread of its own. Thread-safe.
 */
final class RatisFrameSender {
    /** A new connection is costly, and every node regularly sends to a node that is down. */
    private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final EventThread thread;
    private final RatisDivision home;
    private final Consumer<String> unreachable;
    private final ClientId client = ClientId.randomId();
    private final RaftClientRpc rpc;
    /** The connections by the client address of their node. Used on the thread. */
    private final Map<String, Connection> connections = new HashMap<>();

    /** The addresses whose failed connection is being closed; their frames are dropped. Used on the thread. */
    private final Set<String> closing = new HashSet<>();

    private long lastCallId;

    /** @param firstCallId distinguishes the connection from earlier ones to the same node */
    private record Connection(RaftPeer peer, RaftGroupId group, long firstCallId) {}

    /** @param unreachable receives the address of a node whose port refuses connections */
    RatisFrameSender(EventThread thread, RatisDivision home, Consumer<String> unreachable) {
        this.thread = thread;
        this.home = home;
        this.unreachable = unreachable;
        this.rpc = home.server().newRpc(client);
    }

    void send(String address, byte[] frame) {
        thread.execute(() -> transmit(address, frame));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The relay repeats lost frames.
    private void transmit(String address, byte[] frame) {
        Connection connection = closing.contains(address) ? null : connections.computeIfAbsent(address, this::connect);
        if (connection == null) {
            return;
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(connection.peer().getId())
                .setGroupId(connection.group())
                .setCallId(++lastCallId)
                .setType(RaftClientRequest.staleReadRequestType(0))
                .setMessage(PeerRequestHandler.frame(frame))
                .build();
        rpc.sendRequestAsyncUnordered(request).whenComplete((reply, failure) -> {
            if (failure != null) {
                thread.execute(() -> failed(address, connection, failure));
            }
        });
    }

    /** Returns null if no member has the address. */
    private @Nullable Connection connect(String address) {
        RaftGroupId group = home.queryDivision(
                        division -> division.getMemberId().getGroupId())
                .orElse(null);
        for (RaftPeer member : home.members()) {
            if (group != null && RatisMemberId.of(member.getId()).address().equals(address)) {
                rpc.addRaftPeers(List.of(member));
                return new Connection(member, group, lastCallId + 1);
            }
        }
        return null;
    }

    /** All frames in flight fail together, and only the first failure closes the connection. */
    private void failed(String address, Connection connection, Throwable failure) {
        if (connections.remove(address, connection)) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof ConnectException) {
                    unreachable.accept(address);
                    break;
                }
            }
            closing.add(address);
            Thread closer = new Thread(() -> close(address, connection, failure), "huck-ratis-disconnect");
            closer.setDaemon(true);
            closer.start();
        }
    }

    private void close(String address, Connection connection, Throwable failure) {
        try {
            rpc.handleException(connection.peer().getId(), failure, true);
        } finally {
            thread.schedule(RECONNECT_NANOS, () -> closing.remove(address));
        }
    }

    void close() throws IOException {
        thread.close();
        rpc.close();
    }
}
