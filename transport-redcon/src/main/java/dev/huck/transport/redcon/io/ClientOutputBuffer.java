package dev.huck.transport.redcon.io;

import io.netty.buffer.ByteBuf;
import io.netty.channel.socket.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bytes that wait to be sent to a client. Other threads add bytes, and the event loop sends everything added so far
 * in one write. A client that leaves too many bytes unread is disconnected.
 */
public final class ClientOutputBuffer {
    private static final Logger log = LoggerFactory.getLogger(ClientOutputBuffer.class);

    /**
     * While the client does not read, this many bytes are coalesced before Netty gets them. Netty needs a few hundred
     * bytes of uncounted memory for each write, and the engine may push one short message at a time. Buffers grow to
     * powers of two, so the value is slightly below a power of two.
     */
    private static final int COALESCE_BYTES = 60 << 10;

    /** A client counts as slow while more bytes than this are waiting for it. */
    private static final int SLOW_CLIENT_THRESHOLD_BYTES = 64 << 10;

    private final ClientSocket socket;
    private final SocketChannel channel;
    private final ReplySender sender;
    private final long maxUnreadBytes;
    private final ClientOutputMemoryBudget budget;

    /** Bytes that were added and not yet accepted by the socket. */
    private final AtomicLong unsent = new AtomicLong();

    /**
     * The bytes that the event loop has not taken yet. The thread that removes the buffer from this reference owns it.
     */
    private final AtomicReference<ByteBuf> added = new AtomicReference<>();

    /** The size of {@link #added} after the last addition. Used by the same thread as {@link #add}. */
    private int pendingBytes;

    /** Whether a {@link #drain} is scheduled that will see bytes added now. */
    private final AtomicBoolean draining = new AtomicBoolean();

    private final Runnable drain = this::drain;
    private final Runnable release = this::release;
    private final AtomicBoolean dropped = new AtomicBoolean();

    /** Used only on the event loop. */
    private Runnable whenCaughtUp = () -> {};

    /**
     * The total number of bytes passed to {@link #add}, including dropped bytes. Used by the same thread as that
     * method.
     */
    private long offered;

    /** The total number of bytes that the socket has accepted. Used only on the event loop. */
    private long sent;

    /** The tasks that wait for bytes to be sent, in the order in which they are due. Used only on the event loop. */
    private final Queue<AfterSendTask> tasks = new ArrayDeque<>(0);

    private record AfterSendTask(long bytes, Runnable task) {}

    /**
     * Creates an empty output buffer for a client. Call only on the event loop.
     *
     * @param maxUnreadBytes the maximum number of bytes that the client may leave unread
     * @param budget the memory budget for the unread replies of all clients
     */
    ClientOutputBuffer(
            ClientSocket socket, SocketChannel channel, long maxUnreadBytes, ClientOutputMemoryBudget budget) {
        this.socket = socket;
        this.channel = channel;
        this.sender = ReplySender.of(channel.eventLoop());
        this.maxUnreadBytes = maxUnreadBytes;
        this.budget = budget;
        channel.closeFuture().addListener(closed -> release());
    }

    /**
     * Adds bytes, to be sent by {@link #send} or {@link #sendSoon}. The bytes are dropped if the connection is closed,
     * or if they exceed a limit, which closes the connection. Call from one thread at a time.
     *
     * @param bytes writes exactly {@code length} bytes
     */
    public void add(int length, Consumer<ByteBuf> bytes) {
        offered += length;
        if (!channel.isOpen()) {
            return;
        }
        // Charge the budget before allocating the memory.
        if (!charge(length)) {
            refund(length);
            return;
        }
        // While this thread holds the buffer, the event loop finds none; the drain that is requested afterwards sends
        // it.
        ByteBuf waiting = added.getAndSet(null);
        ByteBuf target = waiting != null ? waiting : channel.alloc().directBuffer(length);
        bytes.accept(target);
        pendingBytes = target.readableBytes();
        added.set(target);
    }

    /**
     * Sends the added bytes; immediately if called on the event loop. Call from the same thread as {@link #add}.
     *
     * @param replies the number of replies that the bytes hold
     */
    public void send(int replies) {
        if (channel.eventLoop().inEventLoop()) {
            drain();
        } else if (needsDrain()) {
            sender.add(drain, release, replies);
        }
    }

