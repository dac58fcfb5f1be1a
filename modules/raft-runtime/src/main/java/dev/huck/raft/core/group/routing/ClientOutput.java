package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.core.group.connection.GroupConnection;
import dev.huck.raft.core.platform.jvm.ClientMemoryBudget;
import dev.huck.raft.core.platform.jvm.ConnectionBackpressure;
import dev.huck.raft.core.platform.logging.EngineLogger;
import dev.huck.raft.core.server.connection.SwitchableConnection;
import dev.huck.raft.core.server.queue.QueuedClientCommand;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends the output of all groups to one client, and applies backpressure in both directions. Guarded by its {@link RouterLock},
 * unless stated otherwise.
 */
public final class ClientOutput {
    private static final Logger LOG = EngineLogger.of(ClientOutput.class);

    /** The memory of a command beside its bytes, in the router and in its channel. */
    private static final int COMMAND_OVERHEAD_BYTES = 256 + QueuedClientCommand.OVERHEAD;

    public final RouterLock lock = new RouterLock(this::afterEvents);
    public final ReplyMerger merger = new ReplyMerger();

    /** Thread-safe. */
    public final ConnectionBackpressure backpressure;

    private final ClientConnection client;
    private final long maxWaitingBytes;

    /** The connections that have unflushed commands. */
    private final Set<GroupConnection> touched = new LinkedHashSet<>();

    /** The bytes that were written while the client did not read, by the connection that must be told later. */
    private final Map<GroupConnection, Long> unconsumed = new LinkedHashMap<>();

    /** The last command of the current batch, whose slot holds the memory of an array that several commands share. */
    private @Nullable Command lastCommand;

    private ReplyMerger.@Nullable Slot lastSlot;
    /** When the current batch of the client's commands began; 0 before its first command. */
    private long batchTime;

    private boolean isWriting;
    private boolean isDisconnecting;
    private volatile boolean isClosed;

    public ClientOutput(SwitchableConnection connection, ClientMemoryBudget budget) {
        this.client = connection.client();
        this.backpressure = new ConnectionBackpressure(budget, connection::setRouterReading);
        this.maxWaitingBytes = budget.connectionLimit();
    }

    /** Reserves a command's memory, for all channels, and the place of its reply. Returns null if the budget is used up. */
    public ReplyMerger.@Nullable Slot reserve(Command command) {
        long bytes = COMMAND_OVERHEAD_BYTES + command.heldBytes();
        long array = command.heldBytes() - command.ownBytes();
        ReplyMerger.Slot sharing =
                lastCommand != null && lastCommand.sharesArrayWith(command) && lastSlot != null && !lastSlot.isTaken()
                        ? lastSlot
                        : null;
        if (!backpressure.tryReserve(sharing == null ? bytes : bytes - array)) {
            return null;
        }
        if (sharing != null) {
            sharing.release(array);
        }
        lastCommand = command;
        lastSlot = merger.reserve(bytes);
        return lastSlot;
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
            batchTime = 0;
            lastCommand = null;
            lastSlot = null;
        });
    }

    /** Flushes a connection at the end of the current batch. */
    public void touch(GroupConnection connection) {
        touched.add(connection);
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

    /** Discards all further output, because the client has left. */
    public void closed() {
        isClosed = true;
    }

    /** Called when the client has read enough. Thread-safe. */
    public void writable() {
        lock.post(() -> {});
    }

    private @Nullable Runnable afterEvents() {
        touched.forEach(GroupConnection::flush);
        touched.clear();
        if (isWriting) {
            return null;
        }
        if (!unconsumed.isEmpty() && client.isWritable()) {
            unconsumed.forEach(GroupConnection::consumed);
            unconsumed.clear();
        }
        ReplyMerger.Batch batch = merger.take();
        isDisconnecting |= merger.waitingBytes() > maxWaitingBytes;
        if (batch == null) {
            return isDisconnecting && !isClosed ? this::close : null;
        }
        isWriting = true;
        return () -> write(batch);
    }

    private void close() {
        isClosed = true;
        client.close();
    }

    /** Runs without the lock. */
    private void write(ReplyMerger.Batch batch) {
        try {
            if (!isClosed) {
                batch.writeTo(client);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.warn("can't send replies to {}; closing its connection", client.remote(), e);
            close();
        }
        backpressure.end(batch.commands(), batch.reservedBytes());
        lock.postFromTask(() -> written(batch));
    }

    private void written(ReplyMerger.Batch batch) {
        isWriting = false;
        for (ReplyMerger.Item item : batch.items()) {
            consume(item);
        }
    }

    /** Lets the item's group send further output, as soon as the client reads. */
    public void consume(ReplyMerger.Item item) {
        GroupConnection source = item.source();
        if (source != null) {
            unconsumed.merge(source, item.output().cost(), Long::sum);
        }
    }
}
