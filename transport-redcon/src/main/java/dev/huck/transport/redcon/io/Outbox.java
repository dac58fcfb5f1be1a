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
 * The bytes that wait to be sent to a client. Other threads add them, and the event loop sends everything added so far in one
 * write. A client that leaves too many unread is disconnected.
 */
public final class Outbox {
    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    /**
     * While the client does not read, this many bytes are gathered before Netty gets them. It needs a few hundred bytes of
     * memory for each write, which nobody counts, and the engine may push one short message at a time. Buffers grow to powers
     * of two, so it is a little less than one.
     */
    private static final int GATHERED = 60 << 10;

    /** A client reads fast enough while no more bytes than this wait for it. */
    private static final int AHEAD = 64 << 10;

    private final ClientSocket socket;
    private final SocketChannel channel;
    private final long most;
    private final Unread budget;

    /** Bytes that were added and not yet accepted by the socket. */
    private final AtomicLong unsent = new AtomicLong();

    /** What the event loop has not taken yet. The thread that takes it owns it. */
    private final AtomicReference<ByteBuf> added = new AtomicReference<>();

    /** Bytes in there when something was last added. Same thread as {@link #add}. */
    private int gathered;

    /** Whether a {@link #drain} is scheduled that will see what is added now. */
    private final AtomicBoolean draining = new AtomicBoolean();

    private final Runnable drain = this::drain;
    private final AtomicBoolean dropped = new AtomicBoolean();

    /** Event loop only. */
    private Runnable whenRead = () -> {};

    /** All bytes that were added, or dropped instead. Same thread as {@link #add}. */
    private long offered;

    /** All bytes that the socket has accepted. Event loop only. */
    private long sent;

    /** In the order in which they are due. Event loop only. */
    private final Queue<AfterSending> tasks = new ArrayDeque<>(0);

    private record AfterSending(long bytes, Runnable task) {}

    /**
     * Creates an empty one.
     *
     * @param most bytes that the client may leave unread
     * @param budget memory for what all clients leave unread
     */
    Outbox(ClientSocket socket, SocketChannel channel, long most, Unread budget) {
        this.socket = socket;
        this.channel = channel;
        this.most = most;
        this.budget = budget;
        channel.closeFuture().addListener(closed -> release());
    }

    /**
     * Adds bytes, to be sent by {@link #send} or {@link #sendSoon}. They are dropped if the connection is closed, which
     * may be because of them. One thread at a time.
     *
     * @param bytes writes exactly {@code length} bytes
     */
    public void add(int length, Consumer<ByteBuf> bytes) {
        offered += length;
        if (!channel.isOpen()) {
            return;
        }
        // Accounted for before the memory is allocated.
        if (!hold(length)) {
            free(length);
            return;
        }
        // While this thread holds the buffer, the event loop finds nothing; the drain requested after this does.
        ByteBuf waiting = added.getAndSet(null);
        ByteBuf target = waiting != null ? waiting : channel.alloc().directBuffer(length);
        bytes.accept(target);
        gathered = target.readableBytes();
        added.set(target);
    }

    /** Sends what was added; on the event loop at once. Same thread as {@link #add}. */
    public void send() {
        if (channel.eventLoop().inEventLoop()) {
            drain();
        } else {
            sendSoon();
        }
    }

    /** Sends what was added, with what is added until the event loop gets to it. Same thread as {@link #add}. */
    public void sendSoon() {
        // What stays is sent when the channel becomes writable again, or released when it is closed.
        boolean stays = gathered < GATHERED && channel.isOpen() && !channel.isWritable();
        if (!stays && !draining.getAndSet(true)) {
            socket.later(drain);
        }
    }

    /** Runs a task once the socket has accepted all that was added; never if it does not. Same thread as {@link #add}. */
    public void whenSent(Runnable task) {
        if (!isDropped()) {
            AfterSending waiting = new AfterSending(offered, task);
            socket.run(() -> {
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

    /** Passes on to Netty what was added. Event loop only. */
    void drain() {
        draining.set(false); // before taking data, so that what is added later schedules a drain of its own
        ByteBuf waiting = added.getAndSet(null);
        if (waiting != null) {
            socket.active();
            int bytes = waiting.readableBytes();
            channel.writeAndFlush(waiting).addListener(taken -> {
                if (taken.isSuccess()) {
                    sent += bytes;
                    runDueTasks();
                }
                if (free(bytes)) {
                    whenRead.run();
                }
            });
        }
    }

    /**
     * Accounts for bytes being sent. Disconnects the client if there are too many; data that it had no time to read
     * does not count.
     */
    private boolean hold(int bytes) {
        long before = unsent.getAndAdd(bytes);
        long now = before + bytes;
        boolean fits = budget.account(before, now);
        if (before <= AHEAD && now > AHEAD) {
            budget.changed(this);
        }
        boolean shared = fits || before > most || budget.makeRoom(this, bytes);
        if (before > most) {
            overflow(now, "more than --max-output");
        } else if (!shared) {
            overflow(now, "and all clients together more than --memory-budget");
        }
        return shared && before <= most;
    }

    /** Accounts for bytes that no longer wait; returns whether the client has caught up with them. */
    private boolean free(int bytes) {
        long before = unsent.getAndAdd(-bytes);
        long now = before - bytes;
        budget.account(before, now);
        boolean caughtUp = before > AHEAD && now <= AHEAD;
        if (caughtUp) {
            budget.changed(this);
        }
        return caughtUp;
    }

    /** Discards what the event loop has not taken. The connection is closed. */
    void release() {
        ByteBuf waiting = added.getAndSet(null);
        if (waiting != null) {
            free(waiting.readableBytes());
            waiting.release();
        }
    }

    /** Disconnects the client, as it would have too much to read. */
    public void overflow(long bytes, String limit) {
        if (!dropped.getAndSet(true) && channel.isOpen()) {
            log.warn("closing client {}: {} bytes of replies are unread, {}", socket.remote(), bytes, limit);
            channel.close();
        }
    }

    /** Whether the client is being disconnected because of what it left unread. Any thread. */
    boolean isDropped() {
        return dropped.get();
    }

    /** Bytes that wait to be sent. Any thread. */
    public long unsent() {
        return unsent.get();
    }

    /** Whether the client reads fast enough. Any thread. */
    public boolean isRead() {
        return unsent.get() <= AHEAD;
    }

    /** Sets a task that runs whenever {@link #isRead} is true again. Event loop only. */
    public void whenRead(Runnable task) {
        whenRead = task;
    }
}
