package dev.huck.runtime.group.connection;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.ShardPortConnection;
import dev.huck.runtime.connection.SingleReplyConnection;
import dev.huck.runtime.memory.BudgetReservation;
import dev.huck.runtime.reply.OutputRecorder;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection that a group's {@link GroupChannel} writes to when its client uses several groups. Output that the client has
 * not consumed counts against a budget of the node, because writes and messages can't wait for the client as reads do.
 */
public final class RecordingConnection implements ClientConnection, SingleReplyConnection, ShardPortConnection {
    private final ClientDescription client;
    private final GroupConnection.Listener listener;
    private final OutputRecorder recorder = new OutputRecorder();
    private final AtomicLong unconsumedBytes = new AtomicLong();
    /** Guarded by itself. */
    private final BudgetReservation memory;

    private volatile boolean isEnded;
    /** Used by the thread that currently may write replies. */
    private boolean hasMissedMessages;

    private volatile @Nullable GroupChannel handler;
    private volatile @Nullable ConnectionSettings settings;

    public RecordingConnection(ClientDescription client, GroupConnection.Listener listener, SharedBudget budget) {
        this.memory = new BudgetReservation(budget, GroupConnection.WINDOW_BYTES);
        recorder.limit(budget);
        this.client = client;
        this.listener = listener;
    }

    void attach(GroupChannel writer) {
        handler = writer;
    }

    /** Sets the settings for the following commands. */
    void use(ConnectionSettings current) {
        if (!current.isSame(settings)) {
            settings = current;
        }
    }

    OutputRecorder recorder() {
        return recorder;
    }

    /** Counts output as consumed, and returns whether the connection has thereby become writable. */
    boolean consumed(long bytes) {
        long left = unconsumedBytes.addAndGet(-bytes);
        if (left + bytes > GroupConnection.WINDOW_BYTES) {
            updateMemory();
        }
        return left < GroupConnection.WINDOW_BYTES && left + bytes >= GroupConnection.WINDOW_BYTES;
    }

    /** Releases the memory of the output that the client has not consumed. */
    void end() {
        isEnded = true;
        updateMemory();
    }

    /** Returns false if the unconsumed output has grown beyond the budget. */
    private boolean updateMemory() {
        synchronized (memory) {
            return memory.resize(isEnded ? 0 : unconsumedBytes.get());
        }
    }

    @Override
    public boolean isSingleReply() {
        return client.isSingleReply();
    }

    @Override
    public boolean isAtShardPort() {
        return client.isAtShardPort();
    }

    @Override
    public String remote() {
        return client.remote();
    }

    @Override
    public String name() {
        ConnectionSettings current = settings;
        return current == null ? "" : current.name();
    }

    @Override
    public int protocol() {
        ConnectionSettings current = settings;
        return current == null ? 2 : current.protocol();
    }

    @Override
    public ReplySink replies() {
        return recorder;
    }

    @Override
    public void flush() {
        deliver(recorder.takeOutputs());
    }

    private void deliver(List<RecordedOutput> outputs) {
        GroupChannel writer = handler;
        if (writer == null || outputs.isEmpty() || hasMissedMessages) {
            return;
        }
        long cost = 0;
        for (RecordedOutput output : outputs) {
            cost += output.cost();
        }
        long before = unconsumedBytes.getAndAdd(cost);
        boolean fits = before + cost <= GroupConnection.WINDOW_BYTES || updateMemory();
        boolean isOverBudget = !fits && before > GroupConnection.WINDOW_BYTES;
        recorder.setOverBudget(isOverBudget);
        if (isOverBudget && outputs.stream().anyMatch(RecordedOutput::isMessage)) {
            hasMissedMessages = true;
            close();
            return;
        }
        listener.received(outputs, writer.highestIndexShown(), writer.hasConnectionState());
    }

    @Override
    public void whenSent(Runnable task) {
        deliver(List.of(RecordedOutput.deliveryCheck(task)));
    }

    @Override
    public boolean isWritable() {
        return unconsumedBytes.get() < GroupConnection.WINDOW_BYTES;
    }

    /** Does nothing, because the client's session limits the commands of all its groups together. */
    @Override
    public void setReading(boolean reading) {}

    @Override
    public void close() {
        listener.ended(GroupConnection.EndReason.DISCONNECTED);
    }

    /** Leaves the takeover to the client's node, which has the socket. */
    @Override
    public boolean takeOver(Function<ByteConnection, ByteHandler> opener, Supplier<Client> clients) {
        if (!client.isSingleReply()) {
            deliver(List.of(RecordedOutput.empty(RecordedOutput.Type.TAKEOVER)));
        }
        return !client.isSingleReply();
    }
}
