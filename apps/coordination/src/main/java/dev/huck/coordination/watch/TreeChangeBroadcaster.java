package dev.huck.coordination.watch;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.coordination.feature.Namespace;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.ReadOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the changes of a namespace's tree to the clients that have subscribed to them on this node.
 *
 * <p>The state machine keeps the recent changes, so a subscriber needs no queue, only a position in that history.
 * Subscribers that are up to date share one position, and each change is read and encoded once for all of them. A
 * subscriber that pauses or starts further back continues from its own position, until it has caught up or the changes
 * that it needs have left the history.
 *
 * <p><b>Threading.</b> Subscribers are accessed only on the scheduler's thread. Neither the state machine nor the
 * connections wait for that thread.
 */
public final class TreeChangeBroadcaster implements Node.MessageListener {
    private static final String CHANNEL = "coordination:changes";
    /** A change number higher than any real one, so that {@code CHANGES} returns no events, only the newest number. */
    private static final long BEYOND_LAST_CHANGE = 1L << 62;

    private static final int MAX_CHANGES_PER_READ = 1_000;
    private static final int HEARTBEAT_SECONDS = 5;

    private record Encoding(TreeChangeSubscriber.Encoder encoder, long last) {}

    private final Namespace namespace;
    private final Client client;
    private final Runnable subscription;
    private final TaskScheduler scheduler;
    private final LeaderLossMonitor leaderLossMonitor;
    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** The number of the newest change that the state machine has announced on this node. */
    private volatile long announced;

    /** The up-to-date subscribers of single keys, by key. */
    private final Map<String, Set<TreeChangeSubscriber>> subscribersByKey = new HashMap<>();

    /** The up-to-date subscribers of subtrees, by the root path of the subtree. */
    private final Map<String, Set<TreeChangeSubscriber>> subscribersBySubtree = new HashMap<>();

    private final Set<TreeChangeSubscriber> upToDate = new LinkedHashSet<>();
    private final Set<TreeChangeSubscriber> lagging = new LinkedHashSet<>();

    /** All changes up to this number have been sent to the subscribers in {@link #upToDate}. */
    private long position;

    private boolean isReading;
    private int seconds;

    /** @param client a client of the namespace, with all permissions */
    TreeChangeBroadcaster(
            Namespace namespace, Client client, TaskScheduler scheduler, LeaderLossMonitor leaderLossMonitor) {
        this.namespace = namespace;
        this.client = client;
        this.scheduler = scheduler;
        this.leaderLossMonitor = leaderLossMonitor;
        this.subscription = namespace.listen(CHANNEL, this);
    }

    /** Ends all streams, because the namespace has been dropped. Scheduler's thread only. */
    void onDrop() {
        List.copyOf(upToDate).forEach(subscriber -> subscriber.closeAsGone(position));
        List.copyOf(lagging).forEach(subscriber -> subscriber.closeAsGone(subscriber.position()));
    }

    void stopListening() {
        subscription.run();
    }

    @Override
    public void received(byte[] message) {
        announced = Long.parseLong(new String(message, StandardCharsets.US_ASCII));
        wake();
    }

    @Override
    public void missed() {
        announced = 0;
        wake();
    }

    private void wake() {
        if (!isWoken.getAndSet(true)) {
            scheduler.run(() -> {
                isWoken.set(false);
                read();
            });
        }
    }

    /**
     * Builds the command that asks for the number of the newest change that this node has applied.
     *
     * @return a command that fails for users who may not read the key
     */
    public static Command newest(String key, boolean isSubtree) {
        return after(BEYOND_LAST_CHANGE, 1, key, isSubtree);
    }

    private static Command after(long from, int maxChanges, String key, boolean isSubtree) {
        return isSubtree
                ? Command.of("changes", from, "count", maxChanges, "path", key, "subtree")
                : Command.of("changes", from, "count", maxChanges, "path", key);
    }

    /**
     * Looks up the position of a reconnecting subscriber with a linearizable read, because another node may have sent
     * it changes that this node has not applied yet.
     */
    public CompletionStage<@Nullable TreeChangesReply> find(long from, String key, boolean isSubtree) {
        return ask(ReadOptions.at(Consistency.HIGH), after(from, 1, key, isSubtree));
    }

    private CompletionStage<@Nullable TreeChangesReply> ask(ReadOptions options, Command command) {
        return client.send(options, command).thenApply(result -> TreeChangesReply.of(Answer.of(result)));
    }

    private void read(Command command, Consumer<@Nullable TreeChangesReply> then) {
        ask(ReadOptions.at(namespace.consistencyAfterNotification()), command)
                .whenComplete((window, error) -> scheduler.run(() -> then.accept(error == null ? window : null)));
    }

    /** Registers a callback that ends a stream when this node has no leader; see {@link LeaderLossMonitor#add}. */
    public Runnable onLeaderLoss(Runnable end) {
        return leaderLossMonitor.add(namespace, end);
    }

    public void add(TreeChangeSubscriber subscriber) {
        scheduler.run(() -> {
            if (!subscriber.isClosed()) {
                lagging.add(subscriber);
                catchUp(subscriber);
            }
        });
    }

    public void remove(TreeChangeSubscriber subscriber) {
        scheduler.run(() -> {
            lagging.remove(subscriber);
            leave(subscriber);
        });
    }

    /** Continues sending to a subscriber whose connection has become writable again. */
    public void writable(TreeChangeSubscriber subscriber) {
        scheduler.run(() -> catchUp(subscriber));
    }

