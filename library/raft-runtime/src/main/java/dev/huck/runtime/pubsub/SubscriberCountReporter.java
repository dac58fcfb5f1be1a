package dev.huck.runtime.pubsub;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.pubsub.state.SubscriberCountTable;
import dev.huck.runtime.pubsub.state.SubscriberCounts;
import dev.huck.runtime.pubsub.state.SubscriptionKey;
import dev.huck.runtime.pubsub.state.SubscriptionType;
import dev.huck.runtime.request.InternalClients;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's counts in the {@link SubscriberCountTable} equal to its {@link SubscriptionRegistry}, and on the
 * leader removes the counts of unresponsive members. State machine thread only.
 *
 * <p>Changes are reported in rounds, with one update in flight. An update has succeeded when the applied table shows
 * its revision. Any other new revision comes from an earlier run, an earlier attempt or the leader, and makes this node
 * compare all its counts.
 */
public final class SubscriberCountReporter {
    /** How long a client waits for the cluster to make progress before it is answered anyway. */
    public static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long EXPIRY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** An update ends with the count that exceeds this size. */
    private static final int MAX_UPDATE_BYTES = 512 << 10;

    private static final int COUNT_OVERHEAD_BYTES = 32;

    private record Update(long revision, Set<SubscriptionKey> keys) {}

    private final long self;
    private final ReplicatedState state;
    private final SubscriptionRegistry registry;
    private final BatchExecutor inbox;
    private final InternalClients clients;
    private final ClusterAdmin cluster;

    /** The counts that the current round still has to report, and the clients that wait for the round. */
    private final Set<SubscriptionKey> round = new LinkedHashSet<>();

    private final List<CompletableFuture<Void>> roundWaiters = new ArrayList<>();
    private final Set<SubscriptionKey> nextRound = new LinkedHashSet<>();
    private final List<CompletableFuture<Void>> nextRoundWaiters = new ArrayList<>();
    private @Nullable Update inFlight;
    private long retryNanos = MIN_RETRY_NANOS;
    private long lastRevision;

    private @Nullable SubscriberCountTable seenTable;
    private long seenChangeCount;
    private long seenRevision;
    private boolean isCounted;
    private boolean hasLogAtStartup;
    private boolean isTimeoutScheduled;
    /** Whether a round has timed out, and no entry was applied since. Clients do not wait then. */
    private boolean isOverdue;

    private long overdueAtIndex;
    private long timeoutRestarts;
    private boolean isExpiryScheduled;

    /**
     * Creates a reporter, which observes the registry from now on.
     *
     * @param self this node's store id
     * @param wallNanos the wall clock, from which revisions count up so that they differ from those of earlier runs
     */
    public SubscriberCountReporter(
            long self,
            long wallNanos,
            ReplicatedState state,
            SubscriptionRegistry registry,
            BatchExecutor inbox,
            InternalClients clients,
            ClusterAdmin cluster) {
        this.self = self;
        this.lastRevision = wallNanos;
        this.state = state;
        this.registry = registry;
        this.inbox = inbox;
        this.clients = clients;
        this.cluster = cluster;
        registry.onCountChanged(this::onCountChanged);
    }

    /** Records whether the node has started with a log, from which it will soon learn its cluster's members. */
    public void start(boolean hasLog) {
        hasLogAtStartup = hasLog;
    }

    private void onCountChanged(SubscriptionKey key) {
        // A subscription that came and went unreported is forgotten, or the set would grow while there is no quorum.
        if (localCount(key) == 0 && replicatedCount(key) == 0 && !round.contains(key)) {
            nextRound.remove(key);
        } else {
            nextRound.add(key);
        }
    }

    /**
     * Returns a stage that completes when the cluster counts this node's current subscribers, or when no update has
     * succeeded for {@link #TIMEOUT_NANOS}.
     */
    public CompletionStage<Void> whenReported() {
        CompletableFuture<Void> reported = new CompletableFuture<>();
        if (isOverdue) {
            reported.complete(null);
        } else {
            nextRoundWaiters.add(reported);
            inbox.execute(() -> {}); // The end of that batch starts the round.
        }
        return reported;
    }

    /** Reacts to the changes of the table and the registry in the current batch. */
    public void endBatch() {
        SubscriberCountTable table = state.subscriberCounts();
        if (table != seenTable || table.changeCount() != seenChangeCount) {
            onTableChanged(table);
        }
        if (round.isEmpty() && nextRound.isEmpty() && roundWaiters.isEmpty() && nextRoundWaiters.isEmpty()) {
            isOverdue = false;
            return;
        }
        if (isOverdue && state.index() != overdueAtIndex) {
            restartTimeout();
        }
        boolean awaitsMembers =
                hasLogAtStartup && state.configuration().members().isEmpty();
        if (!isCounted && !awaitsMembers) {
            round.clear();
            nextRound.clear();
        }
        if (round.isEmpty()) {
            startNextRound();
        }
        if (!round.isEmpty() && !isTimeoutScheduled) {
            scheduleTimeout();
        }
        if (!round.isEmpty() && inFlight == null && isCounted && state.outOfServiceError() == null) {
            sendUpdate();
        }
    }

    private void startNextRound() {
        restartTimeout();
        round.addAll(nextRound);
        nextRound.clear();
        List<CompletableFuture<Void>> ended = drain(roundWaiters);
        (round.isEmpty() ? ended : roundWaiters).addAll(drain(nextRoundWaiters));
        ended.forEach(waiter -> waiter.complete(null));
    }

