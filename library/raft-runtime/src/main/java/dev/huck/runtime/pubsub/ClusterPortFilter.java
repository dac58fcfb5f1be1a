package dev.huck.runtime.pubsub;

import dev.huck.common.HashSlot;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the messages for a subscriber at a cluster port. A node of a Redis Cluster sends only the events of its own keys, so
 * clients subscribe at every master.
 */
public record ClusterPortFilter(RedisClusterNode node, Supplier<GroupDirectory> directory) {
    private static final byte[] KEYSPACE = "__keyspace@0__:".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEYEVENT = "__keyevent@0__:".getBytes(StandardCharsets.US_ASCII);

    boolean accepts(PublishedMessage message) {
        byte[] key = message.isSharded() ? null : keyOfEvent(message);
        return key == null || node.hasSlot(HashSlot.of(key), directory.get());
    }

    private static byte @Nullable [] keyOfEvent(PublishedMessage message) {
        byte[] channel = message.channel();
        if (SubscriptionRegistry.startsWith(channel, KEYSPACE)) {
            return Arrays.copyOfRange(channel, KEYSPACE.length, channel.length);
        }
        return SubscriptionRegistry.startsWith(channel, KEYEVENT) ? message.content() : null;
    }
}
