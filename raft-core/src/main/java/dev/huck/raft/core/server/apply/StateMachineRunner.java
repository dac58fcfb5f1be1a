package dev.huck.raft.core.server.apply;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.TrackingOptions;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.engine.ForwardedClient;
import dev.huck.raft.core.engine.ForwardedConnection;
import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.engine.Replicator;
import dev.huck.raft.core.engine.StateDigestChannel;
import dev.huck.raft.core.model.entry.OutcomeRecord;
import dev.huck.raft.core.model.message.DigestMessage;
import dev.huck.raft.core.platform.env.BatchingQueue;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.platform.env.StallTimer;
import dev.huck.raft.core.platform.jvm.HeapMonitor;
import dev.huck.raft.core.platform.jvm.NodeMetrics;
import dev.huck.raft.core.platform.jvm.SlowLog;
import dev.huck.raft.core.platform.logging.EngineLogger;
import dev.huck.raft.core.platform.storage.ProgressTracker;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import dev.huck.raft.core.server.acl.AuthenticationUserTable;
import dev.huck.raft.core.server.acl.Authenticator;
import dev.huck.raft.core.server.blocking.BlockedClients;
import dev.huck.raft.core.server.blocking.BlockedCommandWaker;
import dev.huck.raft.core.server.blocking.DeliveryAckSender;
import dev.huck.raft.core.server.blocking.UndeliveredPopRestorer;
import dev.huck.raft.core.server.divergence.DivergenceDetector;
import dev.huck.raft.core.server.divergence.FailedStepResolver;
import dev.huck.raft.core.server.divergence.StateMachineRebuilder;
import dev.huck.raft.core.server.machine.ApplyStepPolicies;
import dev.huck.raft.core.server.machine.ApplyTimeAclChecker;
import dev.huck.raft.core.server.machine.CommandPosition;
import dev.huck.raft.core.server.machine.CommittedCommandRunner;
import dev.huck.raft.core.server.machine.DiskStateKeeper;
import dev.huck.raft.core.server.machine.InternalClient;
import dev.huck.raft.core.server.machine.InternalLogCommands;
import dev.huck.raft.core.server.machine.OutOfMemoryWriteGuard;
import dev.huck.raft.core.server.machine.ProposedWriteSender;
import dev.huck.raft.core.server.machine.ReplicatedState;
import dev.huck.raft.core.server.machine.ReplicatedStateListener;
import dev.huck.raft.core.server.machine.ReplicatedTimeTickScheduler;
import dev.huck.raft.core.server.machine.SnapshotTaker;
import dev.huck.raft.core.server.machine.SubscriberCounts;
import dev.huck.raft.core.server.machine.WriteExecutor;
import dev.huck.raft.core.server.program.IncompatibleProgramException;
import dev.huck.raft.core.server.pubsub.KeyTracker;
import dev.huck.raft.core.server.pubsub.PubSubService;
import dev.huck.raft.core.server.pubsub.StaleCacheWatchdog;
import dev.huck.raft.core.server.pubsub.SubscriberCountReporter;
import dev.huck.raft.core.server.pubsub.SubscriptionRegistry;
import dev.huck.raft.core.server.queue.CommandLatencyRecorder;
import dev.huck.raft.core.server.queue.QueuedClientCommand;
import dev.huck.raft.core.server.queue.ReplyQueue;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the state machine thread, which applies committed entries and answers clients in the order of each connection.
 *
 * <p>The methods queue work and return; the thread processes the work in batches. A write is answered when it is
 * applied, and any other command when it reaches the head of its connection's queue. A queue is processed at the end of
 * a batch, and also before a write of the same connection is applied, so that no pending read sees a later write.
 */
public final class StateMachineRunner implements ReplicatedMachine {
    /** The error for a request that can't wait until the node has started. */
    public static final String STARTING_ERROR = "LOADING this node is loading its snapshot; nothing was done";

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final int MAX_TASKS_PER_BATCH = 4096;

    private final EventThread thread;
    private final BatchingQueue<Runnable> inbox;
    private final ReplicatedState state;
    private final ReplyScheduler replyScheduler;
    private final DeliveryAckSender deliveryAcks;
    private final ReplicationRequestDispatcher dispatcher;
    private final SnapshotTaker snapshots;
    private final SnapshotStore snapshotStore;
    private final DivergenceDetector divergenceDetector;
    /**
     * Snapshots are written on their own thread, not on the thread for other files, because saving a large state takes
     * long.
     */
    private final EventThread snapshotThread;

