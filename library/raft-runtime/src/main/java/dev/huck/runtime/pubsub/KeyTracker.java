package dev.huck.runtime.pubsub;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.KeyListener;
import dev.huck.raft.api.command.KeySpec;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.machine.CurrentStateMachineHolder;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedClientCommand.Tracking;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.user.Latin1Strings;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Invalidates the keys that this node's clients cache, as this node applies the log. A caching client's commands run on
 * that client's node, so replies and invalidations stay in log order, also across leader changes. While no client
 * tracks keys, the state machine has no listener. State machine thread only.
 */
public final class KeyTracker implements KeyListener {
    /** The approximate memory of a key in an unsent message apart from its name, in bytes. */
    private static final int UNSENT_KEY_OVERHEAD_BYTES = 200;

    private final CurrentStateMachineHolder state;
    private final ClientSubscriptions.MessageSender sender;
    private final LongSupplier maxKeys;
    private final LongSupplier maxBytes;
    private final TrackingTable table = new TrackingTable();
    private final Map<ReplyQueue, TrackingClient> clients = new LinkedHashMap<>();
    private final Map<String, Set<TrackingClient>> clientsByPrefix = new LinkedHashMap<>();
    private final Set<TrackingClient> clientsToNotify = new LinkedHashSet<>();
    private long unsentBytes;

    /** The client whose command is running; null if that client does not track keys. */
    private @Nullable TrackingClient caller;

    private boolean tracksReads;

    /**
     * @param maxKeys returns the maximum number of tracked keys
     * @param maxBytes returns the maximum memory of the tracked keys, and also of the unsent invalidations
     */
    public KeyTracker(
            CurrentStateMachineHolder state,
            ClientSubscriptions.MessageSender sender,
            LongSupplier maxKeys,
            LongSupplier maxBytes) {
        this.state = state;
        this.sender = sender;
        this.maxKeys = maxKeys;
        this.maxBytes = maxBytes;
    }

    /**
     * Turns tracking on for a connection, or changes its options. An operation of the connection must be in progress,
     * so that the connection's thread is not writing.
     *
     * @param mayRead whether the client's user may read a key
     */
    public void start(ReplyQueue replies, RedisSession.TrackingOptions options, Predicate<byte[]> mayRead) {
        if (replies.client.isClosed()) {
            return; // The disconnect has overtaken the command, and nothing would end the tracking.
        }
        TrackingClient client = clients.get(replies);
        if (client == null) {
            client = new TrackingClient(replies, sender, options, mayRead);
            clients.put(replies, client);
            replies.backpressure.begin(1); // From now on, only the state machine thread writes to the connection.
            state.machine().setKeyListener(this);
        }
        removePrefixes(client);
        client.options = options;
        for (byte[] prefix : options.prefixes()) {
            clientsByPrefix
                    .computeIfAbsent(Latin1Strings.of(prefix), none -> new LinkedHashSet<>())
                    .add(client);
        }
    }

    /** Turns tracking off for a connection, if it is on. */
    public void stop(ReplyQueue replies) {
        TrackingClient client = clients.remove(replies);
        if (client != null) {
            removePrefixes(client);
            table.removeReader(client);
            clientsToNotify.remove(client);
            replies.backpressure.end(1, 0);
            state.machine().setKeyListener(hasClients() ? this : null);
        }
    }

    private void removePrefixes(TrackingClient client) {
        for (byte[] prefix : client.options.prefixes()) {
            clientsByPrefix.computeIfPresent(Latin1Strings.of(prefix), (same, listening) -> {
                listening.remove(client);
                return listening.isEmpty() ? null : listening;
            });
        }
    }

    public boolean hasClients() {
        return !clients.isEmpty();
    }

    /** Attributes the following reads and changes to an operation's client, until {@link #endCommand}. */
    public void beginCommand(QueuedClientCommand operation) {
        if (operation.tracking() != Tracking.OFF) {
            TrackingClient client = clients.get(operation.replies());
            caller = client;
            tracksReads = client != null
                    && operation.tracking() == Tracking.CACHEABLE
                    && client.options.prefixes().isEmpty();
        }
    }

    /** Ends the attribution to an operation, and notes whether its reply is buffered. */
    public void endCommand(QueuedClientCommand operation) {
        if (caller != null) {
            // A blocking command is never cached, and might never be answered.
            if (operation.recorded() != null
                    && operation.tracking() == Tracking.CACHEABLE
                    && !operation.holdsBackLater()) {
                caller.lastBuffered = operation;
            }
            caller = null;
        }
    }

