package dev.huck.transport.redcon.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sits between the socket and Netty's TLS handler, to preserve two things that the handler would lose: a plaintext
 * alert, and the input before an early half-close.
 *
 * <p>OpenSSL's clients reject a certificate with a plaintext alert, although the alert should be encrypted at that
 * point. TLS engines then report a different error, so this filter records the alert.
 *
 * <p>A client may send commands and half-close while its handshake is still running on another thread. On the
 * half-close, Netty's handler would drop the input that it has not decrypted yet. So this filter delays the half-close
 * event until the handshake tasks are done.
 */
final class TlsRecordFilter extends ChannelInboundHandlerAdapter implements Executor {
    /** The number of the alert {@code close_notify}, with which a side closes the connection in an orderly way. */
    static final int CLOSE_NOTIFY = 0;

    private static final int ALERT_RECORD_TYPE = 0x15;
    private static final int ALERT_RECORD_BYTES = 7;

    private final Channel channel;
    private final Executor handshakes;
    private final AtomicInteger pendingTasks = new AtomicInteger();
    private int alert = -1;
    private @Nullable Object deferredShutdown;

    /**
     * Creates the filter for one connection.
     *
     * @param handshakes runs the handshake tasks that are submitted to this filter
     */
    TlsRecordFilter(Channel channel, Executor handshakes) {
        this.channel = channel;
        this.handshakes = handshakes;
    }

    /** The number of the alert that the other side has sent; -1 for none. */
    int alert() {
        return alert;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        int start = in.readerIndex();
        if (in.readableBytes() == ALERT_RECORD_BYTES
                && in.getByte(start) == ALERT_RECORD_TYPE
                && in.getUnsignedShort(start + 3) == 2) {
            alert = in.getUnsignedByte(start + ALERT_RECORD_BYTES - 1);
        }
        context.fireChannelRead(in);
    }

    @Override
    public void execute(Runnable task) {
        pendingTasks.incrementAndGet();
        handshakes.execute(() -> {
            task.run(); // the task also makes the event loop resume decrypting, before the callback below runs
            try {
                channel.eventLoop().execute(this::onTaskDone);
            } catch (RejectedExecutionException e) {
                // the transport was closed in the meantime
            }
        });
    }

    private void onTaskDone() {
        if (pendingTasks.decrementAndGet() == 0 && deferredShutdown != null) {
            ChannelHandlerContext context = channel.pipeline().context(this);
            if (context != null) {
                context.fireUserEventTriggered(deferredShutdown);
            }
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && pendingTasks.get() > 0) {
            deferredShutdown = event;
        } else {
            context.fireUserEventTriggered(event);
        }
    }
}
