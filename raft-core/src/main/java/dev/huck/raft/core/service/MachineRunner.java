package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.contract.Mail;
import dev.huck.raft.core.contract.RemoteClient;
import dev.huck.raft.core.contract.RemoteConnection;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Mailbox;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.HeapWatch;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.host.SlowLog;
import dev.huck.raft.core.machine.Agreement;
import dev.huck.raft.core.machine.Audience;
import dev.huck.raft.core.machine.CommandRunner;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.machine.HeapGuard;
import dev.huck.raft.core.machine.InternalClient;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.machine.Permissions;
import dev.huck.raft.core.machine.Proposals;
import dev.huck.raft.core.machine.PutBacks;
import dev.huck.raft.core.machine.Rebuild;
import dev.huck.raft.core.machine.Receipts;
import dev.huck.raft.core.machine.ReplicatedPass;
import dev.huck.raft.core.machine.SnapshotTaker;
import dev.huck.raft.core.machine.StateListener;
import dev.huck.raft.core.machine.Subscriptions;
import dev.huck.raft.core.message.Comparison;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.users.Door;
import dev.huck.raft.core.users.KnownUsers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the state machine thread, which applies committed entries and answers clients in the order of each connection.
 *
 * <p>The methods queue work and return; the thread processes the work in batches. A write is answered when it is
 * applied, and any other command when it reaches the head of its connection's queue. A queue is processed at the end of
 * a batch, and also before a write of the same connection is applied, so that no pending read sees a later write.
 */
public final class MachineRunner implements ReplicatedMachine {
    private static final int TASKS_A_TURN = 4096;

    private final Stage stage;
    private final Mailbox<Runnable> inbox;
    private final MachineState state;
    private final Answers answers;
    private final Receipts receipts;
    private final Dispatcher dispatcher;
    private final SnapshotTaker snapshots;
    private final Agreement agreement;
    /**
     * Snapshots are written on their own thread, not on the thread for other files, because saving a large state takes
     * long.
     */
    private final Stage savingStage;

    private final Replicator replicator;
    private final Options options;

    private final Audience audience;
    private final Door door;
    private final KnownUsers users;
    private final ConnectedClients clients;
    private final PendingConnections pending;
    private final Metrics metrics;
    /** The last index in this node's log at startup. */
    private long loggedBefore = Long.MAX_VALUE;
    /** Whether all entries that were in the log at startup are applied. */
    private boolean isSettled;

    private final Timekeeper timekeeper;
    private final Rebuild rebuild;
    private final EntryRunner entries;
    private final PutBacks putBacks;
    private final HeapGuard heap;
    /** Whether the applied position has changed in the current batch. */
    private boolean moved;

    // The following fields are read by other threads.
    private volatile long appliedIndex;
    /** The state machine's command version in use; 0 until all entries that were in the log at startup are applied. */
    private volatile int versionInUse;

    /**
     * The objects that the state machine thread shares with the rest of the node.
     *
     * @param replicator receives the commands that need the log or the leader
     * @param mail sends state digests to the other members
     * @param heap reports when the heap is nearly full; null if the heap can't be measured
     * @param metrics the node's metrics
     * @param slowLog records slow commands
     * @param users the users against which clients are authenticated; updated when an entry changes them
     * @param door authenticates clients, and logs the commands that are denied in scripts
     * @param audience this node's subscribers
     * @param nodeCommands returns the description of a command of the node or its transport; null for any other command
     */
    record Dependencies(
            Replicator replicator,
            Mail mail,
            @Nullable HeapWatch heap,
            Metrics metrics,
            SlowLog slowLog,
            KnownUsers users,
            Door door,
            Audience audience,
            Function<Command, @Nullable CommandSpec> nodeCommands) {}

