package dev.huck.transport.redcon.service;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.SocketErrors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler for a client of a protocol other than RESP: passes the client's bytes to the protocol's
 * {@code ByteHandler}, called the service. Used only on the event loop.
 */
public final class NonRespProtocolHandler extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(NonRespProtocolHandler.class);

    private final ClientSocket socket;
    private final NonRespConnection connection;
    private final BooleanSupplier stopped;
    private final Function<ByteConnection, ByteHandler> opener;
    private ByteHandler service = bytes -> {};

    /** Input that was read although the service has paused reading. */
    private final ArrayDeque<ByteBuf> deferredInput = new ArrayDeque<>();

    private boolean inputEnded;
    private boolean ending;
    private boolean failed;

    /**
     * Creates the handler for one connection.
     *
     * @param stopped returns whether the node has stopped serving clients
     * @param opener opens the service
     * @param client opens the in-process client through which the service sends commands
     */
    public NonRespProtocolHandler(
            ClientSocket socket,
            Gateway gateway,
            BooleanSupplier stopped,
            Function<ByteConnection, ByteHandler> opener,
            Supplier<Client> client) {
        this.socket = socket;
        this.connection = new NonRespConnection(socket, gateway, client, this::update);
        this.stopped = stopped;
        this.opener = opener;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        socket.setReading(true); // the engine may have paused reading before a takeover
        socket.outbox().whenCaughtUp(this::writable);
        socket.busyWhile(this::isExemptFromIdleTimeout);
        callService(() -> service = opener.apply(connection));
    }

    private boolean isExemptFromIdleTimeout() {
        boolean[] isExempt = {false};
        callService(() -> isExempt[0] = service.isExemptFromIdleTimeout());
        return isExempt[0];
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        deferredInput.add((ByteBuf) message);
        deliverInput();
        if (!deferredInput.isEmpty()) {
            // Pause the socket only when input piles up. Most services pause for each request, and few clients send the
            // next request before the reply.
            socket.setReading(false);
        }
    }

    private void deliverInput() {
        while (!deferredInput.isEmpty() && (isDiscardingInput() || connection.isReading())) {
            ByteBuf in = deferredInput.remove();
            try {
                if (!isDiscardingInput()) {
                    socket.markActive();
                    callService(() -> service.received(in.nioBuffer()));
                }
            } finally {
                in.release();
            }
        }
        if (deferredInput.isEmpty() && inputEnded && connection.isReading() && !connection.isEnded()) {
            // A client that has only closed its sending side can't be distinguished from a client that has gone.
            connection.close();
        }
    }

    /** Whether the client's input is discarded. */
    private boolean isDiscardingInput() {
        return failed || connection.isEnded() || stopped.getAsBoolean();
    }

    /** Called when the service has paused or resumed reading, or ended the connection. */
    private void update() {
        socket.setReading(connection.isReading() || connection.isEnded());
        if (connection.isEnded() && !ending && socket.isOpen()) {
            ending = true;
            socket.closeLingering();
        }
        deliverInput();
    }

    /** Calls the service. An exception from the service closes only this connection. */
    private void callService(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            if (!failed) {
                failed = true;
                log.error("closing client {}: its service failed", socket.remote(), e);
            }
            socket.kill();
        }
    }

    private void writable() {
        if (connection.isWritable()) { // The connection is not writable if it was closed meanwhile.
            callService(service::writable);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        socket.writabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            if (ending) {
                context.close();
            } else {
                inputEnded = true;
                deliverInput();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        deferredInput.forEach(ByteBuf::release);
        deferredInput.clear();
        callService(service::closed);
        connection.closed(); // This call comes last, so that the service can still send a final command.
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (SocketErrors.isConnectionError(cause)) {
            log.debug("client {} has disconnected: {}", socket.remote(), SocketErrors.describe(cause));
        } else {
            log.error("closing client {}", socket.remote(), cause);
        }
        context.close();
    }
}
