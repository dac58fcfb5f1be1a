package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.runtime.memory.ConnectionBackpressure;
import dev.huck.runtime.queue.ClientCommandQueue;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.queue.ReplyQueue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations for the commands that were read from a connection together, before they become visible to the state
 * machine thread. Connection's thread only.
 */
final class ClientCommandBatch {
    private final ConnectionBackpressure backpressure;
    private final LongSupplier clock;
    private @Nullable QueuedClientCommand first;
    private @Nullable QueuedClientCommand last;
    /**
     * The operation that is charged for a byte array shared by several commands. It is the latest of the operations
     * that share the array, and so the last to release the array.
     */
    private @Nullable QueuedClientCommand chargedOperation;

    private @Nullable Command chargedCommand;
    private int count;
    /** The number of reads in the batch, and the time at which the first read arrived. */
    private int reads;

    private long readsAt;
    private long arrivedAt;
    /** The number of reads on this connection, in this batch and all earlier batches. */
    private long allReads;

    ClientCommandBatch(ConnectionBackpressure backpressure, LongSupplier clock) {
        this.backpressure = backpressure;
        this.clock = clock;
    }

    int size() {
        return count;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /**
     * Adds an operation, and charges its command to the memory budget.
     *
     * @return false if the budget has no memory for the command; the batch is then unchanged
     */
    boolean add(QueuedClientCommand operation, Command command) {
        boolean shared = chargedCommand != null && chargedCommand.sharesArrayWith(command);
        if (!backpressure.tryReserve(
                QueuedClientCommand.OVERHEAD + (shared ? command.ownBytes() : command.heldBytes()))) {
            return false;
        }
        if (shared && chargedOperation != null) {
            chargedOperation.setCost(chargedOperation.cost() - (command.heldBytes() - command.ownBytes()));
        }
        operation.setCost(QueuedClientCommand.OVERHEAD + command.heldBytes());
        chargedOperation = operation;
        chargedCommand = command;
        append(operation);
        return true;
    }

    /**
     * Adds a small operation that must not be rejected, such as an error reply.
     *
     * @return false if even that little memory is unavailable; the batch is then unchanged
     */
    boolean addMandatory(QueuedClientCommand operation) {
        if (!backpressure.tryReserveBeyondLimit(operation.cost())) {
            return false;
        }
        append(operation);
        return true;
    }

    /** Adds an operation whose memory the client's router has reserved. Returns true. */
    boolean addReserved(QueuedClientCommand operation, Command command) {
        operation.setCost(QueuedClientCommand.OVERHEAD + (long) command.encodedLength());
        operation.setReserved(true);
        append(operation);
        return true;
    }

    private void append(QueuedClientCommand operation) {
        if (last == null) {
            first = operation;
        } else {
            last.linkTo(operation);
        }
        last = operation;
        operation.setReadsBefore(allReads);
        if (count == 0) {
            arrivedAt = clock.getAsLong();
        }
        operation.setArrivedAt(arrivedAt);
        if (operation instanceof QueuedRead) {
            if (reads++ == 0) {
                readsAt = count == 0 ? arrivedAt : clock.getAsLong();
            }
            operation.setStartedAt(readsAt);
            allReads++;
        }
        count++;
    }

    /**
     * Appends all operations to the queue that the state machine thread reads, and begins the next batch.
     *
     * @return the first appended operation; null if the batch was empty
     */
    @Nullable
    QueuedClientCommand moveTo(ClientCommandQueue queue) {
        QueuedClientCommand from = first;
        QueuedClientCommand to = last;
        if (from == null || to == null) {
            return null;
        }
        backpressure.begin(count);
        first = null;
        last = null;
        chargedOperation = null;
        chargedCommand = null;
        count = 0;
        reads = 0;
        queue.add(from, to);
        return from;
    }

    /** Recomputes the memory that the batch's operations hold, in bytes. */
    long recomputeHeldBytes() {
        return ReplyQueue.bytesFrom(first);
    }
}
