package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.pubsub.ClientSubscriptions;
import dev.huck.runtime.pubsub.ClusterPortFilter;
import dev.huck.runtime.pubsub.PubSubService;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedLocalCommand;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes what a {@link GroupChannel} pushes to its client, in order with the client's commands: messages, and
 * invalidations of tracked keys. Connection's thread only, unless stated otherwise.
 */
final class ChannelSubscriptions {
    private final PubSubService pubSub;
    private final ClientMemoryBudget budget;
    private final StateMachineRunner runner;
    private final ReplyQueue replies;
    private final CommandPipeline pipeline;
    private final Supplier<@Nullable RedisClusterNode> clusterNode;
    /** The number of subscription commands that are queued but have not run yet. */
    private final AtomicInteger pendingChanges = new AtomicInteger();

    /** Null until the first subscription. Set by the state machine thread. */
    private volatile @Nullable ClientSubscriptions subscriptions;

    /** The newest subscription change that waits for the cluster to count it. State machine thread only. */
    private @Nullable QueuedClientCommand lastChangeAwaitingCount;

    /** While keys are tracked, the patterns of those that the user may read; otherwise null. State machine thread only. */
    private @Nullable Set<String> cacheablePatterns;

    private boolean listens;
    private boolean isTracking;

    ChannelSubscriptions(
            PubSubService pubSub,
            ClientMemoryBudget budget,
            StateMachineRunner runner,
            ReplyQueue replies,
            CommandPipeline pipeline,
            Supplier<@Nullable RedisClusterNode> clusterNode) {
        this.clusterNode = clusterNode;
        this.pubSub = pubSub;
        this.budget = budget;
        this.runner = runner;
        this.replies = replies;
        this.pipeline = pipeline;
    }

    /** Whether the client has sent a subscription or {@code MONITOR} command since its last reset. */
    boolean listens() {
        return listens;
    }

    boolean isTracking() {
        return isTracking;
    }

    /** Whether the client is subscribed, and no queued command can change that. */
    boolean staysSubscribed() {
        return replies.subscribes() && pendingChanges.get() == 0;
    }

    /** Thread-safe. */
    ClientSubscriptions.Counts counts() {
        ClientSubscriptions known = subscriptions;
        return known == null ? ClientSubscriptions.Counts.NONE : known.counts();
    }

    /**
     * Whether a user may keep the subscriptions and the tracking. State machine thread only.
     *
     * @param mayRun whether the user may run a command, whatever its arguments
     */
    boolean arePermittedFor(ConnectionPrincipal user, Predicate<Command> mayRun) {
        ClientSubscriptions known = subscriptions;
        ClientSubscriptions.Counts counts = counts();
        return (known == null || known.isPermittedFor(user))
                && (counts.channels() == 0 || mayRun.test(Command.of("subscribe")))
                && (counts.patterns() == 0 || mayRun.test(Command.of("psubscribe")))
                && (counts.shardChannels() == 0 || mayRun.test(Command.of("ssubscribe")))
                && (!counts.monitors() || mayRun.test(Command.of("monitor")))
                && mayKeepCache(user, mayRun);
    }

    /** A client that may read fewer keys gets no more invalidations for the others, so it must drop its cache. */
    private boolean mayKeepCache(ConnectionPrincipal user, Predicate<Command> mayRun) {
        Set<String> before = cacheablePatterns;
        if (before == null) {
            return true;
        }
        Set<String> present = user.readablePatterns();
        cacheablePatterns = present;
        return (present.contains("*") || present.containsAll(before)) && mayRun.test(Command.of("client", "tracking"));
    }

    /**
     * Turns tracking on, or off for null, and replies.
     *
     * @param principal returns the client's user; null for a client with all permissions
     */
    void track(RedisSession.@Nullable TrackingOptions options, Supplier<@Nullable ConnectionPrincipal> principal) {
        if (options == null) {
            stopTracking();
            pipeline.reply(ReplySink::ok);
            return;
        }
        isTracking = true;
        pipeline.enqueueBarrier(new QueuedLocalCommand(replies, sink -> {
            ConnectionPrincipal first = principal.get();
            cacheablePatterns = first == null ? null : first.readablePatterns();
            runner.startTracking(replies, options, key -> {
                ConnectionPrincipal user = principal.get();
                return user == null || user.mayReadKey(key);
            });
            sink.ok();
        }));
    }

