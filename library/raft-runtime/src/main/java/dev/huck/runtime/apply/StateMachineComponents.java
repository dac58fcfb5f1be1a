package dev.huck.runtime.apply;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.blocking.BlockedCommandWaker;
import dev.huck.runtime.blocking.DeliveryAckSender;
import dev.huck.runtime.blocking.ReplyClaims;
import dev.huck.runtime.blocking.UndeliveredPopRestorer;
import dev.huck.runtime.comparison.ChecksumComputer;
import dev.huck.runtime.comparison.ChosenStateTransfer;
import dev.huck.runtime.comparison.ComparisonLog;
import dev.huck.runtime.comparison.DivergenceDetector;
import dev.huck.runtime.comparison.DivergenceStatus;
import dev.huck.runtime.comparison.FailedStepResolver;
import dev.huck.runtime.comparison.StateChooser;
import dev.huck.runtime.comparison.StateComparer;
import dev.huck.runtime.comparison.StateCopier;
import dev.huck.runtime.comparison.StateMachineRebuilder;
import dev.huck.runtime.comparison.SuspicionTracker;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.feed.FeedReader;
import dev.huck.runtime.machine.ApplyTimeAclChecker;
import dev.huck.runtime.machine.CommittedCommandRunner;
import dev.huck.runtime.machine.FailedWrites;
import dev.huck.runtime.machine.OutOfMemoryWriteGuard;
import dev.huck.runtime.machine.ProposedWriteSender;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.ReplicatedStateListener;
import dev.huck.runtime.machine.ReplicatedTimeTickScheduler;
import dev.huck.runtime.machine.WriteExecutor;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.pubsub.KeyTracker;
import dev.huck.runtime.pubsub.PubSubService;
import dev.huck.runtime.pubsub.StaleCacheWatchdog;
import dev.huck.runtime.pubsub.SubscriberCountReporter;
import dev.huck.runtime.pubsub.SubscriptionRegistry;
import dev.huck.runtime.pubsub.state.PendingMessages;
import dev.huck.runtime.queue.CommandLatencyRecorder;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.request.ConnectedClients;
import dev.huck.runtime.request.Proposer;
import dev.huck.runtime.request.ReadBarrier;
import dev.huck.runtime.user.AuthenticationUserTable;
import java.util.List;
import java.util.function.Consumer;

/** Creates and holds the components that run on the state machine thread, for {@link StateMachineRunner}. */
final class StateMachineComponents {
    private static final int MAX_TASKS_PER_BATCH = 4096;

    /** Saving a large state takes long, so snapshots do not share the thread for other files. */
    final EventThread snapshotThread;

    final EventThread thread;
    final BatchExecutor inbox;
    final ApplyBatcher applyBatcher;
    final StateMachineStartup startup;
    final StateMachineHealth health;
    final StatePersistence persistence;
    final AuthenticationUserTable users;
    final PubSubService pubSub;
    final ReadExecutor reads;
    final PublishedGroupDirectory directory = new PublishedGroupDirectory();
    final ReplicatedTimeTickScheduler tickScheduler;
    final DeliveryAckSender deliveryAcks;
    final UndeliveredPopRestorer elementRestorer;
    final ConnectionsAwaitingProcessing pending;
    final ReplicationRequestDispatcher dispatcher;
    final KeyTracker keyTracker;
    final StaleCacheWatchdog cacheWatchdog;
    final ReadBarrier readBarrier;
    final FeedReader feedReader;
    final FailedWrites failedWrites;
    final ReplyScheduler replyScheduler;
    final ShortReadRunner shortReads;
    final SubscriberCountReporter subscriberReporter;
    final StateMachineRebuilder rebuilder;
    final FailedStepResolver failedSteps;
    final WritesAwaitingReplay awaitingReplay;
    final EntryApplier entries;
    final DivergenceDetector divergenceDetector;
    final StateComparer comparer;
    final ChosenStateTransfer chosenState;
    final StateChooser chooser;
    final OutOfMemoryWriteGuard heap;