    private final Replicator replicator;
    private final Options options;

    private final PubSubService pubSub;
    private final SubscriberCountReporter subscriberReporter;
    private final Authenticator authenticator;
    private final AuthenticationUserTable users;
    private final ConnectedClients clients;
    private final ConnectionsAwaitingProcessing pending;
    private final NodeMetrics metrics;
    /** The last index in this node's log at startup. */
    private long startupLastIndex = Long.MAX_VALUE;
    /** Whether all entries that were in the log at startup are applied. */
    private boolean hasReplayedLog;
    /** The applied index at startup, after which the replay of the log begins. */
    private long replayStartIndex;

    private final ProgressTracker replayProgress;

    private final ReplicatedTimeTickScheduler tickScheduler;
    private final StateMachineRebuilder rebuilder;
    private final FailedStepResolver failedSteps;
    private final ApplyStepPolicies stepPolicies;
    private final WritesAwaitingReplay awaitingReplay;
    private final EntryApplier entries;
    private final OutcomeWriter outcomes;
    private final SchemaGuard schemas;
    private final VersionSnapshotTrigger versionSnapshots;
    private final UndeliveredPopRestorer elementRestorer;
    private final OutOfMemoryWriteGuard heap;
    private final NodeEnvironment environment;
    private final ReadBarrier readBarrier;
    private final KeyTracker keyTracker;
    private final StaleCacheWatchdog cacheWatchdog;
    private final PublishedGroupDirectory directory = new PublishedGroupDirectory();
    private final StallTimer batchTimer = new StallTimer();
    private final StallTimer callbackTimer = new StallTimer();
    /** Whether the applied position has changed in the current batch. */
    private boolean positionChanged;

    // The following fields are read by other threads.
    private volatile Consumer<List<LogEntry>> commitListener = committed -> {};
    private volatile long appliedIndex;

    private volatile @Nullable NodeStatus startupStatus;
    /** The term of the last applied entry, as of the end of the last batch. */
    private volatile long appliedTerm;
    /** The state machine's command version in use; 0 until all entries that were in the log at startup are applied. */
    private volatile int versionInUse;

    /**
     * The objects that the state machine thread shares with the rest of the node.
     *
     * @param replicator receives the commands that need the log or the leader
     * @param digestChannel sends state digests to the other members
     * @param heap reports when the heap is nearly full; null if the heap can't be measured
     * @param metrics the node's metrics
     * @param slowLog records slow commands
     * @param maxTrackedKeys returns the limit on the keys that are tracked for caching clients
     * @param users the users against which clients are authenticated; updated when an entry changes them
     * @param authenticator authenticates clients, and logs the commands that are denied in scripts
     * @param pubSub this node's subscribers
     * @param isUnresponsive whether this node is the leader and has not heard from the member with a given store id
     * @param nodeCommands returns the description of a command of the node or its transport; null for any other command
     * @param fileThread writes small files
     */
    public record Dependencies(
            Replicator replicator,
            StateDigestChannel digestChannel,
            @Nullable HeapMonitor heap,
            NodeMetrics metrics,
            SlowLog slowLog,
            LongSupplier maxTrackedKeys,
            AuthenticationUserTable users,
            Authenticator authenticator,
            PubSubService pubSub,
            LongPredicate isUnresponsive,
            Function<Command, @Nullable CommandSpec> nodeCommands,
            EventThread fileThread) {}