    /** Tracks the keys of a read that is about to run. */
    public void onRead(QueuedClientCommand read, Command command) {
        beginCommand(read);
        trackKeys(command);
        endCommand(read);
    }

    /** Tracks the keys of a read. A read-only script does not count, because it reports its own commands. */
    private void trackKeys(Command command) {
        TrackingClient client = caller;
        CommandSpec spec =
                client != null && tracksReads ? state.machine().commands().spec(command) : null;
        if (client == null
                || spec == null
                || !spec.flags().contains("readonly")
                || spec.flags().contains("noscript")
                || !spec.arity().accepts(command.count())) {
            return;
        }
        for (KeySpec keys : spec.keySpecs()) {
            if (!keys.access().contains("not_key")) {
                for (int place : command.keyPlaces(keys)) {
                    table.add(Latin1Strings.of(command.bytes(place)), client);
                }
            }
        }
        enforceLimits();
    }

    /**
     * Handles a command whose reply is computed elsewhere, so that the keys which it read are unknown: the client's
     * whole cache is invalidated after the reply.
     */
    public void onUntrackedReply(QueuedClientCommand operation) {
        TrackingClient client = operation.tracking() == Tracking.CACHEABLE ? clients.get(operation.replies()) : null;
        if (client != null) {
            client.invalidateAfterReply(operation, null);
        }
    }

    /** Invalidates the oldest keys while the table is too large. */
    public void enforceLimits() {
        long max = maxKeys.getAsLong();
        while (table.keys() > 0 && (table.keys() > max || table.bytes() > maxBytes.getAsLong())) {
            invalidateReaders(table.oldestKey(), null);
        }
    }

    @Override
    public void nestedCommand(Command command) {
        trackKeys(command);
    }

    @Override
    public void changed(byte[] key) {
        invalidate(key, caller != null && caller.options.noLoop() ? caller : null);
    }

    @Override
    public void expired(byte[] key) {
        invalidate(key, null);
    }

    private void invalidate(byte[] name, @Nullable TrackingClient except) {
        String key = Latin1Strings.of(name);
        invalidateReaders(key, except);
        clientsByPrefix.forEach((prefix, listening) -> {
            if (key.startsWith(prefix)) {
                for (TrackingClient client : listening) {
                    if (client != except && client.mayRead.test(name)) {
                        addInvalidation(client, prefix, key);
                    }
                }
            }
        });
    }

    private void invalidateReaders(String key, @Nullable TrackingClient except) {
        for (TrackingClient client : table.remove(key)) {
            if (client != except) {
                addInvalidation(client, key, key);
            }
        }
    }

    private void addInvalidation(TrackingClient client, String group, String key) {
        clientsToNotify.add(client);
        if (unsentBytes > maxBytes.getAsLong()) {
            client.invalidateAll();
        } else if (client.invalidate(group, key)) {
            unsentBytes += UNSENT_KEY_OVERHEAD_BYTES + key.length();
        }
    }

    @Override
    public void allChanged() {
        for (TrackingClient client : clients.values()) {
            table.removeReader(client);
            client.invalidateAll();
            clientsToNotify.add(client);
        }
    }

    /** Handles a new state machine instance, whose data may differ in any key. */
    public void onStateReplaced() {
        if (hasClients()) {
            state.machine().setKeyListener(this);
            allChanged();
        }
    }

    public boolean hasUnsentInvalidations() {
        return !clientsToNotify.isEmpty();
    }

    /** Sends the collected invalidations. No command may be running, because its reply could be half written. */
    public void sendInvalidations() {
        if (hasUnsentInvalidations()) {
            clientsToNotify.forEach(TrackingClient::sendInvalidations);
            clientsToNotify.clear();
            unsentBytes = 0;
        }
    }

    /** Returns the number of connections with tracking on. */
    public int clientCount() {
        return clients.size();
    }

    /** Reports the size of the tables, for {@code INFO}. */
    public void reportStats(BiConsumer<String, Object> line) {
        line.accept("tracking_total_keys", table.keys());
        line.accept("tracking_total_items", table.items());
        line.accept("tracking_total_prefixes", clientsByPrefix.size());
    }
}
