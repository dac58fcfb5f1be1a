package dev.huck.runtime.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.ResolvedCommand;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.connection.LocalGroupConnection;
import dev.huck.runtime.machine.ShardingHooks;
import dev.huck.runtime.reply.RecordedOutput;
import dev.huck.runtime.reply.ReplyCodec;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A {@link GroupRoute}'s connection to one replica, with its unanswered commands. Guarded by the {@link RouterLock}. */
final class ReplicaLink implements GroupConnection.Listener {
    private final GroupRoute route;
    private final RouteContext context;
    private final ClientOutput output;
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

    ReplicaLink(GroupRoute route, RouteContext context, @Nullable GroupEndpoint endpoint) {
        this.route = route;
        this.context = context;
        this.output = context.output();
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
            route.onReceived(index, hasStateNow);
            boolean hasAnswer = false;
            for (RecordedOutput each : outputs) {
                if (each.isAnswer()) {
                    answer(each);
                    hasAnswer = true;
                } else if (each.type() == RecordedOutput.Type.DELIVERY_CHECK
                        && route.mayBeBlocked()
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
                request.fail("UNKNOWN the replica of the group '" + route.name()
                        + "' has moved while the command waited; the command may take effect");
            } else {
                route.holdFirst(afterWaiting(request));
            }
            return;
        }
        lastAnswered = request.slot() == null ? lastAnswered : request.slot();
        if (reply.type() == RecordedOutput.Type.TAKEOVER) {
            request.answer(reply.writtenBy(context.takeover(route.name(), route.prototype(), request)));
        } else if (endpoint != null && hasCode(reply, "CLUSTERDOWN")) {
            // A client of shards can't know which group it has reached.
            source().consume(reply);
            request.fail(reply.errorMessage() + " (group '" + route.name() + "')");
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
        if (command != null && route.mayBeBlocked()) {
            request.replaceCommand(ShardingHooks.afterWaiting(route.prototype(), command, now - blockedSince));
        }
        return request.waitingSince(now);
    }

    private void onOldestChanged() {
        route.setMayBeBlocked(hasFlag(sent.peek(), "blocking"));
        blockedSince = route.mayBeBlocked() ? context.now() : 0;
    }

    private void push(RecordedOutput received, ClientOutput.@Nullable Source from) {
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
            route.avoid(endpoint);
            unblockIfRetiring();
        });
    }

    /** Ends a blocked command, so that it can block again at another replica. It may not have blocked yet. */
    void unblockIfRetiring() {
        if (isRetiring && route.mayBeBlocked() && sent.size() == 1 && !route.isRetryScheduled()) {
            connection().unblock(true);
            route.retryLater();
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
            if (mayHaveRun && (route.hasState() || sent.stream().anyMatch(this::mayCreateState))) {
                output.disconnect();
            }
            route.avoid(endpoint);
            sent.removeIf(request -> request.command() == null);
            if (mayHaveRun && route.mayBeBlocked() && !sent.isEmpty()) {
                sent.addFirst(afterWaiting(sent.remove()));
            }
            route.disconnect();
            if (mayHaveRun && !sent.stream().allMatch(request -> hasFlag(request, "readonly"))) {
                failSent();
            }
            while (!sent.isEmpty()) {
                RoutedCommand request = sent.removeLast();
                route.holdFirst(mayHaveRun ? request.waitingSince(context.now()) : request);
            }
        });
    }

    /** Reads fail too, because they would see the client's later writes if they were sent again. */
    private void failSent() {
        for (RoutedCommand request = sent.poll(); request != null; request = sent.poll()) {
            String cause = " the replica of the group '" + route.name() + "' has stopped or can't be reached; ";
            request.fail(
                    hasFlag(request, "readonly")
                            ? "CLUSTERDOWN" + cause + "nothing was done"
                            : "UNKNOWN" + cause + "the command may take effect");
        }
    }

    /** Handles an event of this link, unless the route has left the link. */
    private void post(Runnable event) {
        output.lock.post(() -> {
            if (route.uses(this)) {
                event.run();
                route.advance();
            }
        });
    }

    /** Returns null for the default group, which is always on this node. */
    @Nullable
    GroupEndpoint endpoint() {
        return endpoint;
    }

    /** Whether all commands are answered. */
    boolean isIdle() {
        return sent.isEmpty();
    }

    /** Whether the replica is leaving the group. */
    boolean isRetiring() {
        return isRetiring;
    }

    /** Tells the replica, once, that the client sends nothing more. */
    void endInput() {
        if (!hasInputEnded) {
            hasInputEnded = true;
            connection().flush();
            connection().inputEnded();
        }
    }

    /** Closes the connection. Returns the request that turns tracking on at the next replica; null if none is needed. */
    @Nullable
    RoutedCommand close() {
        connection().close();
        if (tracking == null) {
            return null;
        }
        push(RecordedOutput.invalidation(null), null); // No replica remembers which keys the client has cached.
        return resubscription;
    }

    void failUnanswered(String error) {
        sent.forEach(request -> request.fail(error));
    }

    private @Nullable CommandSpec specOf(RoutedCommand request) {
        ResolvedCommand resolved = request.resolved();
        if (resolved != null && !resolved.lookup().isFound()) {
            return resolved.spec();
        }
        Machine machine = route.prototype();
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
            return command != null && (route.prototype() == null || LocalGroupConnection.changesSubscriptions(command));
        }
        return spec.categories().contains("@transaction")
                || (spec.keySpecs().isEmpty()
                        && Collections.disjoint(
                                spec.flags(), Set.of("write", "readonly", "may_replicate", "may_grow")));
    }
}
