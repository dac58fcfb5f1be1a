package dev.huck.raft.core.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

final class OperationQueueTest {

    private static QueuedOperation operation() {
        return QueuedOperation.local(null, reply -> {});
    }

    @Test
    void emptyQueueHasNoHead() {
        assertNull(new OperationQueue().head());
    }

    @Test
    void operationsAreRemovedInInsertionOrder() {
        OperationQueue queue = new OperationQueue();
        QueuedOperation first = operation();
        QueuedOperation second = operation();
        QueuedOperation third = operation();
        first.next = second;
        queue.add(first, second);
        queue.add(third, third);
        assertSame(first, queue.head());
        queue.pop();
        assertSame(second, queue.head());
        queue.pop();
        assertSame(third, queue.head());
        queue.pop();
        assertNull(queue.head());
    }

    @Test
    void removedOperationDropsItsReferences() {
        OperationQueue queue = new OperationQueue();
        QueuedOperation operation = operation();
        queue.add(operation, operation);
        queue.pop();
        assertNull(operation.local);
        assertEquals(QueuedOperation.OperationState.GONE, operation.state);
    }

    @Test
    void consumerSeesAllOperationsAddedByAnotherThread() throws InterruptedException {
        OperationQueue queue = new OperationQueue();
        int count = 200_000;
        Thread producer = new Thread(() -> {
            for (int i = 0; i < count; i++) {
                QueuedOperation operation = operation();
                operation.index = i;
                queue.add(operation, operation);
            }
        });
        producer.start();
        for (int seen = 0; seen < count; ) {
            QueuedOperation head = queue.head();
            if (head == null) {
                Thread.onSpinWait();
            } else {
                assertEquals(seen, head.index);
                queue.pop();
                seen++;
            }
        }
        producer.join();
        assertNull(queue.head());
    }
}