    /** Creates the state machine thread and the snapshot thread. The state stays empty until {@link #boot} is called. */
    public StateMachineRunner(
            NodeEnvironment env,
            Options options,
            ReplicatedState state,
            SnapshotStore files,
            Dependencies shared,
            ConnectedClients clients) {
        this.snapshotThread = env.newThread("snapshots");
        this.thread = env.newThread("machine");
        this.inbox = new BatchingQueue<>(thread, MAX_TASKS_PER_BATCH, this::runBatch);
        this.environment = env;
        this.replayProgress = new ProgressTracker("replaying the log", "entries", env::nanoTime, LOG::info);
        this.options = options;
        this.state = state;
        this.clients = clients;
        this.replicator = shared.replicator();
        this.metrics = shared.metrics();
        this.users = shared.users();
        this.authenticator = shared.authenticator();
        this.pubSub = shared.pubSub();
        this.snapshotStore = files;
        WriteExecutor executor =
                new WriteExecutor(() -> state.clients().schemas().recorded());
        this.outcomes = new OutcomeWriter(executor.outcomes(), env, thread, shared.fileThread());
        this.schemas = new SchemaGuard(shared.digestChannel().self(), state, env, thread, shared.fileThread(), clients);
        this.versionSnapshots = new VersionSnapshotTrigger(replicator);
        this.snapshots =
                new SnapshotTaker(state, files, snapshotThread, replicator, env::nanoTime, this::onSnapshotSaved);
        DiskStateKeeper disk = state.disk();
        if (disk != null) {
            disk.onFailure(this::stopAfterStoreFailure);
        }
        this.tickScheduler = new ReplicatedTimeTickScheduler(
                env,
                thread,
                inbox::post,
                state,
                executor,
                replicator,
                options.forward(),
                clients::openInternal,
                clients::openForwarding);
        state.proposeTo(new ProposedWriteSender(thread, state, clients::openInternal)::schedule);
        this.deliveryAcks = new DeliveryAckSender(thread, env::nanoTime, clients::openForwarding);
        this.elementRestorer = new UndeliveredPopRestorer(thread, clients::openForwarding);

        this.pending = new ConnectionsAwaitingProcessing(inbox::post, thread);
        CommandLatencyRecorder times = new CommandLatencyRecorder(metrics, shared.slowLog(), state, env);
        BlockedClients waiting = new BlockedClients(
                state, replicator, inbox::post, env, thread, tickScheduler, this::failBlocked, this::released);
        this.dispatcher = new ReplicationRequestDispatcher(
                pending,
                waiting,
                metrics,
                state,
                replicator,
                inbox::post,
                env,
                thread,
                options,
                shared.digestChannel().self());
        this.keyTracker = new KeyTracker(
                state, this::push, shared.maxTrackedKeys(), env.memoryBudget(options.memoryBudgetBytes()) / 2);
        ReadExecutor reads =
                new ReadExecutor(pending, state, replicator, metrics, times, env, tickScheduler, keyTracker, options);
        this.cacheWatchdog =
                new StaleCacheWatchdog(keyTracker, state, reads.staleness(), replicator, env::nanoTime, this::schedule);
        this.readBarrier = new ReadBarrier(
                env,
                thread,
                reads.staleness(),
                replicator,
                options.requestTimeout().toNanos());
        this.replyScheduler = new ReplyScheduler(
                state,
                replicator,
                inbox::post,
                env,
                pending,
                dispatcher,
                reads,
                waiting,
                times,
                deliveryAcks,
                keyTracker);

        SubscriptionRegistry subscriptions = pubSub.subscriptions();
        this.subscriberReporter = new SubscriberCountReporter(
                shared.digestChannel().self(),
                env.wallNanos(),
                state,
                subscriptions,
                new SubscriberReporterHost(shared.isUnresponsive()));
        CommittedCommandRunner commands = new CommittedCommandRunner(
                state,
                executor,
                message -> subscriptions.count(message.channel(), message.isSharded()),
                new ApplyTimeAclChecker(state, shared.nodeCommands(), authenticator));
        WriteResponder writes = new WriteResponder(
                commands, replyScheduler, reads, dispatcher, waiting, times, elementRestorer, deliveryAcks, keyTracker);
        BlockedCommandWaker wakeups = new BlockedCommandWaker(state, writes, waiting::unblock, subscriptions);
        ReplicatedStateListener listener = new StateChangeHandler();
        this.rebuilder = new StateMachineRebuilder(thread, inbox::post, state, executor, replicator, listener);
        this.stepPolicies = executor.policies();
        this.failedSteps = new FailedStepResolver(
                shared.digestChannel().self(),
                state,
                stepPolicies,
                rebuilder,
                replicator,
                clients::openForwarding,
                this::schedule);
        this.awaitingReplay = new WritesAwaitingReplay(
                dispatcher, task -> schedule(options.requestTimeout().toNanos(), task));
        this.entries = new EntryApplier(
                state,
                commands.newContext(),
                writes,
                dispatcher,
                waiting,
                times,
                wakeups,
                rebuilder,
                failedSteps,
                executor,
                awaitingReplay,
                metrics,
                listener);
        StateDigestChannel digestChannel = shared.digestChannel();
        this.divergenceDetector = new DivergenceDetector(
                digestChannel, thread, inbox::post, state, env::wallNanos, rebuilder::onDivergence);
        if (env.replica() != null) {
            divergenceDetector.slowDownWhenIdle();
        }
        // An engine that neither redirects nor forwards writes proposes them on every node.
        this.heap = new OutOfMemoryWriteGuard(
                shared.heap(), state, () -> replicator.isLeader() || (options.forward() && !replicator.forwards()));
    }

