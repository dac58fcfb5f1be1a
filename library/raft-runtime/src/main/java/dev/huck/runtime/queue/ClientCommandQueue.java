package dev.huck.runtime.queue;

import org.jspecify.annotations.Nullable;

/**
 * The operations of one connection in order, as a linked list. The connection's thread appends and the state machine
 * thread removes. The queue is lock-free: each link is written once by the producer and read by the consumer.
 */
public final class ClientCommandQueue {
    /** The last operation that was added. Producer only. */
    private @Nullable QueuedClientCommand tail;
    /** The last operation that was removed; its successor is the head of the queue. Consumer only. */
    private @Nullable QueuedClientCommand lastRemoved;
    /** The first operation that was ever added; null after the first removal. */
    private volatile @Nullable QueuedClientCommand first;

    /** Appends a linked chain of operations. Connection's thread only. */
    public void add(QueuedClientCommand from, QueuedClientCommand to) {
        QueuedClientCommand last = tail;
        tail = to;
        if (last == null) {
            first = from;
        } else {
            last.setNext(from);
        }
    }

    /** Returns the oldest operation; null if the queue is empty. State machine thread only. */
    public @Nullable QueuedClientCommand head() {
        QueuedClientCommand before = lastRemoved;
        return before == null ? first : before.next();
    }

    /** Removes the oldest operation, which must exist. State machine thread only. */
    void pop() {
        QueuedClientCommand head = head();
        if (head == null) {
            throw new AssertionError("the queue is empty");
        }
        if (lastRemoved == null) {
            first = null;
        } else {
            // A removed operation in the old generation would otherwise keep all later operations alive.
            lastRemoved.linkTo(null);
        }
        lastRemoved = head;
        head.markAnswered();
    }
}
