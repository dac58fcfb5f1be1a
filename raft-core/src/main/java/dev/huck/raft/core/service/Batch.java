package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.host.Flow;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations for the commands that were read from a connection together, before they become visible to the state
 * machine thread. Connection's thread only.
 */
final class Batch {
    private final Flow flow;
    private final LongSupplier clock;
    private @Nullable Operation first;
    private @Nullable Operation last;
    /**
     * The operation that is charged for a byte array shared by several commands. It is the latest of these operations,
     * and so the last to release the array.
     */
    private @Nullable Operation bearer;

    private @Nullable Command borne;
    private int count;
    /** The number of reads in the batch, and the time at which the first read arrived. */
    private int reads;

    private long readsAt;
    private long arrivedAt;
    /** The number of reads on this connection, in this batch and all earlier batches. */
    private long allReads;

    Batch(Flow flow, LongSupplier clock) {
        this.flow = flow;
        this.clock = clock;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /**
     * Adds an operation, and charges its command to the memory budget.
     *
     * @return false if the budget has no memory for the command; the batch is then unchanged
     */
    boolean add(Operation operation, Command command) {
        boolean shared = borne != null && borne.sharesArrayWith(command);
        if (!flow.hold(Operation.OVERHEAD + (shared ? command.ownBytes() : command.heldBytes()))) {
            return false;
        }
        if (shared && bearer != null) {
            bearer.cost -= command.heldBytes() - command.ownBytes();
        }
        operation.cost = Operation.OVERHEAD + command.heldBytes();
        bearer = operation;
        borne = command;
        append(operation);
        return true;
    }

    /**
     * Adds a small operation that must not be rejected, such as an error reply.
     *
     * @return false if even that little memory is unavailable; the batch is then unchanged
     */
    boolean addAnyway(Operation operation) {
        if (!flow.holdAnyway(operation.cost)) {
            return false;
        }
        append(operation);
        return true;
    }

    private void append(Operation operation) {
        if (last == null) {
            first = operation;
        } else {
            last.next = operation;
        }
        last = operation;
        operation.readsBefore = allReads;
        if (count == 0) {
            arrivedAt = clock.getAsLong();
        }
        operation.arrivedAt = arrivedAt;
        if (operation.kind == Operation.Kind.READ) {
            if (reads++ == 0) {
                readsAt = count == 0 ? arrivedAt : clock.getAsLong();
            }
            operation.takenAt = readsAt;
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
    Operation moveTo(OperationQueue queue) {
        Operation from = first;
        Operation to = last;
        if (from == null || to == null) {
            return null;
        }
        flow.begin(count);
        first = null;
        last = null;
        bearer = null;
        borne = null;
        count = 0;
        reads = 0;
        queue.add(from, to);
        return from;
    }

    /** Recomputes the memory that the batch's operations hold, in bytes. */
    long heldBytesAnew() {
        return ReplyQueue.bytesFrom(first);
    }
}