    /** A failed store may have lost its open transaction, so it serves no further read. */
    private void stopAfterStoreFailure(HuckException failure) {
        state.takeOutOfService("MACHINE this node has failed, and is stopping; nothing was done, ask another node");
        thread.execute(() -> {
            throw failure;
        });
    }

    /** Stops the node before it serves or saves a state that the program has computed differently. */
    private void stopForProgram(IncompatibleProgramException cause) {
        LOG.error("{}", cause.getMessage());
        rebuilder.stop();
        state.takeOutOfService("MACHINE this node is stopping, and nothing was done: " + cause.getMessage());
        thread.execute(() -> {
            throw cause.toFailure(environment.replica());
        });
    }

    private void onSnapshotSaved(long index) {
        outcomes.onSnapshotSaved();
        versionSnapshots.onSnapshotSaved(index);
    }

    private void failBlocked(QueuedClientCommand write, String error) {
        dispatcher.fail(write, error);
    }

    private void released(QueuedClientCommand write) {
        // A forwarded write is returned when its link to the leader closes.
        dispatcher.onBlockedWriteReleased(write, !write.forward);
    }

    /**
     * Restores the newest intact snapshot. Called before the node starts, by the thread that opens it.
     *
     * @throws HuckException.StartFailed if the state machine rejects the snapshot, or if the supplier does not create a
     *     new instance
     */
    public void boot() {
        try {
            schemas.checkSavedSchema();
            outcomes.load();
            state.restoreNewest();
            schemas.checkRecordedSchema();
            versionSnapshots.onStateReplaced(state.configuration());
            appliedIndex = state.index();
            users.applied(state.index(), state.users());
            directory.applied(state);
        } catch (IncompatibleProgramException e) {
            throw e.toFailure(environment.replica());
        } catch (HuckException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new HuckException.StartFailed(
                    "MACHINE the machine can't be restored from its snapshot, which is left unchanged: " + e, e);
        }
    }

    /**
     * Like {@link #boot()}, but lets clients watch the loading of a large snapshot. The node then
     * {@linkplain #isStarting is starting} until {@link #finishStartup}.
     *
     * @param status the node's status meanwhile
     * @param acceptClients called at most once, as soon as the snapshot's ACL users are in force
     */
    public void boot(NodeStatus status, Runnable acceptClients) {
        state.onLargeRestore(table -> {
            users.applied(0, table); // Not the snapshot's index, as the rest of the file may be corrupt.
            if (!isStarting()) {
                inbox.suspend();
                startupStatus = status;
                acceptClients.run();
            }
        });
        boot();
        state.onLargeRestore(table -> {});
    }

    /**
     * Whether clients are connected before the engine exists. Meanwhile the state machine thread runs no task, and
     * neither the replicator nor the cluster may be called. Thread-safe.
     */
    public boolean isStarting() {
        return startupStatus != null;
    }

    /** Returns the node's status while the node {@linkplain #isStarting is starting}; otherwise null. Thread-safe. */
    public @Nullable NodeStatus startupStatus() {
        return startupStatus;
    }

    /** Lets the waiting commands and tasks run. Only allowed while the node {@linkplain #isStarting is starting}. */
    public void finishStartup() {
        startupStatus = null;
        inbox.resume();
    }

    @Override
    public void start(long logged) {
        inbox.post(() -> {
            pubSub.subscriptions().applied(logged);
            subscriberReporter.start(logged > 0);
            startupLastIndex = logged;
            replayStartIndex = state.index();
            failedSteps.start(logged);
            checkLogReplayed();
        });
        divergenceDetector.start();
    }

