package dev.huck.runtime.pubsub;

import dev.huck.common.Glob;
import dev.huck.common.HostPort;
import dev.huck.raft.api.Node;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.pubsub.state.MessageSource;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import dev.huck.runtime.pubsub.state.SubscriberCounts;
import dev.huck.runtime.pubsub.state.SubscriptionKey;
import dev.huck.runtime.pubsub.state.SubscriptionType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The registry of this node's pub/sub subscribers and {@code MONITOR} clients. Published messages are in the log, so
 * all nodes deliver them in the same order. State machine thread only.
 */
public final class SubscriptionRegistry implements SubscriberCounts {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /**
     * The master name by which Redis Sentinel clients ask for this cluster's leader. It is the name in Sentinel's
     * sample configuration file.
     */
    public static final String SENTINEL_MASTER_NAME = "mymaster";

    /** A connection that receives pub/sub messages or {@code MONITOR} lines. */
    public interface Subscriber {
        /**
         * Delivers a published message.
         *
         * @param kind the type of the subscription that matched
         * @param name the channel or pattern of the subscription that matched
         */
        void receive(SubscriptionType kind, ByteBuffer name, PublishedMessage message);

        /** Whether the subscriber has connected to the cluster port of a Redis Cluster node. */
        boolean isAt(RedisClusterNode node);

        /** Reports that this subscriber has missed messages, which can't be recovered. */
        void onMessagesMissed();

        /** Delivers a {@code MONITOR} line that describes a command of one of this node's clients. */
        void receiveMonitorLine(String line);
    }

    private final Map<SubscriptionType, Map<ByteBuffer, Set<Subscriber>>> all = new LinkedHashMap<>();
    private final Map<ByteBuffer, Glob> patterns = new HashMap<>();
    private final Set<Subscriber> monitors = new LinkedHashSet<>();
    /** The in-process listeners of each channel. They are not counted as subscribers. */
    private final Map<ByteBuffer, List<Node.MessageListener>> listeners = new HashMap<>();
    /**
     * The index of the last entry whose messages are all delivered. A rebuild applies entries again, and their messages
     * must not be delivered twice.
     */
    private long deliveredIndex;
    /** The ordinal of the last delivered message of the next entry. */
    private int deliveredInEntry;

    private Consumer<SubscriptionKey> onCountChanged = key -> {};
    private @Nullable PublicationListener onPublished;

    /** The source of each shard's last delivered message, by the id of its group. Thread-safe. */
    private final Map<Long, MessageSource> lastDelivered = new ConcurrentHashMap<>();

    /** Receives every message that a committed command publishes. */
    public interface PublicationListener {
        /** @param ordinal the message's number among those of its entry */
        void onPublished(PublishedMessage message, long index, int ordinal);
    }

    public SubscriptionRegistry() {
        for (SubscriptionType kind : SubscriptionType.values()) {
            all.put(kind, new LinkedHashMap<>());
        }
    }

    /** Sets the listener that is called after the number of subscribers of a channel or pattern has changed. */
    void onCountChanged(Consumer<SubscriptionKey> listener) {
        onCountChanged = listener;
    }

    /** Whether this node has a subscriber, a listener or a monitor. */
    public boolean hasReceivers() {
        for (Map<ByteBuffer, Set<Subscriber>> names : all.values()) {
            if (!names.isEmpty()) {
                return true;
            }
        }
        return !listeners.isEmpty() || !monitors.isEmpty();
    }

    /** Returns a copy of the bytes of a channel name or pattern. */
    public static byte[] bytes(ByteBuffer name) {
        byte[] bytes = new byte[name.remaining()];
        name.duplicate().get(bytes);
        return bytes;
    }

    private Map<ByteBuffer, Set<Subscriber>> of(SubscriptionType kind) {
        return all.getOrDefault(kind, Map.of());
    }

    public void add(SubscriptionType kind, ByteBuffer name, Subscriber subscriber) {
        of(kind).computeIfAbsent(name, none -> new LinkedHashSet<>()).add(subscriber);
        if (kind == SubscriptionType.PATTERN) {
            patterns.computeIfAbsent(name, none -> new Glob(bytes(name)));
        }
        onCountChanged.accept(new SubscriptionKey(kind, name));
    }

