package dev.huck.runtime.group.routing;

import dev.huck.raft.api.Machine;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.connection.LocalGroupConnection;
import dev.huck.runtime.group.connection.RecordingConnection;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.reply.ApplicationErrors;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's way to one group. It holds commands while the group can't be reached, and changes to another replica only when
 * the previous replica has answered everything, so commands take effect in order. Guarded by the {@link RouterLock}.
 */
public final class GroupRoute {
    /** The id of a group that is known only by its name so far. */
    public static final long UNRESOLVED = -1;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int MAX_RETRY_FACTOR = 10;

    /** A command waits this many times as long for a shard of a new cluster as for a leader. */
    private static final int CREATION_WAIT_FACTOR = 4;

    private final RouteContext context;
    private final ClientOutput output;
    private final String name;
    private final ArrayDeque<RoutedCommand> held = new ArrayDeque<>();
    private final Set<GroupEndpoint> refused = new HashSet<>();
    private long id;

    /** The number of the shard that the group is; -1 if the client has selected the group by its name. */
    private int shard = -1;

    /** Whether the route goes on to a later group of the same name, when its group has been dropped. */
    private boolean followsName;

    /** Not the state machine itself, which may be the default group's, and would keep its data after a restore. */
    private @Nullable Supplier<@Nullable Machine> prototype;

    private @Nullable ReplicaLink link;
    /** The client's previous route to this group, until that route has answered all its commands. */
    private @Nullable GroupRoute predecessor;

    private @Nullable GroupRoute successor;
    private long seenVersion;
    /** When this route learned its group's id. Before that, it could not look for a replica. */
    private long resolvedAt;

    private boolean isResolving;
    private boolean isRetryScheduled;
    private int retries;
    private boolean isClosing;
    private volatile long seenIndex;
    private volatile boolean hasState;
    private volatile boolean mayBeBlocked;

    public GroupRoute(RouteContext context, String name, long id) {
        this.context = context;
        this.output = context.output();
        this.name = name;
        this.id = id;
        this.resolvedAt = context.now();
    }

    /** Returns a route whose commands wait until the shard has been created. */
    public static GroupRoute toShard(RouteContext context, int shard) {
        GroupRoute route = new GroupRoute(context, ShardTable.groupOf(shard), UNRESOLVED);
        route.shard = shard;
        return route;
    }

    /** Returns a route to whichever group has the name, for a client that has chosen the group once for all its connections. */
    public static GroupRoute toName(RouteContext context, String name) {
        GroupRoute route = new GroupRoute(context, name, UNRESOLVED);
        route.followsName = true;
        return route;
    }

    public String name() {
        return name;
    }

    /**
     * Connects this route permanently to the default group's channel.
     *
     * @param then runs when that channel has sent the replies to its earlier commands
     */
    public void connectHome(Runnable then) {
        GroupChannel channel = context.home();
        ReplicaLink home = new ReplicaLink(this, context, null);
        RecordingConnection recording = new RecordingConnection(
                context.client(), home, channel.context().budget().replies());
        home.attach(new LocalGroupConnection(channel, recording, closed -> {}));
        link = home;
        prototype = channel::machine;
        channel.redirectReplies(recording, then);
        flushLater();
    }

    /** Flushes the connection to the replica at the end of the current batch. */
    public void flushLater() {
        if (link != null) {
            link.source().flushLater();
        }
    }

    /** Returns a state machine of the group's kind, for its command table; null if the kind is unknown. */
    public @Nullable Machine prototype() {
        if (prototype == null) {
            GroupRecord group = context.locator().directory().group(name);
            prototype = group == null ? null : () -> context.locator().prototype(group.kind());
        }
        return prototype == null ? null : prototype.get();
    }

    /** Returns the highest log index that the group's replies have reflected. Thread-safe. */
    public long seenIndex() {
        return seenIndex;
    }

    /** Whether the client has a transaction or a subscription in the group. Thread-safe. */
    public boolean hasState() {
        return hasState;
    }

    /** Whether the oldest unanswered command is a blocking command. Thread-safe. */
    public boolean mayBeBlocked() {
        return mayBeBlocked;
    }

    /** Whether the route has neither commands nor a connection. */
    public boolean isIdle() {
        return held.isEmpty() && link == null && predecessor == null;
    }

    /** Orders this new route's commands after those that the client sent when it had selected the group before. */
    public void follow(GroupRoute previous) {
        predecessor = previous;
        previous.successor = this;
        previous.handOverIfIdle();
    }

    private void handOverIfIdle() {
        GroupRoute next = successor;
        if (next != null && isIdle()) {
            successor = null;
            next.predecessor = null;
            next.seenIndex = next.id == id ? seenIndex : 0;
            next.advance();
        }
    }

    public void add(RoutedCommand request) {
        if (output.isClosed()) {
            request.fail("ERR the client has left");
            return;
        }
        held.add(request);
        advance();
    }

    public CompletionStage<Boolean> unblock(boolean withError) {
        return link == null
                ? CompletableFuture.completedFuture(false)
                : link.connection().unblock(withError);
    }

    /** Tells the replica that the client's {@linkplain ClientOutput#inputEnded input has ended}. */
    public void inputEnded() {
        advance();
    }

    /** Leaves the group once all commands are answered. */
    public void closeWhenIdle() {
        isClosing = true;
        advance();
    }

    /** Leaves the group at once, because the client has disconnected. */
    public void close() {
        ReplicaLink last = link;
        disconnect();
        if (last != null) {
            last.failUnanswered("ERR the client has left");
        }
        failHeld("ERR the client has left");
    }

    void advance() {
        if (predecessor == null) {
            sendHeld();
            handOverIfIdle();
        }
    }

