package dev.huck.coordination.tree;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.coordination.watch.ServedNamespaces;
import dev.huck.coordination.watch.TreeChangeBroadcaster;
import dev.huck.coordination.watch.TreeChangeSubscriber;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Serves one {@code FOLLOW} command: finds where its client starts, and subscribes it to the namespace's {@link TreeChangeBroadcaster}. */
final class FollowChangesHandler implements ByteHandler {
    private final TreeChangeFilter filter;
    private final ByteConnection connection;
    private final TreeChangeBroadcaster changes;
    private final FollowChangesReplyEncoder encoder;
    private volatile Runnable cancelLeaderLossCallback = () -> {};
    private volatile @Nullable Subscriber subscriber;
    private volatile boolean isClosed;

    /** @param isOnce whether the event is the command's only reply */
    private record EventEncoder(FollowChangesReplyEncoder encoder, boolean isOnce)
            implements TreeChangeSubscriber.Encoder {
        @Override
        public ByteBuffer encode(ReplyFields event, long last) {
            Result selected = FollowChangesReplyEncoder.withField(event.source(), "last", new Result.Int(last));
            return isOnce ? encoder.reply(selected) : encoder.pushed("change", selected);
        }
    }

    private FollowChangesHandler(
            Caller caller, TreeChangeFilter filter, ByteConnection connection, TreeChangeBroadcaster changes) {
        this.filter = filter;
        this.connection = connection;
        this.changes = changes;
        this.encoder = new FollowChangesReplyEncoder(caller.protocol());
    }

    /** Reads the newest change number with a linearizable read, because this node may lag behind the cluster. */
    static ByteHandler of(Caller caller, Command command, ByteConnection connection) {
        ServedNamespaces namespaces = ServedNamespaces.of(connection.node());
        FollowChangesHandler handler = new FollowChangesHandler(
                caller, TreeChangeFilter.ofFollow(command), connection, namespaces.changes(caller.group()));
        handler.cancelLeaderLossCallback =
                handler.changes.onLeaderLoss(() -> handler.fail("CLUSTERDOWN " + LeaderLossMonitor.ADVICE));
        namespaces
                .client(caller.group())
                .send(Consistency.HIGH, Command.of("key", "get", "/"))
                .thenAccept(handler::begin);
        return handler;
    }

    private void begin(Result root) {
        if (root instanceof Result.Error error) {
            fail(error.message());
            return;
        }
        long newest = ReplyFields.of(root).number("index");
        long position = filter.after() == TreeChangeFilter.NOW ? newest : filter.after();
        if (position > newest) {
            fail("GONE there are only " + newest + " changes so far, so change " + position
                    + " was in another cluster, or before a backup was restored: read the nodes again");
            return;
        }
        Subscriber created = new Subscriber(position);
        subscriber = created;
        changes.add(created);
    }

    private void fail(String error) {
        send(encoder.reply(new Result.Error(error)), true);
    }

    private synchronized void send(ByteBuffer bytes, boolean isLast) {
        if (!isClosed) {
            connection.write(bytes);
            if (isLast) {
                connection.close();
                closed();
            }
        }
    }

    @Override
    public void writable() {
        Subscriber current = subscriber;
        if (current != null) {
            changes.writable(current);
        }
    }

    /** Ignores input, as the client can only close the connection. */
    @Override
    public void received(ByteBuffer bytes) {}

    @Override
    public boolean isExemptFromIdleTimeout() {
        return true;
    }

    @Override
    public void closed() {
        isClosed = true;
        cancelLeaderLossCallback.run();
        Subscriber current = subscriber;
        if (current != null) {
            changes.remove(current);
        }
    }

    private final class Subscriber extends TreeChangeSubscriber {
        private boolean hasRead;

        Subscriber(long position) {
            super(
                    filter.key(),
                    filter.isSubtree(),
                    position,
                    new EventEncoder(FollowChangesHandler.this.encoder, filter.isOnce()));
        }

        @Override
        protected boolean isClosed() {
            return isClosed;
        }

        @Override
        protected boolean isWritable() {
            return !isClosed && connection.isWritable();
        }

        @Override
        protected void write(ByteBuffer event) {
            send(event.duplicate(), filter.isOnce());
        }

        @Override
        protected void onRead() {
            if (!hasRead) {
                hasRead = true;
                heartbeat(0);
            }
        }

        @Override
        protected void heartbeat(int count) {
            if (filter.wantsProgress()) {
                send(FollowChangesHandler.this.encoder.pushed("position", new Result.Int(position())), false);
            }
        }

        @Override
        protected void closeAsGone(long after) {
            fail("GONE the changes after " + after
                    + " are no longer kept. Read the nodes, then the changes after their index");
        }
    }
}
