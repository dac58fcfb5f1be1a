package dev.huck.runtime.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

final class ClientCommandQueueTest {

    private static QueuedClientCommand operation() {
        return new QueuedLocalCommand(null, reply -> {});
    }

    @Test
    void emptyQueueHasNoHead() {
        assertNull(new ClientCommandQueue().head());
    }

    @Test
    void operationsAreRemovedInInsertionOrder() {
        ClientCommandQueue queue = new ClientCommandQueue();
        QueuedClientCommand first = operation();
        QueuedClientCommand second = operation();
        QueuedClientCommand third = operation();
        first.setNext(second);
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
        ClientCommandQueue queue = new ClientCommandQueue();
        QueuedClientCommand operation = operation();
        queue.add(operation, operation);
        queue.pop();
        assertNull(((QueuedLocalCommand) operation).answer());
        assertEquals(QueuedClientCommand.OperationState.GONE, operation.state());
    }

    @Test
    void removedOperationDoesNotKeepLaterOperationsAlive() {
        ClientCommandQueue queue = new ClientCommandQueue();
        QueuedClientCommand first = operation();
        QueuedClientCommand second = operation();
        queue.add(first, first);
        queue.add(second, second);
        queue.pop();
        queue.pop();
        assertNull(first.next());
    }

    @Test
    void consumerSeesAllOperationsAddedByAnotherThread() throws InterruptedException {
        ClientCommandQueue queue = new ClientCommandQueue();
        int count = 200_000;
        Thread producer = new Thread(() -> {
            for (int i = 0; i < count; i++) {
                QueuedClientCommand operation = operation();
                operation.setIndex(i);
                queue.add(operation, operation);
            }
        });
        producer.start();
        for (int seen = 0; seen < count; ) {
            QueuedClientCommand head = queue.head();
            if (head == null) {
                Thread.onSpinWait();
            } else {
                assertEquals(seen, head.index());
                queue.pop();
                seen++;
            }
        }
        producer.join();
        assertNull(queue.head());
    }
}