    private void restartTimeout() {
        timeoutRestarts++;
        isOverdue = false;
        isTimeoutScheduled = false;
    }

    private void scheduleTimeout() {
        isTimeoutScheduled = true;
        long restartsBefore = timeoutRestarts;
        inbox.schedule(TIMEOUT_NANOS, () -> {
            if (timeoutRestarts == restartsBefore) {
                isOverdue = true;
                overdueAtIndex = state.index();
                drain(roundWaiters).forEach(waiter -> waiter.complete(null));
                drain(nextRoundWaiters).forEach(waiter -> waiter.complete(null));
            }
        });
    }

    private static List<CompletableFuture<Void>> drain(List<CompletableFuture<Void>> waiters) {
        List<CompletableFuture<Void>> drained = new ArrayList<>(waiters);
        waiters.clear();
        return drained;
    }

    private void onTableChanged(SubscriberCountTable table) {
        long revision = table.of(self).revision();
        boolean wasCounted = isCounted;
        isCounted = table.isCounted(self);
        if (inFlight != null && inFlight.revision == revision) {
            inFlight.keys.forEach(round::remove);
            inFlight = null;
            retryNanos = MIN_RETRY_NANOS;
            restartTimeout();
        } else if (revision != seenRevision || isCounted != wasCounted) {
            inFlight = null;
            compareAllCounts(table);
        }
        seenTable = table;
        seenChangeCount = table.changeCount();
        seenRevision = revision;
        scheduleExpiry();
    }

    private void compareAllCounts(SubscriberCountTable table) {
        // The applied table may be outdated, so a waiting client's counts are reported even if they seem right.
        if (roundWaiters.isEmpty()) {
            round.clear();
        }
        Set<SubscriptionKey> all = new TreeSet<>(table.of(self).counts().keySet());
        for (SubscriptionType type : SubscriptionType.values()) {
            registry.names(type).forEach(name -> all.add(new SubscriptionKey(type, name)));
        }
        all.stream().filter(key -> localCount(key) != replicatedCount(key)).forEach(round::add);
    }

    private int localCount(SubscriptionKey key) {
        return registry.subscribers(key.type(), key.name());
    }

    private int replicatedCount(SubscriptionKey key) {
        return state.subscriberCounts().of(self).counts().getOrDefault(key, 0);
    }

    private long nextRevision() {
        return ++lastRevision;
    }

    private void sendUpdate() {
        Map<SubscriptionKey, Integer> counts = new TreeMap<>();
        long bytes = 0;
        for (Iterator<SubscriptionKey> keys = round.iterator(); keys.hasNext() && bytes < MAX_UPDATE_BYTES; ) {
            SubscriptionKey key = keys.next();
            counts.put(key, localCount(key));
            bytes += COUNT_OVERHEAD_BYTES + key.name().remaining();
        }
        long revision = nextRevision();
        long delayAfterError = retryNanos;
        inFlight = new Update(revision, counts.keySet());
        var unused = clients.openForwarding()
                .writeAndClose(SubscriberCountTable.update(self, seenRevision, revision, counts))
                .thenAccept(result ->
                        inbox.schedule(result.isError() ? delayAfterError : TIMEOUT_NANOS, () -> retry(revision)));
    }

    /** Gives up an update whose outcome the table has not shown. The end of the batch sends another update. */
    private void retry(long revision) {
        if (inFlight != null && inFlight.revision == revision) {
            inFlight = null;
            retryNanos = Math.min(2 * retryNanos, TIMEOUT_NANOS / 4);
        }
    }

    private void scheduleExpiry() {
        if (!isExpiryScheduled && !state.subscriberCounts().isEmpty()) {
            isExpiryScheduled = true;
            inbox.schedule(EXPIRY_INTERVAL_NANOS, this::clearUnresponsiveMembers);
        }
    }

    private void clearUnresponsiveMembers() {
        SubscriberCountTable table = state.subscriberCounts();
        List<CompletableFuture<Result>> writes = new ArrayList<>();
        for (long member : table.membersWithSubscribers()) {
            if (member != self && cluster.isUnresponsive(member)) {
                // The revision is negative, so that the member can't mistake it for one of its own.
                Command clear =
                        SubscriberCountTable.clear(member, table.of(member).revision(), -nextRevision());
                writes.add(clients.openForwarding().writeAndClose(clear).toCompletableFuture());
            }
        }
        var unused = CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> inbox.execute(() -> {
                    isExpiryScheduled = false;
                    scheduleExpiry();
                }));
    }

    /**
     * Returns the cluster's subscriber counts once they include all confirmed subscriptions, or as they are after a
     * short timeout. While a member lacks replicated counts, they are this node's counts.
     */
    public CompletionStage<Supplier<SubscriberCounts>> latestCounts(
            LongFunction<CompletionStage<Void>> readBarrierWithin) {
        Supplier<SubscriberCounts> counts =
                () -> state.subscriberCounts().isEnabled() ? state.subscriberCounts() : registry;
        if (!state.subscriberCounts().isEnabled()) {
            return CompletableFuture.completedFuture(counts);
        }
        return readBarrierWithin
                .apply(TIMEOUT_NANOS)
                .handle((passed, timeout) -> counts)
                .thenCombine(whenReported(), (latest, counted) -> latest);
    }
}