    @Override
    public void onDigestMessage(DigestMessage message, String sender) {
        long receivedAt = environment.wallNanos();
        inbox.post(() -> message.handle(new DigestMessage.Handler() {
            @Override
            public void on(DigestMessage.DigestReport report) {
                divergenceDetector.onReport(report, receivedAt);
            }

            @Override
            public void on(DigestMessage.DigestRequest question) {
                divergenceDetector.onRequest(question, sender);
            }

            @Override
            public void on(DigestMessage.DigestReply answer) {
                divergenceDetector.onResponse(answer);
            }
        }));
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the term of the last applied entry; 0 until an entry is applied. Thread-safe. */
    public long appliedTerm() {
        return appliedTerm;
    }

    @Override
    public void checkForStuckCommand(long now) {
        entries.stuckCommandDetector().check(now, callbackTimer.stalledNanos(now));
    }

    /** Whether the caller runs on the state machine thread or on the event loop, which commands need. */
    public boolean isOnEngineThread() {
        return thread.isCurrent() || replicator.isOnEventLoop();
    }

    /** Whether the caller runs on the engine's event loop. */
    public boolean isOnEventLoop() {
        return replicator.isOnEventLoop();
    }

    /** Runs a listener or callback of the application at once, and times it if it occupies the state machine thread. */
    public void runCallback(Runnable callback) {
        if (!thread.isCurrent()) {
            callback.run();
            return;
        }
        callbackTimer.added(environment.nanoTime());
        try {
            callback.run();
        } finally {
            callbackTimer.done(1, environment.nanoTime());
        }
    }

    /** Returns for how many nanoseconds the state machine thread has been running its current batch. Thread-safe. */
    public long stalledNanos() {
        return batchTimer.stalledNanos(environment.nanoTime());
    }

    /** Returns for how many nanoseconds the current listener or callback has been running. Thread-safe. */
    public long callbackStalledNanos() {
        return callbackTimer.stalledNanos(environment.nanoTime());
    }

    /** Returns why the last snapshot failed; null if it did not fail. Thread-safe. */
    public @Nullable String snapshotFailure() {
        return snapshots.lastFailure();
    }

    /** Whether a snapshot is being written. Thread-safe. */
    public boolean isWritingSnapshot() {
        return snapshots.isWriting();
    }

    /** Whether the state machine is being restored from a snapshot. Thread-safe. */
    public boolean isLoadingSnapshot() {
        return snapshotStore.loading() != null;
    }

    /** Returns how long the last snapshot took to write; -1 before the first. Thread-safe. */
    public long lastSnapshotSeconds() {
        return snapshots.lastSeconds();
    }

    /** Returns a stage that completes when the state has all writes that were acknowledged before. Thread-safe. */
    public CompletionStage<Void> readBarrier() {
        return readBarrier.pass();
    }

    /** Like {@link #readBarrier()}, with another timeout. Thread-safe. */
    public CompletionStage<Void> readBarrier(long timeoutNanos) {
        return readBarrier.passWithin(timeoutNanos);
    }

    /** Whether the state machine is in service and has the state of the published directory. State machine thread only. */
    public boolean isStateCurrent() {
        return state.outOfServiceError() == null
                && directory.get().isSame(state.clients().groups().get());
    }

    /** Returns the directory of groups. Thread-safe. */
    public PublishedGroupDirectory directory() {
        return directory;
    }

    @Override
    public boolean isDelayedByAnotherGroup() {
        return thread.isUsedByAnother();
    }

    /** Returns the reporter of this node's subscriber counts. State machine thread only. */
    public SubscriberCountReporter subscriberReporter() {
        return subscriberReporter;
    }

    /**
     * Returns the cluster's subscriber counts once they include all confirmed subscriptions, or as they are after a
     * short timeout. While a member lacks replicated counts, they are this node's counts. State machine thread only.
     */
    public CompletionStage<Supplier<SubscriberCounts>> latestSubscriberCounts() {
        Supplier<SubscriberCounts> counts =
                () -> state.subscriberCounts().isEnabled() ? state.subscriberCounts() : pubSub.subscriptions();
        if (!state.subscriberCounts().isEnabled()) {
            return CompletableFuture.completedFuture(counts);
        }
        return readBarrier
                .passWithin(SubscriberCountReporter.TIMEOUT_NANOS)
                .handle((passed, timeout) -> counts)
                .thenCombine(subscriberReporter.whenReported(), (latest, counted) -> latest);
    }

    /** Returns the time that a command would get if this node wrote it to the log now; see {@link ReplicatedTimeTickScheduler#now}. */
    public long now() {
        return tickScheduler.now();
    }

    @Override
    @Nullable
    public String outOfServiceError() {
        return state.outOfServiceError();
    }

    /**
     * Returns the error reply for a write that must not be proposed now; null if the write may be proposed.
     * Thread-safe.
     */
    public @Nullable String rejectionFor(Command write) {
        return heap.rejectionFor(write);
    }

    /** Returns the replicated time of the last applied write. State machine thread only. */
    public long replicatedNanos() {
        return state.readContext().appliedNanos();
    }

    /**
     * Reports the number and the memory of client sessions and blocked commands, for {@code INFO}. State machine thread
     * only.
     */
    public void reportSessionStats(BiConsumer<String, Object> line) {
        line.accept("raft_client_sessions", state.sessions().size());
        line.accept("raft_client_session_bytes", state.sessions().bytes());
        line.accept("raft_waiting_commands", state.blockedCommands().size());
        line.accept("raft_waiting_command_bytes", state.blockedCommands().bytes());
    }

    /**
     * Returns the state machine's command version in use; 0 if this node does not know the version yet. Thread-safe.
     */
    public int versionInUse() {
        return versionInUse;
    }

    /**
     * Passes operations to the replicator by way of the state machine thread, which keeps their order and holds them
     * back behind earlier operations where needed.
     *
     * @param replies the queue of the operations' connection
     * @param operations the operations, in the order of their connection
     */
    public void dispatch(ReplyQueue replies, List<QueuedClientCommand> operations) {
        inbox.post(() -> dispatcher.dispatch(replies, operations));
    }

    @Override
    @SuppressWarnings("unchecked")
    public void returnRequests(List<? extends ClientRequest> operations) {
        inbox.post(() -> dispatcher.requeue((List<QueuedClientCommand>) operations));
    }

    @Override
    @SuppressWarnings("unchecked")
    public void resolveFromLog(List<? extends ClientRequest> operations, long term) {
        inbox.post(() -> dispatcher.resolveFromLog((List<QueuedClientCommand>) operations, term));
    }

    @Override
    public void onLeaderChanged(@Nullable String leader) {
        inbox.post(() -> {
            pending.requestRecheck();
            pubSub.onLeaderChanged(leader);
        });
    }

    @Override
    public void relayReply(ClientRequest operation, long index, byte[] reply) {
        inbox.post(() -> replyScheduler.onLeaderReply((QueuedClientCommand) operation, index, reply));
    }

    public Consistency defaultConsistency() {
        return options.consistency();
    }

    @Override
    public void apply(List<LogEntry> committed, List<? extends ClientRequest @Nullable []> operations) {
        commitListener.accept(committed);
        inbox.post(() -> {
            for (int i = 0; i < committed.size(); i++) {
                applyEntry(committed.get(i), operations.get(i));
                keyTracker.sendInvalidations();
                if (isOnDisk() && committed.get(i).index() == state.index() && maySave()) {
                    snapshots.commitIfDue(committed.get(i), options.snapshotEveryBytes() / 2);
                }
            }
        });
    }

    private void applyEntry(LogEntry entry, @Nullable ClientRequest @Nullable [] operations) {
        try {
            entries.apply(entry, operations);
            versionSnapshots.onApplied(state.configuration());
        } catch (IncompatibleProgramException e) {
            stopForProgram(e);
        }
    }

    /** Whether the log is replayed, and this node need not announce its schema. Thread-safe. */
    public boolean isSchemaAnnounced() {
        return schemas.isAnnounced();
    }

    /** Sets the listener that gets the outcomes of applied entries, on the state machine thread. It must not block. */
    public void onOutcomes(Consumer<List<OutcomeRecord>> listener) {
        outcomes.onRecorded(listener);
    }

    @Override
    public void readReady(List<? extends ClientRequest> reads, long index, long term) {
        inbox.post(() -> pending.markReady(reads, index, term));
    }

    @Override
    public void onCommitIndexConfirmed(long index, long at) {
        inbox.post(() -> replyScheduler.onCommitIndexConfirmed(index, at));
    }

    @Override
    public void fail(List<? extends ClientRequest> operations, String error) {
        inbox.post(() -> operations.forEach(operation -> dispatcher.reject((QueuedClientCommand) operation, error)));
    }

    @Override
    public void restore(LogPosition position) {
        inbox.post(() -> rebuilder.restore(position));
    }

    @Override
    public void takeSnapshot() {
        save(snapshots::capture);
    }

    @Override
    public void persistState() {
        save(snapshots::persist);
    }

    @Override
    public boolean isOnDisk() {
        return state.disk() != null;
    }

    private boolean maySave() {
        return state.outOfServiceError() == null && !stepPolicies.isBeforeDropEntry(state.index());
    }

    private void save(Runnable saver) {
        inbox.post(() -> {
            if (maySave()) {
                stepPolicies.forgetThrough(state.index());
                saver.run();
            } else {
                replicator.snapshotAbandoned("the machine is being rebuilt");
            }
        });
    }

    /** Runs a task on the state machine thread after a delay. */
    public void schedule(long nanos, Runnable task) {
        thread.schedule(nanos, () -> inbox.post(task));
    }

    /** Whether all members support pub/sub messages, ticks, blocking commands and ACL users. Thread-safe. */
    public boolean allSupportBlocking() {
        return state.allSupportBlocking();
    }

    /** Sets the listener that gets committed entries on the engine's thread, some of them twice. It must not block. */
    public void onCommitted(Consumer<List<LogEntry>> listener) {
        commitListener = listener;
    }

    /** Runs a task in a batch of the state machine thread. Thread-safe. */
    public void execute(Runnable task) {
        inbox.post(task);
    }

    /** Returns the tracker of the keys that this node's clients cache. */
    public KeyTracker keyTracker() {
        return keyTracker;
    }

    /** Turns tracking on for a connection; see {@link KeyTracker#start}. State machine thread only. */
    public void startTracking(ReplyQueue replies, TrackingOptions tracking, Predicate<byte[]> mayRead) {
        keyTracker.start(replies, tracking, mayRead);
        cacheWatchdog.start();
    }

    /** Sends a connection a message that is not a reply, such as a pub/sub message. State machine thread only. */
    public void push(ReplyQueue replies, Consumer<ReplySink> message) {
        replyScheduler.push(replies, message);
    }

    /**
     * Writes an internal command to the log, for a built-in command that needs the result for further work.
     * Thread-safe.
     */
    public CompletionStage<Result> write(Command command) {
        return write(clients.openInternal(), command);
    }

    private static CompletionStage<Result> write(InternalClient client, Command command) {
        return client.write(command).thenApply(answer -> {
            client.close();
            return answer.result();
        });
    }

    /** Cancels a blocked command whose client has disconnected. Thread-safe. */
    public void cancel(CommandPosition waiting) {
        Command cancel = InternalLogCommands.cancel(waiting);
        write(cancel).thenAccept(result -> {
            if (result.isError()) {
                inbox.post(() -> tickScheduler.propose(cancel));
            }
        });
    }

    /** Returns a future that the state machine thread completes after a delay. Thread-safe. */
    public CompletionStage<Void> delay(long nanos) {
        CompletableFuture<Void> time = new CompletableFuture<>();
        thread.schedule(nanos, () -> time.complete(null));
        return time;
    }

    private void checkLogReplayed() {
        if (state.index() >= startupLastIndex) {
            startupLastIndex = Long.MAX_VALUE;
            hasReplayedLog = true;
            replayProgress.finish();
            authenticator.markCaughtUp();
        } else if (startupLastIndex != Long.MAX_VALUE && state.index() > replayStartIndex) {
            // The replay begins with its first entry, because the node may wait long for a leader before that.
            if (replayProgress.current() == null) {
                replayProgress.begin(startupLastIndex - replayStartIndex);
            }
            replayProgress.advanceTo(state.index() - replayStartIndex);
        }
        if (hasReplayedLog && !state.configuration().members().isEmpty()) {
            versionInUse = Math.max(versionInUse, state.configuration().machine()); // The version is never lowered.
        }
    }

    /** Asks the state machine thread to process a connection whose queue has changed. Thread-safe. */
    public void wake(ReplyQueue replies) {
        inbox.post(() -> pending.touch(replies));
    }

    @Override
    public boolean hasPendingDeliveryAcks() {
        return deliveryAcks.hasPending();
    }

    @Override
    public void close(Runnable after) {
        clients.refuseNew();
        rebuilder.stop();
        inbox.post(divergenceDetector::stop);
        inbox.post(awaitingReplay::stop);
        inbox.post(replyScheduler::stop);
        inbox.post(clients::stopPreparations);
        inbox.post(elementRestorer::stop);
        // Close after the end of the current batch, so that its replies are still sent.
        inbox.post(() -> thread.execute(() -> {
            thread.close();
            outcomes.flush();
            clients.closeInProcess();
            DiskStateKeeper disk = state.disk();
            if (disk != null) {
                disk.close();
            }
            after.run();
        }));
    }

    @Override
    public void releaseResources() {
        snapshotThread.close();
        clients.closeInProcess();
    }

    @Override
    public VersionRange versions() {
        return state.machine().versions();
    }

    @Override
    public ForwardedClient connect(ForwardedConnection connection, long term) {
        return clients.openRemote(connection, term);
    }

    private void runBatch(List<Runnable> tasks) {
        batchTimer.added(environment.nanoTime());
        try {
            runTasksAndReply(tasks);
        } finally {
            batchTimer.done(1, environment.nanoTime());
        }
    }

    private void runTasksAndReply(List<Runnable> tasks) {
        tasks.forEach(Runnable::run);
        // Publish the index before the replies, so that a client's next request finds its write applied.
        if (positionChanged) {
            metrics.add("entries_applied", Math.max(0, state.index() - appliedIndex));
            appliedIndex = state.index();
            outcomes.endBatch();
        }
        elementRestorer.endBatch();
        keyTracker.enforceLimits();
        keyTracker.sendInvalidations();
        replyScheduler.endBatch(positionChanged);
        if (keyTracker.hasUnsentInvalidations()) {
            inbox.post(() -> {}); // Reads have displaced keys from the tracking table; the next batch reports those.
        }
        pubSub.endBatch();
        subscriberReporter.endBatch();
        if (users.pollChanged()) {
            clients.recheckPermissions();
        }
        if (positionChanged) {
            positionChanged = false;
            checkLogReplayed();
            if (state.outOfServiceError() == null) {
                appliedTerm = state.term();
                replicator.applied(appliedIndex);
                heap.applied(appliedIndex);
                divergenceDetector.onApplied();
                tickScheduler.scheduleNextTick();
            }
        }
        if (hasReplayedLog && state.outOfServiceError() == null) {
            try {
                schemas.endBatch();
            } catch (IncompatibleProgramException e) {
                stopForProgram(e);
            }
        }
    }

    @Override
    public void onLocalDivergence(long index, long base, boolean again) {
        inbox.post(() -> rebuilder.onLocalDivergence(index, base, again));
    }

    private final class SubscriberReporterHost implements SubscriberCountReporter.Host {
        private final LongPredicate isUnresponsive;

        SubscriberReporterHost(LongPredicate isUnresponsive) {
            this.isUnresponsive = isUnresponsive;
        }

        @Override
        public CompletionStage<Result> write(Command command) {
            return StateMachineRunner.write(clients.openForwarding(), command);
        }

        @Override
        public void schedule(long nanos, Runnable task) {
            if (nanos == 0) {
                inbox.post(task);
            } else {
                StateMachineRunner.this.schedule(nanos, task);
            }
        }

        @Override
        public boolean isUnresponsive(long member) {
            return isUnresponsive.test(member);
        }
    }

    private final class StateChangeHandler implements ReplicatedStateListener {
        @Override
        public void changed() {
            positionChanged = true;
            users.applied(state.index(), state.users());
            directory.applied(state);
            try {
                schemas.checkRecordedSchema();
            } catch (IncompatibleProgramException e) {
                stopForProgram(e);
            }
        }

        @Override
        public void replaced() {
            versionSnapshots.onStateReplaced(state.configuration());
            divergenceDetector.onStateReplaced();
            failedSteps.onStateReplaced();
            replyScheduler.onStateReplaced();
            keyTracker.onStateReplaced();
            pubSub.subscriptions().onStateReplaced(state.index());
            appliedIndex = state.index();
        }
    }
}
