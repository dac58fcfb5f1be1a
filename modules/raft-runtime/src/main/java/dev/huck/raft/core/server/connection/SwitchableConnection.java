package dev.huck.raft.core.server.connection;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection of the default group's channel. It is the client's connection itself until the client selects another group;
 * from then on, the channel's output is recorded like that of every group.
 */
public final class SwitchableConnection implements ClientConnection, SingleReplyConnection {
    private final ClientConnection client;
    private volatile ClientConnection target;
    private volatile boolean channelReads = true;
    private volatile boolean routerReads = true;

    /** Set and used by the thread that currently may write replies. */
    private @Nullable Runnable afterFlush;

    SwitchableConnection(ClientConnection client) {
        this.client = client;
        this.target = client;
    }

    /** Returns the client's own connection. */
    public ClientConnection client() {
        return client;
    }

    /** Switches once the replies written so far are flushed. Called by the thread that currently may write replies. */
    public void switchAfterFlush(ClientConnection recording, Runnable then) {
        afterFlush = () -> {
            target = recording;
            then.run();
        };
    }

    @Override
    public void flush() {
        Runnable task = afterFlush;
        afterFlush = null;
        target.flush();
        if (task != null) {
            task.run();
        }
    }

    @Override
    public void setReading(boolean reading) {
        channelReads = reading;
        updateReading();
    }

    /** Pauses or resumes reading for the commands of all groups. Thread-safe. */
    public void setRouterReading(boolean reading) {
        routerReads = reading;
        updateReading();
    }

    /** Repeats the call if another thread has changed a flag meanwhile, so that the last call has the current value. */
    private void updateReading() {
        boolean reading;
        do {
            reading = channelReads && routerReads;
            client.setReading(reading);
        } while (reading != (channelReads && routerReads));
    }

    @Override
    public boolean isSingleReply() {
        return SingleReplyConnection.includes(client);
    }

    @Override
    public boolean isOnClusterPort() {
        return client.isOnClusterPort();
    }

    @Override
    public int clusterPortIndex() {
        return client.clusterPortIndex();
    }

    @Override
    public String remote() {
        return client.remote();
    }

    @Override
    public String name() {
        return target.name();
    }

    @Override
    public int protocol() {
        return target.protocol();
    }

    @Override
    public String description() {
        return client.description();
    }

    @Override
    public ReplySink replies() {
        return target.replies();
    }

    @Override
    public void whenSent(Runnable task) {
        target.whenSent(task);
    }

    @Override
    public boolean isWritable() {
        return target.isWritable();
    }

    @Override
    public void close() {
        target.close();
    }

    @Override
    public boolean takeOver(Function<ByteConnection, ByteHandler> opener, Supplier<Client> clients) {
        return target.takeOver(opener, clients);
    }
}
