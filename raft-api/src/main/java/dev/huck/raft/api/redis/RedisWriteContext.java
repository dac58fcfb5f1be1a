package dev.huck.raft.api.redis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import org.jspecify.annotations.Nullable;

/** The further methods of a {@link WriteContext}, for pub/sub and statistics. */
public interface RedisWriteContext extends WriteContext, RedisReadContext {
    /**
     * Returns these methods of a context.
     *
     * @param context as the node has passed it
     * @return the same object
     */
    static RedisWriteContext of(WriteContext context) {
        return (RedisWriteContext) context;
    }

    /**
     * Like {@link #publish(byte[], byte[])}, and replies with the number of receiving clients in the cluster, as
     * {@code PUBLISH} does.
     *
     * @param channel the channel
     * @param message the message
     * @param reply receives the number of clients
     */
    void publish(byte[] channel, byte[] message, Reply reply);

    /**
     * Like {@link #publish(byte[], byte[], Reply)}, for the subscribers of a shard channel, as {@code SPUBLISH} does.
     *
     * @param channel the shard channel
     * @param message the message
     * @param reply receives the number of clients
     */
    void publishToShard(byte[] channel, byte[] message, Reply reply);

    /**
     * Reports that a command of a transaction has run, for {@code INFO commandstats}. Has no effect on replicated state.
     *
     * @param command the nested command
     * @param error the command's error; null if it succeeded
     */
    void ranInTransaction(Command command, @Nullable String error);

    /**
     * Reports that a script has called a command, for {@code INFO} and {@code MONITOR}. Has no effect on replicated
     * state.
     *
     * @param command the nested command
     * @param database the database that the script has selected
     * @param error the command's error; null if it succeeded
     */
    void ranInScript(Command command, int database, @Nullable String error);

    /**
     * Replies as Redis's {@code PUBSUB} command does, about the subscribers in the whole cluster. The reply is the same
     * on every node.
     *
     * @param pubsub {@code PUBSUB} with the subcommand {@code CHANNELS}, {@code NUMSUB}, {@code NUMPAT},
     *     {@code SHARDCHANNELS} or {@code SHARDNUMSUB}, and a valid number of arguments
     * @param reply receives the reply
     * @throws dev.huck.raft.api.CommandException in an entry from before peer protocol 4
     */
    void answerPubSub(Command pubsub, Reply reply);
}
