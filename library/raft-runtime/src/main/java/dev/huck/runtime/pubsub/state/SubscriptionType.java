package dev.huck.runtime.pubsub.state;

import org.jspecify.annotations.Nullable;

/** The types of pub/sub subscription. Each type has its own namespace. */
public enum SubscriptionType {
    /** A subscription to a channel. */
    CHANNEL("subscribe", "message"),
    /** A subscription to all channels whose names match a pattern. */
    PATTERN("psubscribe", "pmessage"),
    /** A subscription to a Redis Cluster shard channel. Huck has one shard. */
    SHARD("ssubscribe", "smessage");

    /** The name of the subscribing command, which also stands for the type in the log and in snapshots. */
    public final String subscribed;

    public final String unsubscribed;
    public final String message;

    SubscriptionType(String subscribed, String message) {
        this.subscribed = subscribed;
        this.unsubscribed = subscribed.replace("sub", "unsub");
        this.message = message;
    }

    /** Returns the type with the given subscribing command; null if there is no such type. */
    static @Nullable SubscriptionType of(String subscribed) {
        for (SubscriptionType type : values()) {
            if (type.subscribed.equals(subscribed)) {
                return type;
            }
        }
        return null;
    }
}