    /** Creates the state machine thread and the snapshot thread. The state stays empty until {@link #boot} is called. */
    MachineRunner(
            Environment env,
            Options options,
            MachineState state,
            SnapshotFiles files,
            Dependencies shared,
            ConnectedClients clients) {
        this.savingStage = env.stage("snapshots");
        this.stage = env.stage("machine");
        this.inbox = new Mailbox<>(stage, TASKS_A_TURN, this::turn);
        this.options = options;
        this.state = state;
        this.clients = clients;
        this.replicator = shared.replicator();
        this.metrics = shared.metrics();
        this.users = shared.users();
        this.door = shared.door();
        this.audience = shared.audience();
        this.snapshots = new SnapshotTaker(state, files, savingStage, replicator);
        this.timekeeper =
                new Timekeeper(env, stage, inbox::post, state, replicator, options.forward(), clients::openInternal);
        state.proposeTo(new Proposals(stage, state, clients::openInternal)::add);
        this.receipts = new Receipts(stage, env::nanoTime, clients::openForwarding);
        this.putBacks = new PutBacks(stage, clients::openForwarding);

        this.pending = new PendingConnections(inbox::post, stage);
        CommandTimes times = new CommandTimes(metrics, shared.slowLog(), state, env);
        WaitingWrites waiting = new WaitingWrites(
                state, replicator, inbox::post, env, stage, timekeeper, this::failBlocked, this::released);
        this.dispatcher = new Dispatcher(
                pending,
                waiting,
                metrics,
                state,
                replicator,
                inbox::post,
                env,
                stage,
                options,
                shared.mail().self());
        Reads reads = new Reads(pending, state, replicator, metrics, times, env, timekeeper, options);
        this.answers =
                new Answers(state, replicator, inbox::post, env, pending, dispatcher, reads, waiting, times, receipts);

        Subscriptions subscriptions = audience.subscriptions();
        ReplicatedPass pass = new ReplicatedPass();
        CommandRunner commands = new CommandRunner(
                state,
                pass,
                message -> subscriptions.count(message.channel(), message.isSharded()),
                new Permissions(state, shared.nodeCommands(), door));
        Writes writes = new Writes(commands, answers, reads, dispatcher, waiting, times, putBacks, receipts);
        Wakeups wakeups = new Wakeups(state, writes, waiting, subscriptions);
        StateListener listener = new StateChangeHandler();
        this.rebuild = new Rebuild(stage, inbox::post, state, pass, replicator, listener);
        this.entries = new EntryRunner(
                state, commands.newContext(), writes, dispatcher, waiting, times, wakeups, rebuild, metrics, listener);
        Mail mail = shared.mail();
        this.agreement = new Agreement(mail, stage, inbox::post, state, env::wallNanos, rebuild::found);
        // An engine that neither redirects nor forwards writes proposes them on every node.
        this.heap = new HeapGuard(
                shared.heap(), state, () -> replicator.leads() || (options.forward() && !replicator.forwards()));
    }

    private void failBlocked(Operation write, String error) {
        dispatcher.fail(write, error);
    }

    private void released(Operation write) {
        dispatcher.released(write, !write.forward); // A forwarded write is returned when its link to the leader closes.
    }

    /**
     * Restores the newest intact snapshot. Called before the node starts, by the thread that opens it.
     *
     * @throws HuckException.StartFailed if the state machine rejects the snapshot, or if the supplier does not create a
     *     new instance
     */
    public void boot() {
        try {
            state.restoreNewest();
            appliedIndex = state.index();
            users.applied(state.index(), state.users());
        } catch (HuckException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new HuckException.StartFailed(
                    "MACHINE the machine can't be restored from its snapshot, which is left unchanged: " + e, e);
        }
    }

    @Override
    public void start(long logged) {
        inbox.post(() -> {
            audience.subscriptions().applied(logged);
            loggedBefore = logged;
            settle();
        });
        agreement.start();
    }

