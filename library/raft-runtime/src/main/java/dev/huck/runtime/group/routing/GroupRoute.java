package dev.huck.runtime.group.routing;

import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.ResolvedCommand;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.connection.LocalGroupConnection;
import dev.huck.runtime.group.connection.RecordingConnection;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.machine.ShardingHooks;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.reply.RecordedOutput;
import dev.huck.runtime.reply.ReplyCodec;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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

    private @Nullable Link link;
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
        Link home = new Link(null);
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
        Link last = link;
        disconnect();
        if (last != null) {
            last.sent.forEach(request -> request.fail("ERR the client has left"));
        }
        failHeld("ERR the client has left");
    }

    private void advance() {
        if (predecessor == null) {
            sendHeld();
            handOverIfIdle();
        }
    }

    private void sendHeld() {
        if (!held.isEmpty() && !output.isEnding()) {
            Link ready = connect();
            while (ready != null && !held.isEmpty()) {
                ready.send(held.remove());
            }
        }
        Link current = link;
        if (current == null) {
            return;
        }
        if (held.isEmpty() && current.sent.isEmpty() && (isClosing || (current.isRetiring && !hasState))) {
            disconnect();
        } else if (output.hasInputEnded() && !current.hasInputEnded) {
            // Also while commands are held, because those may wait for the blocked command that must be cancelled.
            current.hasInputEnded = true;
            current.connection().flush();
            current.connection().inputEnded();
        }
    }

    /** Returns the link over which the held commands can be sent now; null if they must wait or have failed. */
    private @Nullable Link connect() {
        Link current = link;
        long version = context.locator().version();
        if (current != null && (current.endpoint == null || (version == seenVersion && !current.isRetiring))) {
            return current;
        }
        GroupRecord group = findGroup();
        if (group == null) {
            return null;
        }
        GroupEndpoint best = group.isReady() ? context.locator().endpoint(group, refused) : null;
        if (current != null) {
            if (!current.isRetiring && (best == null || best.equals(current.endpoint))) {
                seenVersion = version;
                return current;
            }
            if (!current.sent.isEmpty() || hasState) {
                return current.sent.isEmpty() ? current : null;
            }
            disconnect();
        }
        if (best == null) {
            long timeout = context.locator().waitNanos();
            // A restarted node may have used up the timeout to replay its log, and begins to open its links only now.
            waitForGroup(context.now() - resolvedAt > timeout ? timeout : Long.MAX_VALUE);
            return null;
        }
        Link opened = new Link(best);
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
        } else if (link == null || link.sent.isEmpty()) {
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

    private void retryLater() {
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

    private void disconnect() {
        Link last = link;
        link = null;
        hasState = false;
        mayBeBlocked = false;
        if (last != null) {
            last.connection().close();
            if (last.tracking != null) {
                // No replica remembers which keys the client has cached.
                last.push(RecordedOutput.invalidation(null), null);
                if (!isClosing && last.resubscription != null) {
                    held.add(last.resubscription.waitingSince(context.now()));
                    retryLater();
                }
            }
        }
    }

    private @Nullable CommandSpec specOf(RoutedCommand request) {
        ResolvedCommand resolved = request.resolved();
        if (resolved != null && !resolved.lookup().isFound()) {
            return resolved.spec();
        }
        Machine machine = prototype();
        Command command = request.command();
        return machine == null || command == null ? null : machine.commands().spec(command);
    }

    private boolean hasFlag(@Nullable RoutedCommand request, String flag) {
        CommandSpec spec = request == null ? null : specOf(request);
        return spec != null && spec.flags().contains(flag);
    }

    /** Whether a command may begin a transaction or a subscription, on which the client's later commands depend. */
    private boolean mayCreateState(RoutedCommand request) {
        CommandSpec spec = specOf(request);
        Command command = request.command();
        if (spec == null) {
            return command != null && (prototype() == null || LocalGroupConnection.changesSubscriptions(command));
        }
        return spec.categories().contains("@transaction")
                || (spec.keySpecs().isEmpty()
                        && Collections.disjoint(
                                spec.flags(), Set.of("write", "readonly", "may_replicate", "may_grow")));
    }

    /** The connection to one replica, with its unanswered commands. */
    private final class Link implements GroupConnection.Listener {
        /** Null for the default group, which is always on this node. */
        private final @Nullable GroupEndpoint endpoint;

        private final ArrayDeque<RoutedCommand> sent = new ArrayDeque<>();
        private ClientOutput.@Nullable Source source;
        private RedisSession.@Nullable TrackingOptions tracking;

        /** Writes invalidations, also those that arrive after tracking was turned off. */
        private RedisSession.TrackingOptions.InvalidationWriter invalidations = (sink, keys) -> {};

        /** Turns tracking on at the next replica, for a client that listens to prefixes and may send no command. */
        private @Nullable RoutedCommand resubscription;

        private ReplyOrder.@Nullable Slot lastAnswered;

        /** When the oldest unanswered command became the oldest, if it is a blocking command. */
        private long blockedSince;

        private boolean isRetiring;
        private boolean hasInputEnded;

        Link(@Nullable GroupEndpoint endpoint) {
            this.endpoint = endpoint;
        }

        void attach(GroupConnection connection) {
            source = output.new Source(connection);
        }

        ClientOutput.Source source() {
            return Objects.requireNonNull(source);
        }

        GroupConnection connection() {
            return source().connection;
        }

        void send(RoutedCommand request) {
            GroupConnection to = connection();
            Command command = request.command();
            Consumer<GroupChannel> operation = request.operation();
            if (endpoint != null) {
                updateTracking(request);
            }
            if (command != null) {
                sent.add(request);
                if (request.isReserved() && to instanceof LocalGroupConnection local) {
                    local.submitReserved(command, request.resolved(), request.options(), request.settings());
                } else {
                    to.submit(command, request.options(), request.settings());
                }
            } else if (operation != null && to instanceof LocalGroupConnection local) {
                sent.add(request);
                local.run(operation, request.settings());
            }
            if (sent.size() == 1) {
                onOldestChanged();
            }
            source().flushLater();
        }

        @SuppressWarnings("ReferenceEquality") // each change of the options creates a new instance
        private void updateTracking(RoutedCommand request) {
            RedisSession.TrackingOptions wanted = request.settings().tracking();
            if (wanted != tracking) {
                tracking = wanted;
                invalidations = wanted == null ? invalidations : wanted.writer();
                RoutedCommand change = RoutedCommand.tracking(request.settings(), request.since());
                sent.add(change);
                resubscription = wanted == null || wanted.prefixes().isEmpty()
                        ? null
                        : change.answering(failed -> output.disconnect());
                connection().track(wanted, request.settings());
            }
        }

        @Override
        public void received(List<RecordedOutput> outputs, long index, boolean hasStateNow) {
            post(() -> {
                seenIndex = Math.max(seenIndex, index);
                hasState = hasStateNow;
                retries = 0;
                boolean hasAnswer = false;
                for (RecordedOutput each : outputs) {
                    if (each.isAnswer()) {
                        answer(each);
                        hasAnswer = true;
                    } else if (each.type() == RecordedOutput.Type.DELIVERY_CHECK
                            && mayBeBlocked
                            && !hasAnswer
                            && output.backpressure.isPaused()) {
                        output.disconnect(); // The replica asks whether the client is alive, which this node can't
                        // tell.
                    } else {
                        push(each, source);
                    }
                }
                if (hasAnswer) {
                    onOldestChanged();
                }
                unblockIfRetiring();
            });
        }

        private void answer(RecordedOutput reply) {
            RoutedCommand request = sent.poll();
            if (request == null) {
                output.disconnect(); // Further replies would not match the client's commands.
                return;
            }
            if (isRetiring && sent.isEmpty() && request.slot() != null && hasCode(reply, "UNBLOCKED")) {
                if (hasFlag(request, "no_resend")) {
                    request.fail("UNKNOWN the replica of the group '" + name
                            + "' has moved while the command waited; the command may take effect");
                } else {
                    held.addFirst(afterWaiting(request));
                }
                return;
            }
            lastAnswered = request.slot() == null ? lastAnswered : request.slot();
            if (reply.type() == RecordedOutput.Type.TAKEOVER) {
                request.answer(reply.writtenBy(context.takeover(name, prototype(), request)));
            } else if (endpoint != null && hasCode(reply, "CLUSTERDOWN")) {
                // A client of shards can't know which group it has reached.
                source().consume(reply);
                request.fail(reply.errorMessage() + " (group '" + name + "')");
            } else {
                request.answer(reply, source);
            }
        }

        private static boolean hasCode(RecordedOutput reply, String code) {
            return reply.errorMessage() != null && ReplyCodec.isError(reply.bytes(), code);
        }

        /** Prepares the oldest unanswered command for the next replica, and returns it. */
        private RoutedCommand afterWaiting(RoutedCommand request) {
            long now = context.now();
            Command command = request.command();
            if (command != null && mayBeBlocked) {
                request.replaceCommand(ShardingHooks.afterWaiting(prototype(), command, now - blockedSince));
            }
            return request.waitingSince(now);
        }

        private void onOldestChanged() {
            mayBeBlocked = hasFlag(sent.peek(), "blocking");
            blockedSince = mayBeBlocked ? context.now() : 0;
        }

        void push(RecordedOutput received, ClientOutput.@Nullable Source from) {
            RedisSession.TrackingOptions.InvalidationWriter writer = invalidations;
            RecordedOutput message = received.type() == RecordedOutput.Type.INVALIDATION
                    ? received.writtenBy(client -> writer.write(client.replies(), received.keys()))
                    : received;
            RoutedCommand next = sent.peek();
            Command command = next == null ? null : next.command();
            ReplyOrder.Slot slot = next == null ? null : next.slot();
            if (command != null && slot != null && LocalGroupConnection.changesSubscriptions(command)) {
                output.order.addBefore(slot, message, from);
            } else {
                output.order.addAfter(lastAnswered, message, from);
            }
        }

        @Override
        public void retiring() {
            post(() -> {
                isRetiring = true;
                refused.add(endpoint);
                unblockIfRetiring();
            });
        }

        /** Ends a blocked command, so that it can block again at another replica. It may not have blocked yet. */
        void unblockIfRetiring() {
            if (isRetiring && mayBeBlocked && sent.size() == 1 && !isRetryScheduled) {
                connection().unblock(true);
                retryLater();
            }
        }

        @Override
        public void ended(GroupConnection.EndReason reason) {
            post(() -> {
                boolean mayHaveRun = reason != GroupConnection.EndReason.REFUSED;
                if (reason == GroupConnection.EndReason.DISCONNECTED) {
                    output.disconnect();
                    return;
                }
                if (mayHaveRun && (hasState || sent.stream().anyMatch(GroupRoute.this::mayCreateState))) {
                    output.disconnect();
                }
                refused.add(endpoint);
                sent.removeIf(request -> request.command() == null);
                if (mayHaveRun && mayBeBlocked && !sent.isEmpty()) {
                    sent.addFirst(afterWaiting(sent.remove()));
                }
                disconnect();
                if (mayHaveRun && !sent.stream().allMatch(request -> hasFlag(request, "readonly"))) {
                    failSent();
                }
                while (!sent.isEmpty()) {
                    RoutedCommand request = sent.removeLast();
                    held.addFirst(mayHaveRun ? request.waitingSince(context.now()) : request);
                }
            });
        }

        /** Reads fail too, because they would see the client's later writes if they were sent again. */
        private void failSent() {
            for (RoutedCommand request = sent.poll(); request != null; request = sent.poll()) {
                String cause = " the replica of the group '" + name + "' has stopped or can't be reached; ";
                request.fail(
                        hasFlag(request, "readonly")
                                ? "CLUSTERDOWN" + cause + "nothing was done"
                                : "UNKNOWN" + cause + "the command may take effect");
            }
        }

        /** Handles an event of this link, unless the route has left the link. */
        private void post(Runnable event) {
            output.lock.post(() -> {
                if (equals(link)) {
                    event.run();
                    advance();
                }
            });
        }
    }
}
