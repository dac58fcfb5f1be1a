package dev.huck.runtime.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.group.routing.ReplyOrder.Slot;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.memory.ConnectionBackpressure;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends the output of all groups to one client, and applies backpressure in both directions. The thread that completes the
 * replies to a batch of commands writes them all, with one flush. Guarded by its {@link RouterLock}, unless stated otherwise.
 */
public final class ClientOutput {
    private static final Logger LOG = EngineLogger.of(ClientOutput.class);

    /** The memory of a command beside its bytes, in the router and in its channel. */
    private static final int COMMAND_OVERHEAD_BYTES = 256 + QueuedClientCommand.OVERHEAD;

    public final RouterLock lock = new RouterLock(this::afterEvents);

    /** Thread-safe. */
    public final ConnectionBackpressure backpressure;

    final ReplyOrder order = new ReplyOrder();

    private final ClientConnection client;
    private final CoarseTimer timer;
    private final long maxMessageBytes;

    /** The connections that have unflushed commands. */
    private final List<Source> unflushed = new ArrayList<>();

    /** The connections whose output has been written, and that are told so once the client reads. */
    private final List<Source> unconsumed = new ArrayList<>();

    /** The last command of the current batch, whose slot holds the memory of an array that several commands share. */
    private @Nullable RoutedCommand lastReserved;

    /** The reply for which the timer was last set. */
    private @Nullable Slot timed;

    /** When the current batch of the client's commands began; 0 before its first command. */
    private long batchTime;

    private boolean isStarted;
    private boolean isWriting;
    private boolean isDisconnecting;
    private boolean hasInputEnded;
    private volatile boolean isClosed;

    /** @param home the channel of the default group */
    public ClientOutput(GroupChannel home, CoarseTimer timer) {
        this.client = home.client();
        this.timer = timer;
        this.backpressure = home.replies().backpressure.newPartner();
        this.maxMessageBytes = home.context().budget().connectionLimit();
        this.hasInputEnded = home.replies().client.isLeaving();
    }

    /**
     * Gives a request the next place in the order, and reserves its command's memory for all channels.
     *
     * @return false if the budget is used up; the request has its place nevertheless
     */
    public boolean add(RoutedCommand request) {
        order.add(request);
        backpressure.begin(1);
        Command command = request.command();
        if (command == null) {
            return true;
        }
        RoutedCommand last = lastReserved;
        long bytes = COMMAND_OVERHEAD_BYTES + command.heldBytes();
        boolean sharesArray = last != null
                && !last.isTaken()
                && Objects.requireNonNull(last.command()).sharesArrayWith(command);
        long sharedBytes = sharesArray ? command.heldBytes() - command.ownBytes() : 0;
        if (!backpressure.tryReserve(bytes - sharedBytes)) {
            return false;
        }
        if (last != null && sharesArray) {
            last.addReservedBytes(-sharedBytes);
        }
        request.addReservedBytes(bytes);
        lastReserved = request;
        return true;
    }

    /** Returns when the current batch of the client's commands began. */
    public long batchTime(RouteContext context) {
        if (batchTime == 0) {
            batchTime = context.now();
        }
        return batchTime;
    }

    /** Passes the batch on. Connection's thread only, without the lock. */
    public void endBatch() {
        lock.post(() -> {
            order.endBatch();
            batchTime = 0;
            lastReserved = null;
        });
    }

    /** Allows output, because the client's first channel has sent its earlier replies. Even a refusal must wait for those. */
    public void start() {
        isStarted = true;
    }

    /** Closes the client's connection after the replies that are ready. */
    public void disconnect() {
        isDisconnecting = true;
    }

    /** Whether no further command may run, because the client has left or is being disconnected. */
    public boolean isEnding() {
        return isDisconnecting || isClosed;
    }

    /** Whether the client has left. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Records that the client has closed its sending side. It may still read its replies, or be gone. */
    public void inputEnded() {
        hasInputEnded = true;
    }

    boolean hasInputEnded() {
        return hasInputEnded;
    }

    /** Discards all further output, because the client has left. */
    public void closed() {
        isClosed = true;
    }

    /** Called when the client has read enough. Thread-safe. */
    public void writable() {
        lock.post(() -> {});
    }

    private @Nullable Runnable afterEvents() {
        unflushed.forEach(Source::flush);
        unflushed.clear();
        if (isWriting || !(isStarted || isClosed)) {
            return null;
        }
        if (!unconsumed.isEmpty() && client.isWritable()) {
            unconsumed.forEach(Source::reportConsumed);
            unconsumed.clear();
        }
        if (!isEnding() && waitsForRestOfBatch()) {
            return null;
        }
        List<Slot> ready = order.take();
        isDisconnecting |= order.messageBytes() > maxMessageBytes;
        if (ready.isEmpty()) {
            return isDisconnecting && !isClosed ? this::close : null;
        }
        isWriting = true;
        return () -> write(ready);
    }

    /**
     * A write to a socket costs more than many commands, so a batch is not answered piece by piece as each shard answers. The
     * timer ends the wait for a shard that is slow or down.
     */
    private boolean waitsForRestOfBatch() {
        Slot oldest = order.messageBytes() > maxMessageBytes ? null : order.awaitingRestOfBatch();
        if (oldest != null && !oldest.equals(timed)) {
            timed = oldest;
            timer.schedule(() -> lock.post(oldest::markDue));
        }
        return oldest != null;
    }

    private void close() {
        isClosed = true;
        client.close();
    }

    /** Runs without the lock. */
    private void write(List<Slot> ready) {
        try {
            if (!isClosed) {
                send(ready);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.warn("can't send replies to {}; closing its connection", client.remote(), e);
            close();
        }
        int commands = 0;
        long bytes = 0;
        for (Slot slot : ready) {
            commands += slot.isMessage() ? 0 : 1;
            bytes += slot.reservedBytes();
        }
        backpressure.end(commands, bytes);
        lock.postFromTask(() -> written(ready));
    }

    private void send(List<Slot> ready) {
        ReplySink sink = client.replies();
        for (Slot slot : ready) {
            Objects.requireNonNull(slot.output()).writeTo(client);
            if (sink.mark() > ReplyQueue.FLUSH_THRESHOLD_BYTES) {
                client.flush();
            }
        }
        client.flush();
    }

    private void written(List<Slot> slots) {
        isWriting = false;
        for (Slot slot : slots) {
            Source source = slot.source();
            if (source != null) {
                source.consume(Objects.requireNonNull(slot.output()));
            }
            slot.clear();
        }
    }

    /** A connection to a replica, which gets one flush for each batch of commands and one report for each batch of output. */
    final class Source {
        final GroupConnection connection;
        private boolean hasUnflushedCommands;
        private long consumedBytes;

        Source(GroupConnection connection) {
            this.connection = connection;
        }

        /** Flushes the connection at the end of the current batch. */
        void flushLater() {
            if (!hasUnflushedCommands) {
                hasUnflushedCommands = true;
                unflushed.add(this);
            }
        }

        private void flush() {
            hasUnflushedCommands = false;
            connection.flush();
        }

        /** Lets the replica send further output in the place of this one, as soon as the client reads. */
        void consume(RecordedOutput output) {
            if (consumedBytes == 0) {
                unconsumed.add(this);
            }
            consumedBytes += output.cost();
        }

        private void reportConsumed() {
            long bytes = consumedBytes;
            consumedBytes = 0;
            connection.consumed(bytes);
        }
    }
}