    StateMachineComponents(
            ReplicatedState state,
            StateMachineRunner.Dependencies shared,
            ConnectedClients clients,
            Consumer<List<Runnable>> batchHandler,
            ReplicatedStateListener listener) {
        NodeEnvironment env = shared.host().environment();
        Options options = shared.host().options();
        NodeMetrics metrics = shared.host().metrics();
        Replicator replicator = shared.engine().replicator();
        Proposer proposer = shared.engine().proposer();
        long self = shared.engine().digestChannel().self();
        long timeout = options.requestTimeout().toNanos();
        users = shared.users();
        pubSub = shared.pubSub();
        snapshotThread = env.newThread("snapshots");
        thread = env.newThread("machine");
        thread.enableDeferring();
        BatchingQueue<Runnable> tasks = new BatchingQueue<>(thread, MAX_TASKS_PER_BATCH, batchHandler);
        inbox = new BatchExecutor(thread, tasks::post);
        applyBatcher = new ApplyBatcher(thread, tasks);
        startup = new StateMachineStartup(env, state, tasks, shared.authenticator(), users);
        WriteExecutor executor =
                new WriteExecutor(() -> state.clients().schemas().recorded());
        failedWrites = executor.failures();
        state.showToReads(failedWrites);
        SuspicionTracker suspicion = new SuspicionTracker(env.disk());
        persistence = new StatePersistence(state, shared, executor, thread, snapshotThread, clients, suspicion);
        tickScheduler = new ReplicatedTimeTickScheduler(shared.host(), inbox, state, executor, proposer, clients);
        state.proposeTo(new ProposedWriteSender(thread, state, clients::openInternal)::schedule);
        deliveryAcks = new DeliveryAckSender(thread, env::nanoTime, clients);
        elementRestorer = new UndeliveredPopRestorer(thread, clients);

        pending = new ConnectionsAwaitingProcessing(inbox);
        CommandLatencyRecorder times = new CommandLatencyRecorder(metrics, shared.counters().slowLog, state, env);
        dispatcher =
                new ReplicationRequestDispatcher(shared.host(), pending, tickScheduler, state, proposer, inbox, self);
        long trackingBytes = env.memoryBudget(options.memoryBudgetBytes()) / 2;
        keyTracker = new KeyTracker(
                state,
                this::push,
                shared.counters()::trackingLimit,
                () -> shared.counters().shareOf(trackingBytes));
        reads = new ReadExecutor(shared.host(), inbox, pending, state, proposer, times, tickScheduler, keyTracker);
        cacheWatchdog = new StaleCacheWatchdog(keyTracker, reads.staleness(), proposer, env::nanoTime, inbox);
        readBarrier = new ReadBarrier(env, thread, reads.staleness(), proposer, timeout);
        feedReader = new FeedReader(state, readBarrier, inbox);
        replyScheduler = new ReplyScheduler(
                state, proposer, inbox, env, pending, dispatcher, reads, times, deliveryAcks, keyTracker);

        SubscriptionRegistry subscriptions = pubSub.subscriptions();
        subscriberReporter = new SubscriberCountReporter(
                self,
                env.wallNanos(),
                state,
                subscriptions,
                inbox,
                clients,
                shared.engine().cluster());
        CommittedCommandRunner commands = new CommittedCommandRunner(
                state,
                executor,
                message -> subscriptions.count(message.channel(), message.isSharded()),
                new ApplyTimeAclChecker(state, shared.nodeCommands(), shared.authenticator()),
                shared.host().budget().replies());
        ReplyClaims claims = new ReplyClaims(
                thread, clients, elementRestorer, deliveryAcks, replies -> inbox.execute(() -> pending.touch(replies)));
        WriteResponder writes = new WriteResponder(
                commands, replyScheduler, reads, dispatcher, times, elementRestorer, deliveryAcks, claims, keyTracker);
        BlockedCommandWaker wakeups =
                new BlockedCommandWaker(state, writes, dispatcher.blockedClients()::unblock, subscriptions);
        ReplicaIdentity replica = env.replica();
        DivergenceStatus divergence = new DivergenceStatus(
                self,
                replica == null ? Groups.DEFAULT : replica.group(),
                env::nanoTime,
                () -> proposer.state().leader(),
                state::choice,
                suspicion);
        state.setSelf(self);
        state.refuseClientsWith(divergence::refusal);
        shared.host().problems().add(NodeProblem.Kind.DIVERGED, divergence::describe);
        rebuilder = new StateMachineRebuilder(
                inbox,
                state,
                executor,
                replicator,
                listener,
                divergence,
                new StateCopier(state, shared.snapshots(), divergence),
                persistence::lastIndexOfEarlierProgram);
        ChecksumComputer checksums = new ChecksumComputer(
                state,
                snapshotThread,
                persistence.snapshots()::isWriting,
                env::nanoTime,
                shared.host().checksumCost());
        ComparisonLog log = new ComparisonLog(proposer, readBarrier, clients);
        comparer = new StateComparer(
                shared.host(), shared.engine().digestChannel(), inbox, state, checksums, rebuilder, log);
        divergenceDetector = new DivergenceDetector(
                shared.engine().digestChannel(), inbox, state, env::wallNanos, rebuilder::onDivergence);
        chosenState = new ChosenStateTransfer(
                shared.host(),
                shared.engine().digestChannel(),
                inbox,
                state,
                shared.snapshots(),
                replicator,
                rebuilder,
                persistence::takeSnapshotIfIdle);
        chooser = new StateChooser(
                inbox, state, log, shared.engine().cluster(), divergenceDetector, comparer, rebuilder, chosenState);
        failedSteps = new FailedStepResolver(
                shared.engine().traits(), state, executor.policies(), rebuilder, replicator, clients, inbox);
        awaitingReplay = new WritesAwaitingReplay(dispatcher, inbox, timeout);
        entries = new EntryApplier(
                state,
                commands.newContext(new PendingMessages(
                        subscriptions::hasReceiver, shared.host().budget().messages())),
                writes,
                dispatcher,
                times,
                wakeups,
                rebuilder,
                failedSteps,
                comparer,
                chooser,
                executor,
                awaitingReplay,
                metrics,
                listener);
        health = new StateMachineHealth(
                env,
                thread,
                state,
                shared.engine().traits().eventLoop().thread(),
                rebuilder,
                entries.stuckCommandDetector());
        shortReads = new ShortReadRunner(env, thread, tasks, pending, replyScheduler, applyBatcher, health.batchTimer);
        divergenceDetector.onMatch(member -> {
            metrics.add("digests_matched", 1);
            divergence.onEqualResults(member);
            chooser.onEqualResults();
        });
        if (replica != null) {
            divergenceDetector.slowDownWhenIdle();
        }
        // An engine that neither redirects nor forwards writes proposes them on every node.
        heap = new OutOfMemoryWriteGuard(
                shared.host(),
                state,
                thread,
                clients,
                () -> proposer.state().isLeader() || (options.forward() && !proposer.forwards()));
    }

    private void push(ReplyQueue replies, Consumer<ReplySink> message) {
        replyScheduler.push(replies, message);
    }
}
