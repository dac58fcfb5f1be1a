package dev.huck.transport.redcon.client;

import dev.huck.common.HostPort;
import dev.huck.raft.api.Redirect;
import dev.huck.transport.redcon.resp.ReplyBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Sends the {@code MOVING} push message, which asks a client to move to another node, to the clients that have enabled
 * {@code CLIENT MAINT_NOTIFICATIONS}.
 */
public final class MovingPushMessageSender {
    /** The kind of address that a client wants in a {@code MOVING} message. */
    enum MovingEndpointType {
        /** The client has not enabled notifications. */
        UNWANTED,
        /** The client wants an IP address. */
        IP,
        /** The client wants a host name, which TLS can verify. */
        NAME,
        /** The client wants no address, only the request to reconnect. */
        NONE;

        /** Parses an endpoint type such as {@code external-fqdn}. */
        static MovingEndpointType of(String type) {
            return type.endsWith("-fqdn") ? NAME : type.equals("none") ? NONE : IP;
        }
    }

    private static final long POLL_INTERVAL_MILLIS = 20;

    private final ClientRegistry clients;
    private final Redirect redirect;
    private final AtomicLong sequence = new AtomicLong();

    public MovingPushMessageSender(ClientRegistry clients, Redirect redirect) {
        this.clients = clients;
        this.redirect = redirect;
    }

    /**
     * Asks the clients that have enabled notifications to move to another node.
     *
     * @param name the other node's advertised address
     * @param ipAddress the other node's address, with the host resolved to an IP address
     * @param within the time within which the clients should move
     * @param scheduler schedules the checks whether the clients have disconnected
     * @return completed when the clients have disconnected, or the time has passed
     */
    public CompletionStage<Void> notifyClients(
            HostPort name, HostPort ipAddress, Duration within, DelayScheduler scheduler) {
        long number = sequence.incrementAndGet();
        List<RespConnection> moving = clients.oldestFirst().stream()
                .filter(client -> shouldNotify(client.info()))
                .toList();
        for (RespConnection client : moving) {
            MovingEndpointType wanted = client.info().endpoint();
            HostPort to = wanted == MovingEndpointType.NAME ? name : ipAddress;
            client.push(message(reply -> {
                reply.push(4);
                reply.text("MOVING");
                reply.integer(number);
                reply.integer(Math.max(1, within.toSeconds()));
                if (wanted == MovingEndpointType.NONE) {
                    reply.nil();
                } else {
                    reply.text(to.toString());
                }
            }));
        }
        CompletableFuture<Void> gone = new CompletableFuture<>();
        awaitDisconnects(moving, System.nanoTime() + within.toNanos(), scheduler, gone);
        return gone;
    }

    /**
     * A node that forwards may be behind a load balancer, so the client may be unable to reach the other node.
     * node-redis would then try that node forever. It also fails on a message without an address, unless it asked for
     * such a message. So node-redis gets no message, and reconnects to its configured address when it is disconnected.
     *
     * <p>The same holds where clients are redirected with {@code MOVED}. The cluster client of node-redis would move the
     * connection but keep its old topology, and would then hang if the new leader died.
     */
    private boolean shouldNotify(ClientInfo client) {
        if (client.endpoint() == MovingEndpointType.UNWANTED || client.protocol() != 3) {
            return false;
        }
        return (redirect != Redirect.FORWARD && redirect != Redirect.MOVED)
                || client.endpoint() == MovingEndpointType.NONE
                || !client.library().startsWith("node-redis");
    }

    /** Runs a task after a delay. */
    @FunctionalInterface
    public interface DelayScheduler {
        void schedule(Runnable task, long delay, TimeUnit unit);
    }

    private static void awaitDisconnects(
            List<RespConnection> moving, long until, DelayScheduler scheduler, CompletableFuture<Void> gone) {
        if (System.nanoTime() - until >= 0
                || moving.stream().noneMatch(client -> client.socket().isOpen())) {
            gone.complete(null);
        } else {
            scheduler.schedule(
                    () -> awaitDisconnects(moving, until, scheduler, gone),
                    POLL_INTERVAL_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private static ReplyBuffer message(Consumer<ReplyBuffer> writer) {
        ReplyBuffer message = new ReplyBuffer(Integer.MAX_VALUE, () -> Long.MAX_VALUE);
        message.resp3(true);
        writer.accept(message);
        return message;
    }
}