    public void remove(SubscriptionType kind, ByteBuffer name, Subscriber subscriber) {
        Set<Subscriber> subscribers = of(kind).get(name);
        if (subscribers != null && subscribers.remove(subscriber) && subscribers.isEmpty()) {
            of(kind).remove(name);
            if (kind == SubscriptionType.PATTERN) {
                patterns.remove(name);
            }
        }
        onCountChanged.accept(new SubscriptionKey(kind, name));
    }

    public void addListener(ByteBuffer channel, Node.MessageListener listener) {
        listeners.computeIfAbsent(channel, none -> new ArrayList<>()).add(listener);
    }

    public void removeListener(ByteBuffer channel, Node.MessageListener listener) {
        List<Node.MessageListener> left = listeners.get(channel);
        if (left != null && left.remove(listener) && left.isEmpty()) {
            listeners.remove(channel);
        }
    }

    private static void notifyListener(Node.MessageListener listener, Consumer<Node.MessageListener> notification) {
        try {
            notification.accept(listener);
        } catch (RuntimeException e) {
            LOG.error("an in-process message listener has thrown an exception; the node continues", e);
        }
    }

    /** Whether anything on this node would receive a message. */
    public boolean hasReceiver(PublishedMessage message) {
        return onPublished != null
                || message.source() != null
                || listeners.containsKey(ByteBuffer.wrap(message.channel()))
                || count(message.channel(), message.isSharded()) > 0;
    }

    /**
     * Delivers a message that a committed command has published, unless the message was delivered before a rebuild.
     *
     * @param ordinal the message's number among those of its entry
     */
    public void publish(PublishedMessage message, long index, int ordinal) {
        if (index <= deliveredIndex || ordinal <= deliveredInEntry) {
            return;
        }
        deliveredInEntry = ordinal;
        MessageSource source = message.source();
        if (source != null && !isDelivered(source)) {
            lastDelivered.put(source.group(), source);
        } else if (source != null && !message.isGap()) {
            return; // A gap is no duplicate, because later messages may have overtaken it.
        }
        if (message.isGap()) {
            reportGap(message.channel());
        } else {
            send(message);
        }
        if (onPublished != null) {
            onPublished.onPublished(message, index, ordinal);
        }
    }

    /** Tells all who may have missed a message to a channel with the given prefix. */
    private void reportGap(byte[] prefix) {
        Set<Subscriber> affected = new LinkedHashSet<>();
        all.forEach((kind, names) -> names.forEach((name, subscribers) -> {
            Glob pattern = kind == SubscriptionType.PATTERN ? patterns.get(name) : null;
            if (pattern == null
                    ? startsWith(bytes(name), prefix)
                    : startsWith(pattern.prefix(), prefix) || startsWith(prefix, pattern.prefix())) {
                affected.addAll(subscribers);
            }
        }));
        if (!affected.isEmpty()) {
            LOG.warn(
                    "closing {} subscribers, which may have missed messages: publish less at once, or raise --memory-budget",
                    affected.size());
        }
        affected.forEach(Subscriber::onMessagesMissed);
        listeners.forEach((name, some) -> {
            if (startsWith(bytes(name), prefix)) {
                some.forEach(each -> notifyListener(each, Node.MessageListener::missed));
            }
        });
    }

