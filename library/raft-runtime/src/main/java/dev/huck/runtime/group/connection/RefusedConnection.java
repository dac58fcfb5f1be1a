package dev.huck.runtime.group.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.ConnectionSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A connection that was refused when it was opened, and so ignores all commands. */
public final class RefusedConnection implements GroupConnection {
    private RefusedConnection() {}

    /** Tells the listener of the refusal, and returns the connection. */
    public static GroupConnection open(Listener listener) {
        listener.ended(EndReason.REFUSED);
        return new RefusedConnection();
    }

    @Override
    public void submit(Command command, ReadOptions options, ConnectionSettings settings) {}

    @Override
    public void track(RedisSession.@Nullable TrackingOptions options, ConnectionSettings settings) {}

    @Override
    public void flush() {}

    @Override
    public void consumed(long bytes) {}

    @Override
    public void inputEnded() {}

    @Override
    public CompletionStage<Boolean> unblock(boolean withError) {
        return CompletableFuture.completedFuture(false);
    }

    @Override
    public void close() {}
}