    /** Adds a subscriber that has received all changes up to {@code newest} to the up-to-date subscribers. */
    private void join(TreeChangeSubscriber subscriber, long newest) {
        subscriber.advanceTo(newest);
        if (upToDate.isEmpty() && !isReading) {
            position = newest;
        }
        if (newest < position) {
            catchUp(subscriber); // the up-to-date subscribers have received more changes meanwhile
            return;
        }
        lagging.remove(subscriber);
        upToDate.add(subscriber);
        (subscriber.isSubtree() ? subscribersBySubtree : subscribersByKey)
                .computeIfAbsent(subscriber.key(), key -> new LinkedHashSet<>())
                .add(subscriber);
        if (position < announced) {
            read();
        }
    }

    private void leave(TreeChangeSubscriber subscriber) {
        if (upToDate.remove(subscriber)) {
            Map<String, Set<TreeChangeSubscriber>> all =
                    subscriber.isSubtree() ? subscribersBySubtree : subscribersByKey;
            Set<TreeChangeSubscriber> sameKey = all.getOrDefault(subscriber.key(), Set.of());
            sameKey.remove(subscriber);
            if (sameKey.isEmpty()) {
                all.remove(subscriber.key());
            }
        }
    }

    /** Reads new changes and sends them to the up-to-date subscribers. */
    private void read() {
        if (isReading || upToDate.isEmpty()) {
            return;
        }
        isReading = true;
        read(after(position, MAX_CHANGES_PER_READ, "/", true), window -> {
            isReading = false;
            if (window == null) {
                return; // the next tick retries the read
            }
            if (window.isGone()) {
                // A large change or a snapshot has moved the history past the shared position. Each subscriber finds
                // out for itself whether it has missed a change.
                List.copyOf(upToDate).forEach(subscriber -> continueAlone(subscriber, position));
                return;
            }
            LastTreeChangePerCommand lasts = new LastTreeChangePerCommand(window);
            window.events().forEach(event -> broadcast(event, lasts));
            if (position < Math.max(window.newest(), announced)) {
                read();
            }
        });
    }

    private void broadcast(ReplyFields event, LastTreeChangePerCommand lasts) {
        long id = event.number("id");
        if (id <= position) {
            return;
        }
        String key = event.text("key");
        Map<Encoding, ByteBuffer> texts = new HashMap<>();
        broadcast(event, subscribersByKey.get(key), lasts.of(event, key, false), texts);
        for (String path = key; ; path = parent(path)) {
            broadcast(event, subscribersBySubtree.get(path), lasts.of(event, path, true), texts);
            if (path.equals("/")) {
                break;
            }
        }
        position = id;
    }

    /**
     * @param texts the cached encodings of the event
     */
    private void broadcast(
            ReplyFields event,
            @Nullable Set<TreeChangeSubscriber> subscribers,
            long last,
            Map<Encoding, ByteBuffer> texts) {
        if (subscribers == null) {
            return;
        }
        long id = event.number("id");
        for (TreeChangeSubscriber subscriber : List.copyOf(subscribers)) {
            if (subscriber.position() >= id) {
                continue; // another node has already sent this change to the subscriber
            }
            if (subscriber.isWritable() && last != LastTreeChangePerCommand.UNKNOWN) {
                subscriber.write(texts.computeIfAbsent(
                        new Encoding(subscriber.encoder(), last),
                        each -> each.encoder().encode(event, last)));
                subscriber.advanceTo(id);
            } else {
                continueAlone(subscriber, id - 1);
            }
        }
    }

    /** Turns an up-to-date subscriber, which has received the changes up to {@code sent}, into a lagging one. */
    private void continueAlone(TreeChangeSubscriber subscriber, long sent) {
        leave(subscriber);
        subscriber.advanceTo(sent);
        lagging.add(subscriber);
        catchUp(subscriber);
    }

    static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    /** Reads and sends changes for a lagging subscriber, for as long as its connection is writable. */
    private void catchUp(TreeChangeSubscriber subscriber) {
        if (!lagging.contains(subscriber) || subscriber.isBusy() || !subscriber.isWritable()) {
            return;
        }
        subscriber.setBusy(true);
        read(after(subscriber.position(), MAX_CHANGES_PER_READ, subscriber.key(), subscriber.isSubtree()), window -> {
            subscriber.setBusy(false);
            if (window == null || !lagging.contains(subscriber)) {
                return;
            }
            if (window.isGone()) {
                lagging.remove(subscriber);
                subscriber.closeAsGone(subscriber.position());
                return;
            }
            subscriber.onRead();
            for (ReplyFields event : window.events()) {
                if (!subscriber.isWritable()) {
                    return; // Sending continues when the connection is writable again.
                }
                subscriber.write(subscriber.encoder().encode(event, event.number("last")));
                subscriber.advanceTo(event.number("id"));
            }
            subscriber.advanceTo(window.until());
            if (subscriber.position() >= window.newest()) {
                join(subscriber, window.newest());
            } else {
                catchUp(subscriber);
            }
        });
    }

    /** Retries failed reads, and sends heartbeats so that clients and proxies keep their connections open. */
    void tick() {
        List.copyOf(lagging).forEach(this::catchUp);
        read();
        if (++seconds % HEARTBEAT_SECONDS == 0) {
            for (TreeChangeSubscriber subscriber : upToDate) {
                subscriber.advanceTo(position);
                if (subscriber.isWritable()) {
                    subscriber.heartbeat(seconds / HEARTBEAT_SECONDS);
                }
            }
        }
    }
}
