package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.SharedBudget;
import dev.huck.transport.redcon.io.IoThreads;
import dev.huck.transport.redcon.io.LongWork;
import dev.huck.transport.redcon.io.Reason;
import dev.huck.transport.redcon.resp.ProtocolException;
import dev.huck.transport.redcon.resp.RequestDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler for a RESP client: decodes and dispatches all commands of a socket read, then ends the batch. Also
 * enforces the timeout for partial commands.
 */
public final class RespHandler extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(RespHandler.class);

    /**
     * A partial command that needs more memory than this is charged to the budget before the allocation; a smaller one
     * afterwards.
     */
    private static final int LARGE = 256 << 10;

    /** How often to check whether a half-closed client is still connected. */
    private static final long HALF_CLOSED_MILLIS = 100;

    private final Conversation conversation;
    private final RespConnection connection;
    private final Clients clients;
    private final LongWork longWork;
    /** Creates the handler that replaces this handler when another protocol takes over the connection. */
    private final Function<Takeover, ChannelHandler> successor;

    private final RequestDecoder decoder;
    private final long partialNanos;
    private Runnable endOfBatch = () -> {};

    /** The bytes of input that are currently charged to the budget with {@link SharedBudget#account}. */
    private int accounted;

    /**
     * Data that was read although reading was disabled: Netty's {@code epoll} reads everything once a client has half
     * closed. The data is processed when reading resumes.
     */
    private final ArrayDeque<ByteBuf> early = new ArrayDeque<>();

    private int earlyBytes;
    /** The command that waits for the end of {@code CLIENT PAUSE}; null for none. */
    private @Nullable Command held;

    private boolean inputEnded;
    /**
     * The number of socket reads since the last batch ended. It exceeds one only when {@code epoll} drains a
     * half-closed connection.
     */
    private int reads;

    /**
     * When the first bytes of the partial command arrived; 0 for none. The same timeout limits a refused transaction,
     * because a client that never ends the transaction would otherwise be refused forever.
     */
    private long midwaySince;

    /**
     * Whether a check of {@link #midwaySince} is scheduled. There is at most one check per timeout period, however busy
     * the client is.
     */
    private boolean watched;

    public RespHandler(
            Conversation conversation,
            Clients clients,
            LongWork longWork,
            Options options,
            Function<Takeover, ChannelHandler> successor) {
        this.conversation = conversation;
        this.connection = conversation.connection();
        this.clients = clients;
        this.successor = successor;
        this.longWork = longWork;
        this.decoder = new RequestDecoder(options.maxArguments(), options.maxCommandBytes());
        this.partialNanos = options.partialCommandTimeout().toNanos();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        connection.whenSentAway(() -> {
            if (!isOver() && conversation.isOnlyAnswered()) {
                conversation.end(sink -> {});
                conversation.flush();
            }
        });
        connection.whenUnpaused(() -> unpause(context));
        clients.add(connection);
        endOfBatch = () -> endBatch(context);
        connection.whenReading(() -> takeEarly(context));
        connection.whenTakenOver(takeover -> handOver(context, takeover));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (reads > 0) {
            endBatch(context); // Gives the engine a chance to pause reading.
        }
        reads++;
        if (isOver() || connection.reading()) {
            takeAndRelease(context, in);
        } else {
            early.add(in);
            earlyBytes += in.readableBytes();
            account(decoder.held());
        }
    }

    private void takeAndRelease(ChannelHandlerContext context, ByteBuf in) {
        try {
            if (!isOver()) {
                connection.socket().active();
                take(context, in);
            }
        } finally {
            in.release();
        }
    }

    /** Whether further data is discarded. */
    private boolean isOver() {
        return conversation.ended() || connection.stopped();
    }

    /** Processes the deferred input after reading has resumed. */
    private void takeEarly(ChannelHandlerContext context) {
        while (!early.isEmpty() && connection.reading()) {
            ByteBuf in = early.remove();
            earlyBytes -= in.readableBytes();
            takeAndRelease(context, in);
            endBatch(context);
        }
        if (early.isEmpty() && held == null && inputEnded) {
            inputEnded = false;
            endInput(context);
        }
    }

    private void take(ChannelHandlerContext context, ByteBuf in) {
        int needed = decoder.heldWith(in.readableBytes());
        if (needed > LARGE && !account(needed)) {
            return;
        }
        if (decoder.needsLongArray(in.readableBytes())) {
            makeRoom(context, in);
            return;
        }
        decoder.append(in);
        try {
            Command command = next();
            while (command != null && !isHeld(context, command)) {
                conversation.take(command);
                if (!conversation.transaction().isOpen()) {
                    midwaySince = 0;
                }
                command = goesOn() ? next() : null;
            }
            decoder.trim();
            account(decoder.held());
        } catch (ProtocolException e) {
            log.debug("closing client {}: its input is not valid RESP", connection.remote());
            end(e.reply());
        }
    }

    /** Holds back a command, and all input after it, if {@code CLIENT PAUSE} applies to the command. */
    private boolean isHeld(ChannelHandlerContext context, Command command) {
        long left = clients.pause().left(conversation, command);
        if (left <= 0) {
            return false;
        }
        held = command;
        putBack(decoder.takeRest());
        connection.paused(true);
        context.executor().schedule(() -> unpause(context), left, TimeUnit.NANOSECONDS);
        return true;
    }

    private void unpause(ChannelHandlerContext context) {
        Command command = held;
        if (command == null) {
            return;
        }
        held = null;
        if (!isHeld(context, command)) { // The pause may have been extended.
            conversation.take(command);
            connection.paused(false);
            endBatch(context);
        }
    }

    private @Nullable Command next() throws ProtocolException {
        decoder.onlyShort(!conversation.isLoggedIn());
        return decoder.next();
    }

    /**
     * Whether to decode the next command. The engine may pause reading in the middle of a socket read; the remaining
     * input is then deferred.
     */
    private boolean goesOn() {
        if (conversation.ended()) {
            return false;
        }
        boolean reading = connection.reading();
        if (!reading) {
            putBack(decoder.takeRest());
        }
        return reading;
    }

    private void putBack(byte[] bytes) {
        if (bytes.length > 0) {
            early.addFirst(Unpooled.wrappedBuffer(bytes));
            earlyBytes += bytes.length;
        }
    }

    /**
     * Hands the connection over to another protocol's handler, together with all bytes not yet decoded. Replies that
     * were already flushed are sent before any output of the new handler.
     */
    private void handOver(ChannelHandlerContext context, Takeover takeover) {
        if (isOver()) {
            connection.close(); // The client has disconnected meanwhile, or this node is stopping.
            return;
        }
        putBack(decoder.takeRest());
        List<ByteBuf> rest = List.copyOf(early);
        early.clear();
        forget();
        connection.leave();
        clients.remove(connection);
        conversation.closed();
        context.pipeline().addLast(successor.apply(takeover));
        rest.forEach(context::fireChannelRead);
        if (inputEnded) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
        context.pipeline().remove(this);
    }

    /** Allocates memory for a long command on another thread, and then processes the pending data. */
    private void makeRoom(ChannelHandlerContext context, ByteBuf in) {
        early.addFirst(in.retain());
        earlyBytes += in.readableBytes();
        connection.allocating(true);
        longWork.run(context, decoder.copyWithRoomFor(in.readableBytes()), room -> {
            if (!isOver()) {
                decoder.moveTo(room);
            }
            connection.allocating(false);
        });
    }

    /**
     * Charges the partial command and the deferred input to the memory budget. If the budget is exceeded, disconnects
     * the client and returns false.
     */
    private boolean account(int half) {
        int held = half + earlyBytes;
        boolean fits = clients.input().account(accounted, held);
        accounted = held;
        connection.info().half(held);
        if (!fits) {
            log.warn("closing client {}: partially received commands use too much memory", connection.remote());
            end("BUSY partially received commands use too much memory (--memory-budget); try again later");
        }
        return fits;
    }

    private void end(String error) {
        conversation.end(sink -> sink.error(error));
        forget();
    }

    /** Discards the partial command and the deferred input, and releases their memory budget. */
    private void forget() {
        decoder.clear();
        held = null;
        early.forEach(ByteBuf::release);
        early.clear();
        earlyBytes = 0;
        clients.input().account(accounted, 0);
        accounted = 0;
    }

    /**
     * Schedules the end of the batch. The event loop runs that task after reading from its other clients, so the engine
     * is woken once for all of them.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.channel().eventLoop().execute(endOfBatch);
        if (midwaySince == 0 && (decoder.midway() || conversation.transaction().isOpen())) {
            midwaySince = System.nanoTime();
            watchMidway(context, partialNanos);
        }
    }

    private void endBatch(ChannelHandlerContext context) {
        reads = 0;
        try {
            conversation.flush();
        } catch (RuntimeException | Error e) {
            exceptionCaught(context, e); // Netty would swallow an exception thrown by a task.
        }
    }

    private void watchMidway(ChannelHandlerContext context, long nanos) {
        if (!watched && partialNanos > 0) {
            watched = true;
            context.executor().schedule(() -> midway(context), nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void midway(ChannelHandlerContext context) {
        watched = false;
        if (midwaySince == 0 || conversation.ended()) {
            return;
        }
        long now = System.nanoTime();
        // Time during which the server had paused reading does not count towards the timeout.
        long since = Math.max(midwaySince - now, connection.info().readingChangedNanos() - now);
        long left = connection.reading() ? partialNanos + since : partialNanos;
        if (left <= 0) {
            log.debug("closing client {}: its command or transaction was not completed in time", connection.remote());
            context.close();
        } else {
            watchMidway(context, left);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        connection.socket().writabilityChanged();
        connection.updateReading();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            if (early.isEmpty() && held == null) {
                endInput(context);
            } else {
                inputEnded = true;
            }
        }
    }

    private void endInput(ChannelHandlerContext context) {
        if (connection.lingering()) {
            context.close();
            return;
        }
        conversation.inputEnded();
        if (!conversation.ended()) {
            // The client may wait for replies, as {@code printf … | nc} does.
            conversation.end(sink -> {});
            conversation.flush();
        }
        watchHalfClosed(context);
    }

    private static void watchHalfClosed(ChannelHandlerContext context) {
        if (IoThreads.isGone(context.channel())) {
            context.close();
        } else if (context.channel().isOpen()) {
            context.executor().schedule(() -> watchHalfClosed(context), HALF_CLOSED_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        clients.remove(connection);
        forget();
        conversation.closed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, @Nullable Throwable cause) {
        if (Reason.isTheSystems(cause)) {
            log.debug("client {} has disconnected: {}", connection.remote(), Reason.of(cause));
        } else {
            log.error("closing client {}", connection.remote(), cause);
        }
        context.close();
    }
}
