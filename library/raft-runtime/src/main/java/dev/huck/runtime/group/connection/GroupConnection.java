package dev.huck.runtime.group.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to one replica, on this or another node. Each command and each call of {@link #track} gets exactly one
 * answer, in order. Used by one thread at a time; no method blocks.
 */
public interface GroupConnection {
    /** The bytes of output that may be on their way to the client before the replica stops answering. */
    long WINDOW_BYTES = 256 << 10;

    void submit(Command command, ReadOptions options, ConnectionSettings settings);

    /** Turns tracking on, or off for null. The options' writer is not used; invalidations arrive as output. */
    void track(RedisSession.@Nullable TrackingOptions options, ConnectionSettings settings);

    /** Ends a batch of commands. */
    void flush();

    /** Reports that output of this {@linkplain RecordedOutput#cost cost} has been passed to the client. */
    void consumed(long bytes);

    /** Reports that the client has closed its sending side. */
    void inputEnded();

    /** Ends the blocked command, and returns a stage that tells whether a command was blocked. */
    CompletionStage<Boolean> unblock(boolean withError);

    void close();

    /** Why a connection has ended. The relay's frames contain the ordinals. */
    enum EndReason {
        /** The node has no such replica, so no command was executed. */
        REFUSED,
        /** The replica has stopped or can't be reached. Unanswered commands may take effect. */
        LOST,
        /** The replica has disconnected the client. */
        DISCONNECTED
    }

    /** Receives what a replica sends. Called by any thread, also during a call of the connection; must not block. */
    interface Listener {
        /**
         * Receives output in order.
         *
         * @param index the highest log index that the replies reflect
         * @param hasState whether the client has a transaction or a subscription at the replica
         */
        void received(List<RecordedOutput> outputs, long index, boolean hasState);

        /** Called when the replica will stop soon, so that the client should continue at another replica. */
        void retiring();

        /** Called when no further output will arrive. The listener must still close the connection. */
        void ended(EndReason reason);
    }
}
