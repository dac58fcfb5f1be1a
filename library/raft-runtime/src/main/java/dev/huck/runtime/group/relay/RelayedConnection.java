package dev.huck.runtime.group.relay;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection to a replica on another node. */
final class RelayedConnection implements GroupConnection {
    final long number;

    private final OutboundLink link;
    private final Listener listener;
    private final RelayMessageWriter out;
    private final Queue<CompletableFuture<Boolean>> unblockResults = new ConcurrentLinkedQueue<>();
    private @Nullable ConnectionSettings sentSettings;
    private long consumedBytes;
    private boolean isClosed;

    RelayedConnection(OutboundLink link, long number, Listener listener) {
        this.link = link;
        this.number = number;
        this.listener = listener;
        this.out = new RelayMessageWriter(number);
    }

    void open(long groupId, ClientDescription client, long seenIndex) {
        out.begin(RelayMessageType.OPEN);
        out.number(groupId);
        out.client(client);
        out.number(seenIndex);
    }

    @Override
    public void submit(Command command, ReadOptions options, ConnectionSettings settings) {
        update(settings);
        out.begin(RelayMessageType.COMMAND);
        out.readOptions(options);
        out.command(command);
    }

    @Override
    public void track(RedisSession.@Nullable TrackingOptions options, ConnectionSettings settings) {
        update(settings);
        out.begin(RelayMessageType.TRACK);
        out.tracking(options);
    }

    private void update(ConnectionSettings settings) {
        if (!settings.isSame(sentSettings)) {
            sentSettings = settings;
            out.begin(RelayMessageType.SETTINGS);
            out.settings(settings);
        }
    }

    @Override
    public void flush() {
        if (!out.isEmpty()) {
            link.send(out.take());
        }
    }

    @Override
    public void consumed(long bytes) {
        consumedBytes += bytes;
        // A client may close its connection while it handles a reply, and a later message would end the whole link.
        if (consumedBytes > WINDOW_BYTES / 4 && !isClosed) {
            out.begin(RelayMessageType.CONSUMED);
            out.number(consumedBytes);
            consumedBytes = 0;
            flush();
        }
    }

    @Override
    public void inputEnded() {
        out.begin(RelayMessageType.INPUT_ENDED);
        flush();
    }

    @Override
    public CompletionStage<Boolean> unblock(boolean withError) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        unblockResults.add(result);
        out.begin(RelayMessageType.UNBLOCK);
        out.flag(withError);
        flush();
        return result;
    }

    @Override
    public void close() {
        isClosed = true;
        out.begin(RelayMessageType.CLOSE);
        flush();
        link.remove(this);
        while (!unblockResults.isEmpty()) {
            unblocked(false);
        }
    }

    /** Tells the replica that a reply has been sent to the client. Thread-safe. */
    private void delivered() {
        RelayMessageWriter message = new RelayMessageWriter(number);
        message.begin(RelayMessageType.DELIVERED);
        link.send(message.take());
    }

    /** Reads a message of the replica, and passes it on unless its connection is closed. Called on the relay's thread. */
    static void deliver(RelayMessageType type, @Nullable RelayedConnection receiver, RelayMessageReader in) {
        Consumer<RelayedConnection> action = switch (type) {
            case OUTPUT -> {
                List<RecordedOutput> outputs = in.outputs(receiver == null ? () -> {} : receiver::delivered);
                long index = in.number();
                boolean hasState = in.flag();
                yield connection -> connection.listener.received(outputs, index, hasState);
            }
            case RETIRING -> connection -> connection.listener.retiring();
            case ENDED -> {
                EndReason reason = in.endReason();
                yield connection -> connection.ended(reason);
            }
            case UNBLOCKED -> {
                boolean wasBlocked = in.flag();
                yield connection -> connection.unblocked(wasBlocked);
            }
            default -> throw new IllegalArgumentException("unexpected message from a replica: " + type);
        };
        if (receiver != null) {
            action.accept(receiver);
        }
    }

    private void unblocked(boolean wasBlocked) {
        CompletableFuture<Boolean> result = unblockResults.poll();
        if (result != null) {
            result.complete(wasBlocked);
        }
    }

    void ended(EndReason reason) {
        listener.ended(reason);
    }
}
