package dev.huck.runtime.pubsub.state;

import java.nio.ByteBuffer;

/** A channel, pattern or shard channel to which clients can subscribe. */
public record SubscriptionKey(SubscriptionType type, ByteBuffer name) implements Comparable<SubscriptionKey> {

    /** Returns a copy of the name. */
    public byte[] nameBytes() {
        byte[] bytes = new byte[name.remaining()];
        name.duplicate().get(bytes);
        return bytes;
    }

    @Override
    public int compareTo(SubscriptionKey other) {
        return type == other.type ? name.compareTo(other.name) : type.compareTo(other.type);
    }
}