    static boolean startsWith(byte[] channel, byte[] prefix) {
        return channel.length >= prefix.length && Arrays.equals(channel, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Whether this node has delivered a shard's message, or a later one. Thread-safe. */
    public boolean isDelivered(MessageSource source) {
        MessageSource last = lastDelivered.get(source.group());
        return last != null && source.compareTo(last) <= 0;
    }

    public void onPublished(PublicationListener receiver) {
        onPublished = receiver;
    }

    private void send(PublishedMessage message) {
        ByteBuffer channel = ByteBuffer.wrap(message.channel());
        SubscriptionType kind = message.isSharded() ? SubscriptionType.SHARD : SubscriptionType.CHANNEL;
        of(kind).getOrDefault(channel, Set.of()).forEach(each -> each.receive(kind, channel, message));
        if (kind == SubscriptionType.CHANNEL) {
            listeners
                    .getOrDefault(channel, List.of())
                    .forEach(each -> notifyListener(each, listener -> listener.received(message.content())));
            forEachPatternMatch(
                    message.channel(),
                    (pattern, subscriber) -> subscriber.receive(SubscriptionType.PATTERN, pattern, message));
        }
    }

    private void forEachPatternMatch(byte[] channel, BiConsumer<ByteBuffer, Subscriber> action) {
        patterns.forEach((name, pattern) -> {
            if (pattern.matches(channel)) {
                of(SubscriptionType.PATTERN)
                        .getOrDefault(name, Set.of())
                        .forEach(subscriber -> action.accept(name, subscriber));
            }
        });
    }

    /**
     * Publishes {@code +switch-master} after a leader change, for Redis Sentinel clients.
     *
     * @param before the previous leader's address; null if no leader was known
     * @param now the new leader's address
     */
    public void announceLeader(@Nullable HostPort before, HostPort now) {
        HostPort from = before == null ? now : before;
        String text =
                SENTINEL_MASTER_NAME + " " + from.host() + " " + from.port() + " " + now.host() + " " + now.port();
        send(new PublishedMessage(
                "+switch-master".getBytes(StandardCharsets.US_ASCII), text.getBytes(StandardCharsets.UTF_8), false));
    }

    /** Records that all commands of an entry have run. */
    public void applied(long index) {
        if (index > deliveredIndex) {
            deliveredIndex = index;
            deliveredInEntry = 0;
        }
    }

    /**
     * Handles the restoration of a snapshot. If the snapshot skips entries, their messages are unknown on this node, so
     * all subscribers are disconnected to show that they have missed messages.
     *
     * @param index the index of the last entry that the snapshot covers
     */
    public void onStateReplaced(long index) {
        if (index > deliveredIndex) {
            applied(index);
            disconnectSubscribers();
            listeners
                    .values()
                    .forEach(some -> some.forEach(each -> notifyListener(each, Node.MessageListener::missed)));
        }
    }

    void disconnectSubscribers() {
        all.values().stream()
                .flatMap(names -> names.values().stream())
                .flatMap(Set::stream)
                .collect(Collectors.toSet())
                .forEach(Subscriber::onMessagesMissed);
    }

    /**
     * Returns how many of this node's subscribers would receive a message on the channel, including pattern
     * subscribers.
     */
    public int count(byte[] channel, boolean sharded) {
        int[] count = {
            subscribers(sharded ? SubscriptionType.SHARD : SubscriptionType.CHANNEL, ByteBuffer.wrap(channel))
        };
        if (!sharded) {
            forEachPatternMatch(channel, (pattern, subscriber) -> count[0]++);
        }
        return count[0];
    }

    /** Like {@link #count(byte[], boolean)}, for the subscribers at one cluster port. */
    public int countAt(RedisClusterNode node, byte[] channel, boolean sharded) {
        int[] count = {
            at(node).subscribers(sharded ? SubscriptionType.SHARD : SubscriptionType.CHANNEL, ByteBuffer.wrap(channel))
        };
        if (!sharded) {
            forEachPatternMatch(channel, (pattern, subscriber) -> count[0] += subscriber.isAt(node) ? 1 : 0);
        }
        return count[0];
    }

    /** Returns a view of the subscribers at one cluster port, because cluster clients add up the counts of all nodes. */
    public SubscriberCounts at(RedisClusterNode node) {
        return new SubscriberCounts() {
            @Override
            public int subscribers(SubscriptionType kind, ByteBuffer name) {
                return (int) of(kind).getOrDefault(name, Set.of()).stream()
                        .filter(subscriber -> subscriber.isAt(node))
                        .count();
            }

            @Override
            public Collection<ByteBuffer> names(SubscriptionType kind) {
                return of(kind).keySet().stream()
                        .filter(name -> subscribers(kind, name) > 0)
                        .toList();
            }
        };
    }

    @Override
    public int subscribers(SubscriptionType kind, ByteBuffer name) {
        return of(kind).getOrDefault(name, Set.of()).size();
    }

    @Override
    public Collection<ByteBuffer> names(SubscriptionType kind) {
        return new ArrayList<>(of(kind).keySet());
    }

    // ---- MONITOR

    public boolean isMonitored() {
        return !monitors.isEmpty();
    }

    public void addMonitor(Subscriber monitor) {
        monitors.add(monitor);
    }

    public void removeMonitor(Subscriber monitor) {
        monitors.remove(monitor);
    }

    /** Disconnects all {@code MONITOR} clients, because they have missed lines. */
    void disconnectMonitors() {
        List.copyOf(monitors).forEach(Subscriber::onMessagesMissed);
    }

    /** Sends a line that describes a client's command to all {@code MONITOR} clients. */
    public void sendToMonitors(String line) {
        monitors.forEach(monitor -> monitor.receiveMonitorLine(line));
    }
}