    @Override
    public void compare(Comparison message, String sender) {
        inbox.post(() -> message.handle(new Comparison.Handler() {
            @Override
            public void on(Comparison.Report report) {
                agreement.reported(report);
            }

            @Override
            public void on(Comparison.Question question) {
                agreement.asked(question, sender);
            }

            @Override
            public void on(Comparison.Answer answer) {
                agreement.answered(answer);
            }
        }));
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void watch(long now) {
        entries.watch().look(now);
    }

    /** Returns the time that a command would get if this node wrote it to the log now; see {@link Timekeeper#now}. */
    long now() {
        return timekeeper.now();
    }

    @Override
    @Nullable
    public String suspect() {
        return state.suspect();
    }

    /**
     * Returns the error reply for a write that must not be proposed now; null if the write may be proposed.
     * Thread-safe.
     */
    @Nullable
    String refusal(Command write) {
        return heap.refusal(write);
    }

    /** Returns the replicated time of the last applied write. State machine thread only. */
    public long replicatedNanos() {
        return state.readContext().nanos();
    }

    /**
     * Reports the number and the memory of client sessions and blocked commands, for {@code INFO}. State machine thread
     * only.
     */
    public void sessionFigures(BiConsumer<String, Object> line) {
        line.accept("raft_client_sessions", state.sessions().size());
        line.accept("raft_client_session_bytes", state.sessions().bytes());
        line.accept("raft_waiting_commands", state.waiting().size());
        line.accept("raft_waiting_command_bytes", state.waiting().bytes());
    }

    /**
     * Returns the state machine's command version in use; 0 if this node does not know the version yet. Thread-safe.
     */
    int versionInUse() {
        return versionInUse;
    }

    /**
     * Passes operations to the replicator by way of the state machine thread, which keeps their order and holds them
     * back behind earlier operations where needed.
     *
     * @param replies the queue of the operations' connection
     * @param operations the operations, in the order of their connection
     */
    void depart(ReplyQueue replies, List<Operation> operations) {
        inbox.post(() -> dispatcher.send(replies, operations));
    }

    @Override
    @SuppressWarnings("unchecked")
    public void giveBack(List<? extends Request> operations) {
        inbox.post(() -> dispatcher.takeBack((List<Operation>) operations));
    }

    @Override
    @SuppressWarnings("unchecked")
    public void unanswered(List<? extends Request> operations, long term) {
        inbox.post(() -> dispatcher.unanswered((List<Operation>) operations, term));
    }

    @Override
    public void leads(@Nullable String leader) {
        inbox.post(() -> {
            pending.requestRecheck();
            audience.leads(leader);
        });
    }

    @Override
    public void relayed(Request operation, long index, byte[] reply) {
        inbox.post(() -> answers.relayed((Operation) operation, index, reply));
    }

    Consistency nodeDefault() {
        return options.consistency();
    }

    @Override
    public void apply(List<LogEntry> committed, List<? extends Request @Nullable []> operations) {
        inbox.post(() -> {
            for (int i = 0; i < committed.size(); i++) {
                entries.apply(committed.get(i), operations.get(i));
            }
        });
    }

    @Override
    public void readReady(List<? extends Request> reads, long index, long term) {
        inbox.post(() -> pending.markReady(reads, index, term));
    }

    @Override
    public void upToDate(long index, long at) {
        inbox.post(() -> answers.upToDate(index, at));
    }

    @Override
    public void fail(List<? extends Request> operations, String error) {
        inbox.post(() -> operations.forEach(operation -> dispatcher.refused((Operation) operation, error)));
    }

    @Override
    public void restore(LogPosition position) {
        inbox.post(() -> rebuild.restore(position));
    }

    @Override
    public void capture() {
        inbox.post(() -> {
            if (state.suspect() == null) {
                snapshots.capture();
            } else {
                replicator.snapshotAbandoned("the machine is being rebuilt");
            }
        });
    }

    /** Runs a task on the state machine thread after a delay. */
    public void later(long nanos, Runnable task) {
        stage.schedule(nanos, () -> inbox.post(task));
    }

    /** Whether all members support pub/sub messages, ticks, blocking commands and ACL users. Thread-safe. */
    public boolean allSpeak() {
        return state.allWait();
    }

    /** Runs a task in a batch of the state machine thread. Thread-safe. */
    void execute(Runnable task) {
        inbox.post(task);
    }

    /** Sends a connection a message that is not a reply, such as a pub/sub message. State machine thread only. */
    void push(ReplyQueue replies, Consumer<ReplySink> message) {
        answers.push(replies, message);
    }

    /**
     * Writes an internal command to the log, for a built-in command that needs the result for further work.
     * Thread-safe.
     */
    public CompletionStage<Result> write(Command command) {
        InternalClient client = clients.openInternal();
        return client.write(command).thenApply(answer -> {
            client.close();
            return answer.result();
        });
    }

    /** Cancels a blocked command whose client has disconnected. Thread-safe. */
    void cancel(CommandId waiting) {
        Command cancel = EngineCommands.cancel(waiting);
        write(cancel).thenAccept(result -> {
            if (result.isError()) {
                inbox.post(() -> timekeeper.propose(cancel));
            }
        });
    }

    /** Returns a future that the state machine thread completes after a delay. Thread-safe. */
    CompletionStage<Void> after(long nanos) {
        CompletableFuture<Void> time = new CompletableFuture<>();
        stage.schedule(nanos, () -> time.complete(null));
        return time;
    }

    private void settle() {
        if (state.index() >= loggedBefore) {
            loggedBefore = Long.MAX_VALUE;
            isSettled = true;
            door.settle();
        }
        if (isSettled && !state.configuration().members().isEmpty()) {
            versionInUse = Math.max(versionInUse, state.configuration().machine()); // The version is never lowered.
        }
    }

    /** Asks the state machine thread to process a connection whose queue has changed. Thread-safe. */
    void wake(ReplyQueue replies) {
        inbox.post(() -> pending.touch(replies));
    }

    @Override
    public boolean owesReceipts() {
        return receipts.areOwed();
    }

    @Override
    public void close(Runnable after) {
        clients.refuseNew();
        rebuild.stop();
        inbox.post(agreement::stop);
        inbox.post(answers::stop);
        inbox.post(clients::stopPreparations);
        inbox.post(putBacks::stop);
        // Close after the end of the current batch, so that its replies are still sent.
        inbox.post(() -> stage.execute(() -> {
            stage.close();
            clients.closeInProcess();
            after.run();
        }));
    }

    @Override
    public void end() {
        savingStage.close();
        clients.closeInProcess();
    }

    @Override
    public VersionRange versions() {
        return state.machine().versions();
    }

    @Override
    public RemoteClient connect(RemoteConnection connection, long term) {
        return clients.openRemote(connection, term);
    }

    private void turn(List<Runnable> tasks) {
        tasks.forEach(Runnable::run);
        if (moved) { // Publish the index before the replies, so that a client's next request finds its write applied.
            metrics.add("entries_applied", Math.max(0, state.index() - appliedIndex));
            appliedIndex = state.index();
        }
        putBacks.endTurn();
        answers.endTurn(moved);
        audience.endTurn();
        if (users.takeChange()) {
            clients.recheckPermissions();
        }
        if (moved) {
            moved = false;
            settle();
            if (state.suspect() == null) {
                replicator.applied(appliedIndex);
                heap.applied(appliedIndex);
                agreement.moved();
                timekeeper.look();
            }
        }
    }

    @Override
    public void standsAlone(long index, long base, boolean again) {
        inbox.post(() -> rebuild.standsAlone(index, base, again));
    }

    private final class StateChangeHandler implements StateListener {
        @Override
        public void changed() {
            moved = true;
            users.applied(state.index(), state.users());
        }

        @Override
        public void replaced() {
            agreement.restarted();
            answers.restarted();
            audience.subscriptions().restarted(state.index());
            appliedIndex = state.index();
        }
    }
}
