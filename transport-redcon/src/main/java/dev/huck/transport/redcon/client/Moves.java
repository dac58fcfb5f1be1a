package dev.huck.transport.redcon.client;

import dev.huck.raft.api.internal.HostPort;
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
public final class Moves {
    /** The kind of address that a client wants in a {@code MOVING} message. */
    enum Endpoint {
        /** The client has not enabled notifications. */
        UNWANTED,
        /** The client wants an IP address. */
        IP,
        /** The client wants a host name, which TLS can verify. */
        NAME,
        /** The client wants no address, only the request to reconnect. */
        NONE;

        /** Parses an endpoint type such as {@code external-fqdn}. */
        static Endpoint of(String type) {
            return type.endsWith("-fqdn") ? NAME : type.equals("none") ? NONE : IP;
        }
    }

    private static final long LOOK_MILLIS = 20;

    private final Clients clients;
    private final AtomicLong sent = new AtomicLong();

    public Moves(Clients clients) {
        this.clients = clients;
    }

    /**
     * Asks the clients that have enabled notifications to move to another node.
     *
     * @param name the other node's advertised address
     * @param place the other node's address, with the host resolved to an IP address
     * @param within the time within which the clients should move
     * @param later schedules the checks whether the clients have disconnected
     * @return completed when the clients have disconnected, or the time has passed
     */
    public CompletionStage<Void> move(HostPort name, HostPort place, Duration within, Later later) {
        long number = sent.incrementAndGet();
        List<RespConnection> moving = clients.oldestFirst().stream()
                .filter(client -> client.info().endpoint() != Endpoint.UNWANTED
                        && client.info().protocol() == 3)
                .toList();
        for (RespConnection client : moving) {
            Endpoint wanted = client.info().endpoint();
            HostPort to = wanted == Endpoint.NAME ? name : place;
            client.push(message(reply -> {
                reply.push(4);
                reply.text("MOVING");
                reply.integer(number);
                reply.integer(Math.max(1, within.toSeconds()));
                if (wanted == Endpoint.NONE) {
                    reply.nil();
                } else {
                    reply.text(to.toString());
                }
            }));
        }
        CompletableFuture<Void> gone = new CompletableFuture<>();
        look(moving, System.nanoTime() + within.toNanos(), later, gone);
        return gone;
    }

    /** Runs a task after a delay. */
    @FunctionalInterface
    public interface Later {
        void schedule(Runnable task, long delay, TimeUnit unit);
    }

    private static void look(List<RespConnection> moving, long until, Later later, CompletableFuture<Void> gone) {
        if (System.nanoTime() - until >= 0
                || moving.stream().noneMatch(client -> client.socket().isOpen())) {
            gone.complete(null);
        } else {
            later.schedule(() -> look(moving, until, later, gone), LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private static ReplyBuffer message(Consumer<ReplyBuffer> writer) {
        ReplyBuffer message = new ReplyBuffer(Integer.MAX_VALUE, () -> Long.MAX_VALUE);
        message.resp3(true);
        writer.accept(message);
        return message;
    }
}