    private void stopTracking() {
        if (isTracking) {
            isTracking = false;
            pipeline.enqueueMandatory(new QueuedLocalCommand(replies, sink -> endTracking()));
        }
    }

    /** State machine thread only. */
    private void endTracking() {
        cacheablePatterns = null;
        runner.keyTracker().stop(replies);
    }

    /** Ends the tracking and all subscriptions, without a reply. */
    void reset() {
        stopTracking();
        if (listens) {
            listens = false;
            pipeline.enqueueMandatory(QueuedLocalCommand.deferred(replies, () -> {
                unsubscribe();
                return runner.subscriberReporter()
                        .whenReported()
                        .thenApply(counted -> ChannelSubscriptions::writeNothing);
            }));
        }
    }

    /** See {@link GroupChannel#changeSubscriptions}. Returns the queued operation; null if the command was refused. */
    @Nullable
    QueuedClientCommand change(Consumer<ClientSubscriptions> task, Command command) {
        listens = true;
        pendingChanges.incrementAndGet();
        SubscriptionChange change = new SubscriptionChange(task);
        if (pipeline.enqueuePrepared(change.operation, command)) {
            pipeline.flush();
            runner.execute(change::runIfPreviousAwaitsCount);
            return change.operation;
        }
        pendingChanges.decrementAndGet();
        return null;
    }

    /** A queued command that changes the connection's subscriptions. Its methods run on the state machine thread. */
    private final class SubscriptionChange {
        private final Consumer<ClientSubscriptions> task;
        private final QueuedLocalCommand operation = QueuedLocalCommand.deferred(replies, this::answer);
        private boolean hasRun;
        /** Completes when the cluster counts the change; null until the change waits for that. */
        private @Nullable CompletionStage<Void> counted;

        SubscriptionChange(Consumer<ClientSubscriptions> task) {
            this.task = task;
            operation.setChangesSubscriptions(true);
        }

        /**
         * Makes the change without waiting for the previous change's confirmation. A client such as Celery sends
         * {@code SUBSCRIBE} directly after {@code UNSUBSCRIBE}, and expects messages before it has read a reply.
         */
        void runIfPreviousAwaitsCount() {
            QueuedClientCommand previous = lastChangeAwaitingCount;
            if (!hasRun
                    && previous != null
                    && previous.next() == operation
                    && !replies.client.isClosed()
                    && subscriptions().startNextGroup()) {
                run();
                var unused = awaitCount();
            }
        }

        private void run() {
            hasRun = true;
            subscriptions().holdMessages();
            task.accept(subscriptions());
            pendingChanges.decrementAndGet();
        }

        private CompletionStage<Void> awaitCount() {
            if (counted == null) {
                lastChangeAwaitingCount = operation;
                counted = runner.subscriberReporter().whenReported();
            }
            return counted;
        }

        /** Starts the reply, when the command is at the head of the queue. */
        private CompletionStage<Consumer<Reply>> answer() {
            if (replies.client.isClosed()) {
                return CompletableFuture.completedFuture(ChannelSubscriptions::writeNothing);
            }
            if (!hasRun) {
                run();
                // Of pipelined changes only the last one waits, so that they share log entries.
                if (operation.next() instanceof QueuedLocalCommand next
                        && next.changesSubscriptions()
                        && subscriptions().canHoldMore()) {
                    return CompletableFuture.completedFuture(ChannelSubscriptions::writeNothing);
                }
            }
            return awaitCount().thenApply(done -> {
                if (lastChangeAwaitingCount == operation) {
                    lastChangeAwaitingCount = null;
                }
                subscriptions().releaseFirstGroup();
                return ChannelSubscriptions::writeNothing;
            });
        }
    }

    /** Returns the subscriptions of this connection. State machine thread only. */
    private ClientSubscriptions subscriptions() {
        if (subscriptions == null) {
            RedisClusterNode node = clusterNode.get();
            subscriptions = new ClientSubscriptions(
                    replies,
                    runner::push,
                    pubSub.subscriptions(),
                    budget,
                    node == null ? null : new ClusterPortFilter(node, runner.directory()::get));
        }
        return subscriptions;
    }

    /** Ends all subscriptions of this connection, and its tracking. State machine thread only. */
    void unsubscribe() {
        endTracking();
        if (subscriptions != null) {
            subscriptions.unsubscribeAll();
        }
    }

    private static void writeNothing(Reply reply) {}
}
