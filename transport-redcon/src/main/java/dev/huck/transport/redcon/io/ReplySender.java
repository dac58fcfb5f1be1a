package dev.huck.transport.redcon.io;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the replies that other threads have flushed for one event loop's clients, and lets the loop read its sockets in
 * between. The engine then works on the next commands of the first clients while the others get their replies.
 * Thread-safe.
 */
final class ReplySender {
    /** The commands that follow this many replies outweigh the fixed cost of a batch. */
    static final int MIN_REPLIES_BETWEEN_READS = 256;

    private static final FastThreadLocal<ReplySender> OF_THREAD = new FastThreadLocal<>();

    private final SingleThreadEventLoop loop;
    private final Queue<Flush> flushes = new ConcurrentLinkedQueue<>();

    /** The flushes that are queued or being sent. While there are any, a task of the loop is due. */
    private final AtomicInteger unsent = new AtomicInteger();

    private final Runnable sendSome = this::sendSome;
    private final Runnable sendAfterOtherTasks = this::sendAfterOtherTasks;

    private record Flush(Runnable send, Runnable discard, int replies) {}

    private ReplySender(SingleThreadEventLoop loop) {
        this.loop = loop;
    }

    /** Returns the sender of an event loop. Call only on that loop. */
    static ReplySender of(EventLoop loop) {
        ReplySender sender = OF_THREAD.getIfExists();
        if (sender == null) {
            sender = new ReplySender((SingleThreadEventLoop) loop);
            OF_THREAD.set(sender);
        }
        return sender;
    }

    /**
     * Queues a client's replies.
     *
     * @param send runs on the event loop
     * @param discard runs instead if the event loop has ended
     */
    void add(Runnable send, Runnable discard, int replies) {
        flushes.add(new Flush(send, discard, replies));
        if (unsent.getAndIncrement() == 0) {
            schedule();
        }
    }

    private void schedule() {
        try {
            loop.execute(sendAfterOtherTasks);
        } catch (RejectedExecutionException closed) {
            do {
                flushes.remove().discard.run();
            } while (unsent.decrementAndGet() > 0);
        }
    }

    /**
     * The other tasks pass the commands that the loop has just read to the engine. A task that is queued after them
     * waits for the next read.
     */
    private void sendAfterOtherTasks() {
        if (loop.isShuttingDown()) {
            sendSome();
        } else {
            loop.executeAfterEventLoopIteration(sendSome);
        }
    }

    /** Sends to at least half of the waiting clients, so that batches grow with the number of clients. */
    private void sendSome() {
        int sent = 0;
        long replies = 0;
        try {
            while (sent < unsent.get() && (replies < MIN_REPLIES_BETWEEN_READS || sent < unsent.get() / 2)) {
                Flush flush = flushes.remove();
                sent++;
                replies += flush.replies;
                flush.send.run();
            }
        } finally {
            if (unsent.addAndGet(-sent) > 0) {
                schedule();
            }
        }
    }
}