    private void sendHeld() {
        if (!held.isEmpty() && !output.isEnding()) {
            ReplicaLink ready = connect();
            while (ready != null && !held.isEmpty()) {
                ready.send(held.remove());
            }
        }
        ReplicaLink current = link;
        if (current == null) {
            return;
        }
        if (held.isEmpty() && current.isIdle() && (isClosing || (current.isRetiring() && !hasState))) {
            disconnect();
        } else if (output.hasInputEnded()) {
            // Also while commands are held, because those may wait for the blocked command that must be cancelled.
            current.endInput();
        }
    }

    /** Returns the link over which the held commands can be sent now; null if they must wait or have failed. */
    private @Nullable ReplicaLink connect() {
        ReplicaLink current = link;
        long version = context.locator().version();
        if (current != null && (current.endpoint() == null || (version == seenVersion && !current.isRetiring()))) {
            return current;
        }
        GroupRecord group = findGroup();
        if (group == null) {
            return null;
        }
        GroupEndpoint best = group.isReady() ? context.locator().endpoint(group, refused) : null;
        if (current != null) {
            if (!current.isRetiring() && (best == null || best.equals(current.endpoint()))) {
                seenVersion = version;
                return current;
            }
            if (!current.isIdle() || hasState) {
                return current.isIdle() ? current : null;
            }
            disconnect();
        }
        if (best == null) {
            long timeout = context.locator().waitNanos();
            // A restarted node may have used up the timeout to replay its log, and begins to open its links only now.
            waitForGroup(context.now() - resolvedAt > timeout ? timeout : Long.MAX_VALUE);
            return null;
        }
        ReplicaLink opened = new ReplicaLink(this, context, best);
        opened.attach(best.open(id, context.clientOfShard(shard), seenIndex, opened));
        seenVersion = version;
        link = opened;
        return opened;
    }

    private @Nullable GroupRecord findGroup() {
        if (shard >= 0) {
            // A node that has not replayed its log may have an old table of users.
            GroupRecord ready = context.resolver().hasReplayedLog()
                    ? context.locator().directory().shard(shard)
                    : null;
            if (ready == null) {
                waitForGroup(CREATION_WAIT_FACTOR * context.locator().waitNanos());
            } else if (id != ready.id()) {
                id = ready.id();
                resolvedAt = context.now();
                seenIndex = 0; // A restored shard has another log.
            }
            return ready;
        }
        if (id == UNRESOLVED) {
            resolve();
            return null;
        }
        GroupRecord group = context.locator().directory().group(name, id);
        if (group != null) {
            return group;
        }
        // A transaction or a subscription must not be continued in another group.
        if (!followsName || hasState) {
            failHeld("NOTFOUND the group '" + name + "' has been dropped; nothing was done");
        } else if (link == null || link.isIdle()) {
            disconnect();
            id = UNRESOLVED;
            seenIndex = 0;
            refused.clear();
            resolve();
        }
        return null;
    }

    private void resolve() {
        if (isResolving) {
            return;
        }
        isResolving = true;
        int waiting = held.size();
        context.resolver()
                .resolve(name)
                .whenComplete((group, failure) -> output.lock.post(() -> {
                    isResolving = false;
                    if (failure == null) {
                        id = group.id();
                        resolvedAt = context.now();
                        prototype = null;
                    } else {
                        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                        for (int i = 0; i < waiting && !held.isEmpty(); i++) {
                            held.remove().fail(ApplicationErrors.message(cause));
                        }
                    }
                    advance();
                }));
    }

    private void waitForGroup(long timeoutNanos) {
        long now = context.now();
        while (!held.isEmpty() && now - held.getFirst().since() > timeoutNanos) {
            GroupRecord group = context.locator().directory().group(name);
            String hint = group == null || group.awaitedNodes() == 0
                    ? ""
                    : ". Its restore waits until the cluster has " + group.awaitedNodes()
                            + " nodes: start them, or send RAFT GROUP REBALANCE";
            held.remove()
                    .fail("CLUSTERDOWN no replica of the group '" + name + "' can be reached; nothing was done" + hint);
        }
        if (!held.isEmpty()) {
            retryLater();
        }
    }

    void retryLater() {
        if (isRetryScheduled) {
            return;
        }
        isRetryScheduled = true;
        retries = Math.min(MAX_RETRY_FACTOR, retries + 1);
        context.locator()
                .schedule(
                        retries * RETRY_NANOS,
                        () -> output.lock.post(() -> {
                            isRetryScheduled = false;
                            if (link == null) {
                                refused.clear();
                            } else {
                                link.unblockIfRetiring();
                            }
                            advance();
                        }));
    }

    private void failHeld(String error) {
        while (!held.isEmpty()) {
            held.remove().fail(error);
        }
    }

    void disconnect() {
        ReplicaLink last = link;
        link = null;
        hasState = false;
        mayBeBlocked = false;
        RoutedCommand resubscription = last == null ? null : last.close();
        if (resubscription != null && !isClosing) {
            held.add(resubscription.waitingSince(context.now()));
            retryLater();
        }
    }

    // ---- for the link

    boolean uses(ReplicaLink candidate) {
        return candidate.equals(link);
    }

    void onReceived(long index, boolean hasStateNow) {
        seenIndex = Math.max(seenIndex, index);
        hasState = hasStateNow;
        retries = 0;
    }

    void setMayBeBlocked(boolean value) {
        mayBeBlocked = value;
    }

    /** Holds a command again, ahead of the others. */
    void holdFirst(RoutedCommand request) {
        held.addFirst(request);
    }

    /** Prefers other replicas until the next retry. */
    void avoid(@Nullable GroupEndpoint endpoint) {
        refused.add(endpoint);
    }

    boolean isRetryScheduled() {
        return isRetryScheduled;
    }
}
