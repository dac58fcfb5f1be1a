package dev.huck.raft.api.spi;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Transmits frames between peers and serves clients, on the same port. A transport knows nothing about consensus:
 * frames are opaque, and the transport may lose, repeat and reorder them.
 *
 * <p><b>Security.</b> The engine trusts every frame that it is given. Authenticating peers, TLS and the limits on clients
 * are the transport's duties, which {@link SecurityOption} describes and {@link TransportProvider#securityOptions}
 * declares. The engine checks the listening address, answers {@code AUTH}, and checks the rights of each submitted
 * command.
 */
public interface Transport extends AutoCloseable {

    /**
     * The address on which the transport listens. It is also the node's advertised address and default id, unless
     * {@link dev.huck.raft.api.Options#advertise} is set.
     *
     * @return host:port, with the host as given in the options and the actual port
     */
    String address();

    /**
     * Starts accepting connections. Until then the port is bound but no client or peer is served.
     *
     * @param gateway receives connections and frames
     */
    void start(Gateway gateway);

    /**
     * Sends a frame to a peer, connecting if necessary.
     *
     * <p>A host name is resolved for each connection, and all its addresses are tried.
     *
     * <p><b>Limits.</b> A frame may have up to 576 MiB: 512 for the longest command that a node can be configured to
     * accept, and 64 for the rest. Most are smaller than 2 MiB. The transport limits the bytes that wait in each lane;
     * see {@link Lane}.
     *
     * <p><b>Ordering.</b> Not guaranteed, but frames of one lane usually arrive in order while a connection lasts.
     * <b>Threading.</b> May be called from any thread; never blocks. <b>On failure.</b> The frame is dropped if the
     * peer can't be reached, the lane's queue is full, or the transport is closed. Reconnection attempts back off to at
     * most a second and are logged once per outage.
     *
     * @param address host:port of the peer
     * @param lane the frame's lane
     * @param frame the frame, which must not be modified afterwards
     */
    void send(String address, Lane lane, byte[] frame);

    /**
     * Sends a frame that consists of several parts; otherwise the same as {@link #send(String, Lane, byte[])}. The
     * engine uses it for frames with long commands. By default the parts are copied into one array. A transport that
     * overrides this method saves that copy, which may take hundreds of megabytes for each peer and hold up the
     * engine's heartbeats.
     *
     * @param address host:port of the peer
     * @param lane the frame's lane
     * @param parts the parts in order; neither their bytes nor the buffers' positions may be changed
     */
    default void send(String address, Lane lane, List<ByteBuffer> parts) {
        ByteBuffer frame = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).reduce(0, Math::addExact));
        parts.forEach(part -> frame.put(part.duplicate()));
        send(address, lane, frame.array());
    }

    /**
     * Sends a frame of a group other than the default group; otherwise the same as {@link #send(String, Lane, List)},
     * which is called by default. A transport may override this method to share a lane fairly, so that groups with much
     * to send do not delay the others. Only the frames of one group should keep their order.
     *
     * @param address host:port of the peer
     * @param lane the frame's lane
     * @param group the group's id, which is positive
     * @param parts the parts in order; neither their bytes nor the buffers' positions may be changed
     */
    default void send(String address, Lane lane, long group, List<ByteBuffer> parts) {
        send(address, lane, parts);
    }

    /**
     * Sends a frame of about 10 kB that tests whether large packets reach a peer; otherwise the same as
     * {@link #send(String, Lane, byte[])}, which is called by default. A transport should use a connection that carries
     * nothing else: a lost probe then holds up no other frame, and other frames delay no probe.
     *
     * @param address host:port of the peer
     * @param frame the frame; must not be changed afterwards
     */
    default void sendProbe(String address, byte[] frame) {
        send(address, Lane.APPEND, frame);
    }

    /**
     * Resolves a host name to all its addresses. A host name may have several addresses with a different node at each,
     * while {@link #send} reaches only one of them.
     *
     * <p><b>Threading.</b> May be called from any thread; never blocks. <b>On failure.</b> The list is empty if the
     * name can't be resolved (yet).
     *
     * @param address host:port
     * @return completed with addresses for {@link #send}, each for a single node
     */
    default CompletionStage<List<String>> places(String address) {
        return CompletableFuture.completedFuture(List.of(address));
    }

    /**
     * The commands that the transport handles itself, such as {@code HELLO}, for {@code COMMAND}. The engine
     * answers {@code AUTH} unless it is among them.
     *
     * @return the commands' descriptions
     */
    Collection<CommandSpec> commands();

    /**
     * The transport's settings that can be changed at run time, for {@code CONFIG}.
     *
     * @return none by default
     */
    default Collection<LiveSetting> settings() {
        return List.of();
    }

    /**
     * The transport's counters for {@code INFO stats}, under Redis's names, such as {@code total_net_input_bytes}. They
     * never decrease.
     *
     * <p><b>Threading.</b> May be called from any thread; never blocks.
     *
     * @return none by default
     */
    default Map<String, Long> statistics() {
        return Map.of();
    }

    /**
     * Runs a command that another node's transport has passed to {@link dev.huck.raft.api.redis.RedisSession#replyAfterAskingPeers}, for this node's
     * clients. The other node has checked its client's permissions.
     *
     * <p><b>Threading.</b> May be called from any thread; never blocks. <b>On failure.</b> If this method throws, the
     * other node gets no answer.
     *
     * @param command the command
     * @return this node's part of the reply; empty by default
     */
    default String answerPeer(Command command) {
        return "";
    }

    /**
     * Asks the clients that have enabled maintenance notifications to move to another node, because that node leads or
     * this node will stop. Such clients connect to the other node while their pending commands complete.
     *
     * <p><b>Threading.</b> May be called from any thread; never blocks.
     *
     * @param address host:port of the other node
     * @param within the time within which the clients should have disconnected
     * @return completed when the clients have disconnected, or that time has passed
     */
    default CompletionStage<Void> moveClients(String address, Duration within) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Closes each client's connection once all its commands are answered, so that the clients search for the leader
     * again. Connections that {@linkplain dev.huck.raft.api.redis.RedisSession#listens receive pushed messages} stay open.
     */
    default void leaveClients() {}

    /**
     * When the TLS certificate in use expires, or one of its issuers if that is earlier. The node exports the time as a
     * metric.
     *
     * <p><b>Threading.</b> May be called from any thread; never blocks.
     *
     * @return empty without TLS, and by default
     */
    default Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    /** Stops accepting client connections and reading commands. Pending replies are still sent. */
    void stopClients();

    /** Closes every connection and the port. Idempotent. */
    @Override
    void close();
}
