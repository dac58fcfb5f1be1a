package dev.huck.raft.core.machine;

import dev.huck.raft.api.MessageListener;
import dev.huck.raft.api.internal.HostPort;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gives other threads access to the node's {@link Subscriptions}, which belong to the state machine thread.
 * Thread-safe, unless stated otherwise.
 */
public final class Audience {
    private final Subscriptions subscriptions = new Subscriptions();
    private final Executor machineStage;
    private volatile boolean monitored;
    private @Nullable HostPort lastLeader;

    public Audience(Executor machineStage) {
        this.machineStage = machineStage;
    }

    /** Returns the registry of this node's subscribers. State machine thread only. */
    public Subscriptions subscriptions() {
        return subscriptions;
    }

    /** Subscribes an in-process listener to a channel, and returns an action that unsubscribes the listener. */
    public Runnable listen(String channel, MessageListener listener) {
        ByteBuffer name = ByteBuffer.wrap(channel.getBytes(StandardCharsets.UTF_8));
        machineStage.execute(() -> subscriptions.listen(name, listener));
        return () -> machineStage.execute(() -> subscriptions.ignore(name, listener));
    }

    /** Whether a client has sent {@code MONITOR}. */
    public boolean isMonitored() {
        return monitored;
    }

    /** Sends a line that describes a command to all {@code MONITOR} clients. */
    public void monitor(String line) {
        machineStage.execute(() -> subscriptions.sent(line));
    }

    /**
     * Announces a new leader to Redis Sentinel clients; does nothing if the leader is null or unchanged. State machine
     * thread only.
     */
    public void leads(@Nullable String leader) {
        HostPort.parse(leader == null ? "" : leader)
                .filter(now -> !now.equals(lastLeader))
                .ifPresent(now -> {
                    subscriptions.switched(lastLeader, now);
                    lastLeader = now;
                });
    }

    /** Makes the current {@code MONITOR} status visible to other threads. State machine thread only. */
    public void endTurn() {
        monitored = subscriptions.isMonitored();
    }
}
