package dev.huck.runtime.pubsub.state;

import dev.huck.common.Glob;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** The numbers of pub/sub subscribers, either of one node or of the whole cluster. */
public interface SubscriberCounts {
    /** Returns the number of subscribers of exactly this channel or pattern. */
    int subscribers(SubscriptionType kind, ByteBuffer name);

    /** Returns all channels or patterns that have subscribers, in any order. */
    Collection<ByteBuffer> names(SubscriptionType kind);

    /** Writes the reply to {@code PUBSUB}, whose number of arguments has been checked. */
    default void answerPubSub(Command pubsub, Reply reply) {
        switch (pubsub.string(0).toLowerCase(Locale.ROOT)) {
            case "channels" -> answerChannels(SubscriptionType.CHANNEL, pubsub, reply);
            case "shardchannels" -> answerChannels(SubscriptionType.SHARD, pubsub, reply);
            case "numsub" -> answerNumSub(SubscriptionType.CHANNEL, pubsub, reply);
            case "shardnumsub" -> answerNumSub(SubscriptionType.SHARD, pubsub, reply);
            case "numpat" -> reply.integer(names(SubscriptionType.PATTERN).size());
            default -> throw CommandException.unknownSubcommand(pubsub);
        }
    }

    /** The channels are sorted, because a script gets the same reply on every node. */
    private void answerChannels(SubscriptionType kind, Command pubsub, Reply reply) {
        Glob wanted = new Glob(pubsub.count() > 1 ? pubsub.bytes(1) : new byte[] {'*'});
        List<byte[]> found = names(kind).stream()
                .map(name -> new SubscriptionKey(kind, name).nameBytes())
                .filter(wanted::matches)
                .sorted(Arrays::compareUnsigned)
                .toList();
        reply.array(found.size());
        found.forEach(reply::bulk);
    }

    private void answerNumSub(SubscriptionType kind, Command pubsub, Reply reply) {
        reply.array(2 * (pubsub.count() - 1));
        for (int i = 1; i < pubsub.count(); i++) {
            byte[] name = pubsub.bytes(i);
            reply.bulk(name);
            reply.integer(subscribers(kind, ByteBuffer.wrap(name)));
        }
    }
}
