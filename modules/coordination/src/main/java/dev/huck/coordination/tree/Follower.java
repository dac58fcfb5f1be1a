package dev.huck.coordination.tree;

import dev.huck.coordination.part.Isolation;
import dev.huck.coordination.tree.state.Tree;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.MessageListener;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.nio.ByteBuffer;

/**
 * Serves one {@code FOLLOW} command: sends changes to the client as they happen. The handler has no queue, only a
 * position in the tree's change history. So a slow client costs no memory, and gets an error if it has missed changes.
 */
final class Follower implements ByteHandler, MessageListener {
    private final Selection selection;
    private final ByteConnection connection;
    private final Client client;
    private final Frames frames;
    private final Runnable stopListening;
    private Runnable leaveIsolation = () -> {};
    /** All matching changes up to this number have been sent to the client. */
    private long told;

    /** Initially true, because a notification may arrive before the start position is known. */
    private boolean isReading = true;

    private boolean hasNews;
    private boolean isOver;

    private Follower(Caller caller, Selection selection, ByteConnection connection) {
        this.selection = selection;
        this.connection = connection;
        this.client = connection.node().client();
        this.frames = new Frames(caller.protocol());
        this.stopListening = connection.node().listen(Tree.CHANNEL, this);
    }

    static ByteHandler of(Caller caller, Command command, ByteConnection connection, Isolation isolation) {
        Follower follower = new Follower(caller, Selection.ofFollow(command), connection);
        follower.begin(isolation);
        return follower;
    }

    /** Reads the newest change number with a linearizable read, because this node may lag behind the cluster. */
    private synchronized void begin(Isolation isolation) {
        leaveIsolation = isolation.add(connection.node(), this::cutOff);
        client.send(Consistency.HIGH, Command.of("key", "get", "/")).thenAccept(this::begin);
    }

    private synchronized void cutOff() {
        if (!isOver) {
            end(new Result.Error("CLUSTERDOWN " + Isolation.ADVICE));
        }
    }

    private synchronized void begin(Result root) {
        if (isOver) {
            return;
        }
        if (root.isError()) {
            end(root);
            return;
        }
        long newest = Frames.field(root, "index").asLong();
        told = selection.after() == Selection.NOW ? newest : selection.after();
        if (told > newest) {
            end(new Result.Error("GONE there are only " + newest + " changes so far, so change " + told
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
        hasNews = true;
        proceed();
    }

    @Override
    public synchronized void writable() {
        proceed();
    }

    private void proceed() {
        if (hasNews && !isReading && !isOver && connection.isWritable()) {
            read();
        }
    }

    private void read() {
        isReading = true;
        hasNews = false;
        client.send(Consistency.LOW, selection.changesAfter(told)).thenAccept(this::tell);
    }

    private synchronized void tell(Result changes) {
        if (isOver) {
            return;
        }
        if (changes.isError()) {
            end(changes);
            return;
        }
        isReading = false;
        for (Result event : ((Result.Array) Frames.field(changes, "events")).elements()) {
            if (selection.isOnce()) {
                end(event);
                return;
            }
            connection.write(frames.pushed(event));
        }
        told = Frames.field(changes, "until").asLong();
        hasNews |= told < Frames.field(changes, "newest").asLong();
        proceed();
    }

    private void end(Result last) {
        connection.write(frames.reply(last));
        connection.close();
        closed();
    }

    /** Ignores input, as the client can only close the connection. */
    @Override
    public void received(ByteBuffer bytes) {}

    @Override
    public synchronized void closed() {
        if (!isOver) {
            isOver = true;
            stopListening.run();
            leaveIsolation.run();
            client.close();
        }
    }
}
