package dev.huck.raft.api.redis;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The further methods of a {@link Caller}, for databases and transactions. */
public interface RedisCaller {
    /**
     * Returns these methods of a caller.
     *
     * @param caller as the node has passed it
     * @return those of a client without a connection for a {@link Caller.Unknown}
     */
    static RedisCaller of(Caller caller) {
        return caller instanceof RedisCaller redis ? redis : NoRedisCaller.INSTANCE;
    }

    /**
     * An {@linkplain #attachment attachment} that holds a client's transaction. The node shows it in {@code CLIENT LIST}
     * and {@code INFO}, and counts a queued command only when it {@linkplain RedisWriteContext#ranInTransaction runs}. The
     * methods may be called from any thread, and may return outdated values there.
     */
    interface Transaction {
        /**
         * The number of queued commands.
         *
         * @return the number; -1 before {@code MULTI}
         */
        int queuedCommands();

        /**
         * The number of watched keys.
         *
         * @return the number
         */
        int watchedKeys();
    }

    /**
     * Whether the client has reached this shard through the shard's own port, and so takes it for a master of a Redis Cluster.
     *
     * @return false at any other port, and if the port's node has no replica of the shard
     */
    boolean isAtShardPort();

    /**
     * The database that the client has chosen with {@code SELECT}. A write command must carry the database number in
     * its arguments; see {@link dev.huck.raft.api.Applier#replace}.
     *
     * @return from 0 to one less than {@link RedisHooks#databases}
     */
    int database();

    /**
     * Runs {@code INFO} on the client's node, so that a state machine can put the text into a command for the log. May
     * be called during a {@linkplain dev.huck.raft.api.Applier#prepare preparation}. The client's permissions are not checked.
     *
     * @param sections the arguments of {@code INFO}
     * @return completed with the node's reply
     */
    CompletionStage<Result> info(List<String> sections);

    /**
     * The object that the state machine has attached to this connection, such as the queued commands of a transaction.
     * The attachment is dropped when the client disconnects or resets its connection.
     *
     * @return the object last attached; null if there is none
     */
    @Nullable
    Object attachment();

    /**
     * Replaces the {@linkplain #attachment attachment}.
     *
     * @param value the new attachment; null removes the attachment
     */
    void attach(@Nullable Object value);

    /**
     * Declares how much memory the {@linkplain #attachment attachment} uses. The attachments of all clients together
     * may use half of the node's memory budget, which leaves the rest for commands in progress. The amount is counted
     * until null is attached or the client disconnects.
     *
     * @param bytes the attachment's size, which replaces the size declared before
     * @return false if that size would exceed the limit: then the previous size still counts, and the state machine
     *     should not enlarge the attachment
     */
    boolean holds(long bytes);
}