    /**
     * Schedules sending the added bytes, together with any bytes added before the event loop runs. Call from the same
     * thread as {@link #add}.
     */
    public void sendSoon() {
        if (needsDrain()) {
            socket.runLater(drain);
        }
    }

    /** Whether the caller must schedule a {@link #drain}. */
    private boolean needsDrain() {
        // Bytes that stay here are sent when the channel becomes writable again, or released when it is closed.
        boolean stays = pendingBytes < COALESCE_BYTES && channel.isOpen() && !channel.isWritable();
        return !stays && !draining.getAndSet(true);
    }

    /**
     * Runs a task once the socket has accepted all bytes added so far; never if some are dropped. Call from the same
     * thread as {@link #add}.
     */
    public void whenSent(Runnable task) {
        if (!isDropped()) {
            AfterSendTask waiting = new AfterSendTask(offered, task);
            socket.runOnEventLoop(() -> {
                tasks.add(waiting);
                runDueTasks();
            });
        }
    }

    private void runDueTasks() {
        while (!tasks.isEmpty() && tasks.element().bytes <= sent) {
            tasks.remove().task.run();
        }
    }

    /** Passes the added bytes to Netty. Call only on the event loop. */
    void drain() {
        // Reset the flag before taking the buffer, so that later additions schedule their own drain.
        draining.set(false);
        ByteBuf waiting = added.getAndSet(null);
        if (waiting != null) {
            socket.markActive();
            int bytes = waiting.readableBytes();
            channel.writeAndFlush(waiting).addListener(taken -> {
                if (taken.isSuccess()) {
                    sent += bytes;
                    runDueTasks();
                }
                if (refund(bytes)) {
                    whenCaughtUp.run();
                }
            });
        }
    }

    /**
     * Charges new bytes to the output budget, and disconnects the client if it has too many unread bytes. The new bytes
     * do not count towards the client's own limit, because the client has had no time to read them.
     */
    private boolean charge(int bytes) {
        long before = unsent.getAndAdd(bytes);
        long now = before + bytes;
        boolean fits = budget.account(before, now);
        if (before <= SLOW_CLIENT_THRESHOLD_BYTES && now > SLOW_CLIENT_THRESHOLD_BYTES) {
            budget.updateSlowClients(this);
        }
        boolean shared = fits || before > maxUnreadBytes || budget.evictSlowClients(this, bytes);
        if (before > maxUnreadBytes) {
            overflow(now, "more than --max-output");
        } else if (!shared) {
            overflow(now, "and all clients together more than --memory-budget");
        }
        return shared && before <= maxUnreadBytes;
    }

    /** Releases the budget of bytes that were sent or dropped; returns whether the client has thereby caught up. */
    private boolean refund(int bytes) {
        long before = unsent.getAndAdd(-bytes);
        long now = before - bytes;
        budget.account(before, now);
        boolean caughtUp = before > SLOW_CLIENT_THRESHOLD_BYTES && now <= SLOW_CLIENT_THRESHOLD_BYTES;
        if (caughtUp) {
            budget.updateSlowClients(this);
        }
        return caughtUp;
    }

    /** Discards the bytes that the event loop has not taken. Called when the connection is closed. */
    void release() {
        ByteBuf waiting = added.getAndSet(null);
        if (waiting != null) {
            refund(waiting.readableBytes());
            waiting.release();
        }
    }

    /** Disconnects the client because it has too many unread bytes. */
    public void overflow(long bytes, String limit) {
        if (!dropped.getAndSet(true) && channel.isOpen()) {
            log.warn("closing client {}: {} bytes of replies are unread, {}", socket.remote(), bytes, limit);
            channel.close();
        }
    }

    /** Whether the client is being disconnected because of its unread bytes. May be called from any thread. */
    boolean isDropped() {
        return dropped.get();
    }

    /** The most bytes that can wait to be sent, if none wait for other clients. May be called from any thread. */
    public long maxBytes() {
        return budget.limit();
    }

    /** The number of bytes that wait to be sent. May be called from any thread. */
    public long unsent() {
        return unsent.get();
    }

    /** Whether the client reads fast enough. May be called from any thread. */
    public boolean isKeepingUp() {
        return unsent.get() <= SLOW_CLIENT_THRESHOLD_BYTES;
    }

    /** Sets a task that runs whenever {@link #isKeepingUp} becomes true again. Call only on the event loop. */
    public void whenCaughtUp(Runnable task) {
        whenCaughtUp = task;
    }
}
