package dev.huck.transport.redcon.peer;

import dev.huck.raft.api.spi.Gateway;
import dev.huck.transport.redcon.io.LargeMessageExecutor;
import dev.huck.transport.redcon.io.SocketErrors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving side of a peer link. A frame's buffer grows with the bytes that have arrived, not with the length that
 * the frame announces.
 */
public final class PeerReceiver extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(PeerReceiver.class);
    private static final int HEADER_BYTES = 4;
    private static final int INITIAL_FRAME_BYTES = 64 << 10;

    private final Gateway gateway;
    private final String remote;
    private final int maxFrameBytes;
    private final LargeMessageExecutor largeMessageExecutor;
    private final Consumer<String> onPeerHeard;

    /** Data that was read but not processed yet. */
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();

    /** Whether {@link LargeMessageExecutor} is busy with a frame of this connection. Later input waits until that frame is done. */
    private boolean busy;

    private int headerBytes;
    private int header;

    /** The current frame. Its array grows as data arrives. */
    private byte[] frame = {};

    private int length = -1;
    private int filled;
    private boolean acknowledging;

    /** The peer's address, once it is known. */
    private @Nullable String sender;

    /** Whether the last frame was for another node. */
    private boolean misdirected;

    /** The engine's answer to a frame: the sender's address, if known, and whether the frame was for this node. */
    private record DeliveryResult(@Nullable String sender, boolean isOurs) {}

    /**
     * Creates the receiving side of a link whose greeting was accepted.
     *
     * @param remote the remote address, for logs
     * @param maxFrameBytes maximum bytes of a frame
     * @param largeMessageExecutor allocates and delivers large frames
     * @param onPeerHeard receives the peer's address when it becomes known, and once a second while the peer sends
     */
    public PeerReceiver(
            Gateway gateway,
            String remote,
            int maxFrameBytes,
            LargeMessageExecutor largeMessageExecutor,
            Consumer<String> onPeerHeard) {
        this.largeMessageExecutor = largeMessageExecutor;
        this.onPeerHeard = onPeerHeard;
        this.gateway = gateway;
        this.remote = remote;
        this.maxFrameBytes = maxFrameBytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        waiting.add((ByteBuf) message);
        processInput(context);
    }

    private void processInput(ChannelHandlerContext context) {
        while (!busy && !waiting.isEmpty()) {
            ByteBuf in = waiting.element();
            if (!in.isReadable()) {
                waiting.remove().release();
            } else if (length < 0) {
                readHeader(context, in);
            } else {
                readBody(context, in);
            }
            if (length == filled && !busy) {
                complete(context);
            }
        }
    }

    /** Stops reading, runs a task on the executor for large messages, and continues with the task's result. */
    private <T> void runOffThread(ChannelHandlerContext context, Supplier<T> work, Consumer<T> then) {
        busy = true;
        context.channel().config().setAutoRead(false);
        largeMessageExecutor.run(context, work, result -> {
            busy = false;
            then.accept(result);
            processInput(context);
            if (!busy) {
                context.channel().config().setAutoRead(true);
            }
        });
    }

    private void readHeader(ChannelHandlerContext context, ByteBuf in) {
        header = header << 8 | in.readUnsignedByte();
        if (++headerBytes < HEADER_BYTES) {
            return;
        }
        if (header < 0 || header > maxFrameBytes) {
            log.warn("closing the link of peer {}: invalid frame length {}", remote, Integer.toUnsignedString(header));
            in.skipBytes(in.readableBytes());
            headerBytes = 0;
            context.close();
            return;
        }
        length = header;
        filled = 0;
        headerBytes = 0;
        frame = new byte[Math.min(length, Math.max(INITIAL_FRAME_BYTES, in.readableBytes()))];
    }

    private void readBody(ChannelHandlerContext context, ByteBuf in) {
        int part = Math.min(in.readableBytes(), length - filled);
        if (filled + part > frame.length) {
            byte[] begun = frame;
            int capacity =
                    (int) Math.min(length, Math.max(filled + part, LargeMessageExecutor.grownLength(begun.length)));
            if (capacity > LargeMessageExecutor.LARGE_BYTES) {
                runOffThread(context, () -> Arrays.copyOf(begun, capacity), grown -> frame = grown);
                return;
            }
            frame = Arrays.copyOf(begun, capacity);
        }
        in.readBytes(frame, filled, part);
        filled += part;
    }

    private void complete(ChannelHandlerContext context) {
        byte[] whole = frame;
        frame = new byte[0];
        length = -1;
        filled = 0;
        if (whole.length > LargeMessageExecutor.LARGE_BYTES) {
            runOffThread(context, () -> deliver(whole), this::onDelivered);
        } else {
            onDelivered(deliver(whole));
        }
    }

    private DeliveryResult deliver(byte[] whole) {
        String[] speaker = new String[1];
        boolean isOurs = gateway.received(whole, address -> speaker[0] = address);
        return new DeliveryResult(speaker[0], isOurs);
    }

    private void onDelivered(DeliveryResult frame) {
        misdirected = !frame.isOurs;
        if (frame.sender != null && !frame.sender.equals(sender)) {
            sender = frame.sender;
            onPeerHeard.accept(frame.sender);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!acknowledging) {
            acknowledging = true;
            context.executor()
                    .schedule(() -> acknowledge(context), PeerProtocol.ACK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void acknowledge(ChannelHandlerContext context) {
        acknowledging = false;
        if (sender != null) {
            onPeerHeard.accept(sender);
        }
        // Frames for another node are not acknowledged, so that their sender tries another address.
        if (context.channel().isActive() && !misdirected) {
            context.writeAndFlush(context.alloc().buffer(1).writeByte(PeerProtocol.ACK));
        }
        if (busy && context.channel().isActive()) {
            // Keep acknowledging while reading is paused, so that the peer does not consider this node gone.
            channelReadComplete(context);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            context.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        frame = new byte[0];
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (SocketErrors.isConnectionError(cause)) {
            log.debug("the link from peer {} was lost: {}", remote, SocketErrors.describe(cause));
        } else {
            log.error("closing the link of peer {}", remote, cause);
        }
        context.close();
    }
}
