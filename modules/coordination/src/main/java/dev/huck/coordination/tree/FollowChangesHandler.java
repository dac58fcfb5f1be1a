package dev.huck.coordination.tree;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.coordination.feature.Namespace;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.MessageListener;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Serves one {@code FOLLOW} command: sends changes to the client as they happen. The handler has no queue, only a
 * position in the tree's change history. So a slow client costs no memory, and gets an error if it has missed changes.
 */
final class FollowChangesHandler implements ByteHandler, MessageListener {
    private static final Executor AFTER_PROGRESS_INTERVAL =
            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Runnable::run);

    private final TreeChangeFilter filter;
    private final ByteConnection connection;
    private final Namespace namespace;
    private final Client client;
    private final FollowChangesReplyEncoder encoder;
    private final Runnable stopListening;
    private Runnable cancelLeaderLossCallback = () -> {};
    /** All matching changes up to this number have been sent to the client. */
    private long position;

    /** Initially true, because a notification may arrive before the start position is known. */
    private boolean isReading = true;

    private boolean hasNewChanges;
    private boolean isReportingProgress;
    private boolean isClosed;

    private FollowChangesHandler(Caller caller, TreeChangeFilter filter, ByteConnection connection) {
        this.filter = filter;
        this.connection = connection;
        this.namespace = new Namespace(connection.node(), caller.group());
        this.client = namespace.client();
        this.encoder = new FollowChangesReplyEncoder(caller.protocol());
        this.stopListening = namespace.listen(TreeStore.CHANNEL, this);
    }

    static ByteHandler of(
            Caller caller, Command command, ByteConnection connection, LeaderLossMonitor leaderLossMonitor) {
        FollowChangesHandler handler = new FollowChangesHandler(caller, TreeChangeFilter.ofFollow(command), connection);
        handler.begin(leaderLossMonitor);
        return handler;
    }

    /** Reads the newest change number with a linearizable read, because this node may lag behind the cluster. */
    private synchronized void begin(LeaderLossMonitor leaderLossMonitor) {
        cancelLeaderLossCallback = leaderLossMonitor.add(namespace, this::onLeaderLoss);
        client.send(Consistency.HIGH, Command.of("key", "get", "/")).thenAccept(this::begin);
    }

    private synchronized void onLeaderLoss() {
        if (!isClosed) {
            end(new Result.Error("CLUSTERDOWN " + LeaderLossMonitor.ADVICE));
        }
    }

    private synchronized void begin(Result root) {
        if (isClosed) {
            return;
        }
        if (root.isError()) {
            end(root);
            return;
        }
        long newest = FollowChangesReplyEncoder.field(root, "index").asLong();
        position = filter.after() == TreeChangeFilter.NOW ? newest : filter.after();
        if (position > newest) {
            end(new Result.Error("GONE there are only " + newest + " changes so far, so change " + position
                    + " was in another cluster, or before a backup was restored: read the nodes again"));
            return;
        }
        read();
    }

    /**
     * Also called after a snapshot is installed. The missed changes are read from the history, or the client learns
     * that they are gone.
     */
    @Override
    public void missed() {
        received(new byte[0]);
    }

    @Override
    public synchronized void received(byte[] newest) {
        hasNewChanges = true;
        proceed();
    }

    @Override
    public synchronized void writable() {
        proceed();
    }

    private void proceed() {
        if (hasNewChanges && !isReading && !isClosed && connection.isWritable()) {
            read();
        }
    }

    private void read() {
        isReading = true;
        hasNewChanges = false;
        client.send(namespace.consistencyAfterNotification(), filter.changesAfter(position))
                .thenAccept(this::sendChanges);
    }

    private synchronized void sendChanges(Result changes) {
        if (isClosed) {
            return;
        }
        if (changes.isError()) {
            end(changes);
            return;
        }
        isReading = false;
        if (filter.wantsProgress() && !isReportingProgress) {
            isReportingProgress = true;
            reportProgress();
        }
        for (Result event : ((Result.Array) FollowChangesReplyEncoder.field(changes, "events")).elements()) {
            if (filter.isOnce()) {
                end(event);
                return;
            }
            connection.write(encoder.pushed("change", event));
        }
        position = FollowChangesReplyEncoder.field(changes, "until").asLong();
        hasNewChanges |=
                position < FollowChangesReplyEncoder.field(changes, "newest").asLong();
        proceed();
    }

    /** Sends the position now and at intervals, but adds nothing to the buffer of a client that does not read. */
    private synchronized void reportProgress() {
        if (isClosed) {
            return;
        }
        if (connection.isWritable()) {
            connection.write(encoder.pushed("position", new Result.Int(position)));
        }
        AFTER_PROGRESS_INTERVAL.execute(this::reportProgress);
    }

    private void end(Result last) {
        connection.write(encoder.reply(last));
        connection.close();
        closed();
    }

    /** Ignores input, as the client can only close the connection. */
    @Override
    public void received(ByteBuffer bytes) {}

    @Override
    public boolean isExemptFromIdleTimeout() {
        return true;
    }

    @Override
    public synchronized void closed() {
        if (!isClosed) {
            isClosed = true;
            stopListening.run();
            cancelLeaderLossCallback.run();
            client.close();
        }
    }
}
