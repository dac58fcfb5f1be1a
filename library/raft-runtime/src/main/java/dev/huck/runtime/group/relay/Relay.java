package dev.huck.runtime.group.relay;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.env.GroupFrames;
import dev.huck.runtime.logging.EngineLogger;
import java.nio.BufferUnderflowException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one link to each node whose replicas this node's clients use, and accepts the links of other nodes. Lost frames are
 * repeated. A link ends when its other end is silent or has restarted; its unanswered commands may then take effect.
 * Thread-safe.
 */
public final class Relay {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /** The node's identity, and its way of sending frames. Thread-safe. */
    public interface Network {
        long clusterId();

        String address();

        /** Sends a frame, which may be lost, repeated or reordered. */
        void send(String address, Lane lane, byte[] frame);
    }

    private record LinkId(String address, long link) {}

    private final RelayContext context;
    private final Network network;
    private final GroupEndpoint replicas;
    private final Runnable onChange;
    private final AtomicLong lastId;
    private final Map<String, OutboundLink> outbound = new ConcurrentSkipListMap<>();
    private final Map<LinkId, InboundLink> inbound = new LinkedHashMap<>();
    private boolean isTicking;
    private volatile boolean isClosed;

    /**
     * @param replicas opens connections to this node's replicas
     * @param firstId from which the ids of links count up; must differ from those of the node's earlier processes
     * @param onChange called when a link to another node has opened or ended
     */
    public Relay(
            NodeEnvironment environment,
            Options options,
            Network network,
            GroupEndpoint replicas,
            long firstId,
            Runnable onChange) {
        this.context = new RelayContext(environment, options, network);
        this.network = network;
        this.replicas = replicas;
        this.onChange = onChange;
        this.lastId = new AtomicLong(firstId);
    }

    /** Returns the open link to a node; otherwise begins to open one, and returns null. */
    public @Nullable GroupEndpoint linkTo(String address) {
        OutboundLink link = outbound.get(address);
        if (link == null && !isClosed) {
            OutboundLink created = new OutboundLink(context, address, lastId.incrementAndGet(), onChange);
            if (outbound.putIfAbsent(address, created) == null) {
                context.post(() -> {
                    created.tick();
                    startTicking();
                });
            }
        }
        return link != null && link.isOpen() ? link : null;
    }

    /** Whether the caller runs on the relay's thread. */
    public boolean isCurrent() {
        return context.thread.isCurrent();
    }

    /** Handles a frame whose group id is {@link GroupFrames#RELAY}. */
    public void received(byte[] bytes) {
        RelayFrame frame = RelayFrame.decode(bytes);
        if (frame != null && frame.clusterId() == network.clusterId()) {
            context.post(() -> handle(frame));
        }
    }

    private void handle(RelayFrame frame) {
        if (isClosed) {
            return;
        }
        try {
            switch (frame.type()) {
                case OPEN -> accept(frame);
                case REQUEST -> handleRequest(frame);
                case OPENED, RESPONSE, RESET -> {
                    OutboundLink link = outbound.get(frame.sender());
                    if (link != null) {
                        link.received(frame);
                    }
                }
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
            LOG.warn("ending the relay to {}, which has sent an invalid message", frame.sender(), e);
            endLinks(frame.sender());
        }
    }

    private void accept(RelayFrame frame) {
        InboundLink link = inbound.computeIfAbsent(
                new LinkId(frame.sender(), frame.link()),
                id -> new InboundLink(context, replicas, id.address(), id.link(), lastId.incrementAndGet()));
        context.send(frame.sender(), RelayFrame.Type.OPENED, frame.link(), link.token);
        startTicking();
    }

    private void handleRequest(RelayFrame frame) {
        InboundLink link = inbound.get(new LinkId(frame.sender(), frame.link()));
        if (link == null || link.token != frame.token()) {
            context.send(frame.sender(), RelayFrame.Type.RESET, frame.link(), frame.token());
        } else {
            link.received(frame);
        }
    }

    /** Ends the links to and from a node whose process has ended. */
    public void unreachable(String address) {
        context.post(() -> endLinks(address));
    }

    private void endLinks(String address) {
        OutboundLink link = outbound.get(address);
        if (link != null && link.isOpen()) {
            link.end();
        }
        inbound.values().stream().filter(each -> each.address.equals(address)).forEach(InboundLink::end);
        removeEnded();
    }

    private void removeEnded() {
        outbound.values().removeIf(OutboundLink::hasEnded);
        inbound.values().removeIf(InboundLink::hasEnded);
    }

    private void startTicking() {
        if (!isTicking) {
            isTicking = true;
            context.thread.schedule(context.tickNanos, () -> context.post(this::tick));
        }
    }

    private void tick() {
        isTicking = false;
        removeEnded();
        outbound.values().forEach(OutboundLink::tick);
        inbound.values().forEach(InboundLink::tick);
        removeEnded();
        if (!outbound.isEmpty() || !inbound.isEmpty()) {
            startTicking();
        }
    }

    /** Ends all links, and tells the other nodes. */
    public void close() {
        isClosed = true;
        context.post(() -> {
            outbound.values().forEach(OutboundLink::end);
            inbound.forEach((id, link) -> {
                link.end();
                context.send(id.address(), RelayFrame.Type.RESET, id.link(), link.token);
            });
            removeEnded();
        });
    }
}
