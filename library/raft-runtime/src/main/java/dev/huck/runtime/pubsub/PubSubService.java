package dev.huck.runtime.pubsub;

import dev.huck.common.HostPort;
import dev.huck.raft.api.Node;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Gives other threads access to the node's {@link SubscriptionRegistry}, which belong to the state machine thread.
 * Thread-safe, unless stated otherwise.
 */
public final class PubSubService {
    /** The approximate memory of a queued {@code MONITOR} line apart from its text, in bytes. */
    private static final int LINE_OVERHEAD_BYTES = 128;

    private final SubscriptionRegistry subscriptions = new SubscriptionRegistry();
    private final Executor machineThread;
    private final long maxQueuedLineBytes;
    private final AtomicLong queuedLineBytes = new AtomicLong();
    private volatile boolean monitored;
    private volatile boolean isRemoved;
    private volatile @Nullable String machineRefusal;
    private volatile PubSubService scriptMonitors = this;
    private @Nullable HostPort lastLeader;

    /** @param maxQueuedLineBytes the maximum memory of the {@code MONITOR} lines that wait for the state machine thread */
    public PubSubService(Executor machineThread, long maxQueuedLineBytes) {
        this.maxQueuedLineBytes = maxQueuedLineBytes;
        this.machineThread = machineThread;
    }

    /** Returns the registry of this node's subscribers. State machine thread only. */
    public SubscriptionRegistry subscriptions() {
        return subscriptions;
    }

    /** Subscribes an in-process listener to a channel, and returns an action that unsubscribes the listener. */
    public Runnable listen(String channel, Node.MessageListener listener) {
        ByteBuffer name = ByteBuffer.wrap(channel.getBytes(StandardCharsets.UTF_8));
        machineThread.execute(() -> subscriptions.addListener(name, listener));
        return () -> machineThread.execute(() -> subscriptions.removeListener(name, listener));
    }

    /** Disconnects the subscribers when this node is removed from its cluster, so that they connect to another node. */
    public void setRemoved(boolean removed) {
        isRemoved = removed;
        if (removed) {
            machineThread.execute(subscriptions::disconnectSubscribers);
        }
    }

    /** Whether this node is no member, and so gets no messages. */
    public boolean isRemoved() {
        return isRemoved;
    }

    /** Returns the state machine's {@linkplain dev.huck.raft.api.redis.RedisHooks#pubSubRefusal error} for publishing and subscribing. */
    public @Nullable String machineRefusal() {
        return machineRefusal;
    }

    /** Whether a client has sent {@code MONITOR}. */
    public boolean isMonitored() {
        return monitored;
    }

    /** Returns the service whose {@code MONITOR} clients see the commands of this group's scripts. */
    public PubSubService scriptMonitors() {
        return scriptMonitors;
    }

    /** Shows the commands of a shard's scripts to the {@code MONITOR} clients of the default group. */
    public void showScriptsTo(PubSubService home) {
        scriptMonitors = home;
    }

    /**
     * Sends a line that describes a command to all {@code MONITOR} clients, or disconnects them if too many lines are waiting.
     * A script's lines wait until the script has ended.
     */
    public void sendToMonitors(String line) {
        if (queuedLineBytes.get() > maxQueuedLineBytes) {
            monitored = false;
            machineThread.execute(subscriptions::disconnectMonitors);
            return;
        }
        long bytes = LINE_OVERHEAD_BYTES + (long) line.length();
        queuedLineBytes.addAndGet(bytes);
        machineThread.execute(() -> {
            queuedLineBytes.addAndGet(-bytes);
            subscriptions.sendToMonitors(line);
        });
    }

    /**
     * Announces a new leader to Redis Sentinel clients; does nothing if the leader is null or unchanged. State machine
     * thread only.
     */
    public void onLeaderChanged(@Nullable String leader) {
        HostPort.parse(leader == null ? "" : leader)
                .filter(now -> !now.equals(lastLeader))
                .ifPresent(now -> {
                    subscriptions.announceLeader(lastLeader, now);
                    lastLeader = now;
                });
    }

    /** Makes the current {@code MONITOR} status and the {@link #machineRefusal} visible to other threads. State machine thread only. */
    public void endBatch(@Nullable String refusal) {
        monitored = subscriptions.isMonitored();
        if (!Objects.equals(refusal, machineRefusal)) {
            machineRefusal = refusal;
        }
        if (refusal != null) { // This also covers a subscription that was admitted just before the refusal.
            subscriptions.disconnectSubscribers();
        }
    }
}
