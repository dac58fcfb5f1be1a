package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.contract.Mail;
import dev.huck.raft.core.contract.RemoteClient;
import dev.huck.raft.core.contract.RemoteConnection;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Mailbox;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.machine.Agreement;
import dev.huck.raft.core.machine.Audience;
import dev.huck.raft.core.machine.CommandRunner;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.machine.HeapGuard;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.machine.Permissions;
import dev.huck.raft.core.machine.Proposals;
import dev.huck.raft.core.machine.PutBacks;
import dev.huck.raft.core.machine.Rebuild;
import dev.huck.raft.core.machine.Receipts;
import dev.huck.raft.core.machine.ReplicatedPass;
import dev.huck.raft.core.machine.SnapshotTaker;
import dev.huck.raft.core.machine.Subscriptions;
import dev.huck.raft.core.message.Comparison;
import dev.huck.raft.core.session.Clients;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.users.Door;
import dev.huck.raft.core.users.KnownUsers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The machine stage: applies committed entries and answers clients, keeping the order of each connection.
 *
 * <p>Methods hand work over and return; the stage processes it in batches. A write is answered when it is applied,
 * everything else when it reaches the head of its connection's queue. Queues are processed at the end of a batch, and
 * before a write of the same connection is applied, so that no waiting read sees a later write.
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
    /** A separate stage from other files, as saving a large state takes long. */
    private final Stage savingStage;

    private final ClientContext shared;
    private final Replicator replicator;
    private final Options options;

    private final Audience audience;
    private final Door door;
    private final KnownUsers users = new KnownUsers();
    private final Connections connections = new Connections();
    /** The last entry that the node had before its start. */
    private long loggedBefore = Long.MAX_VALUE;
    /** Whether that is applied. */
    private boolean isSettled;

    private final Timekeeper timekeeper;
    private final Preparations preparations;
    private final Rebuild rebuild;
    private final EntryRunner entries;
    private final PutBacks putBacks;
    private final HeapGuard heap;
    /** Whether the machine's position has changed since the last turn. */
    private boolean moved;

    // Thread-safe.
    private volatile long appliedIndex;
    /** The version of the machine's commands in use; 0 until everything is applied that the node had before its start. */
    private volatile int versionInUse;

    /**
     * Creates the stage, with an empty machine.
     *
     * @param env the node's environment
     * @param machines creates new machine instances
     * @param files the node's snapshots
     * @param shared what all connections share
     * @param options the default consistency of reads, and how long they wait
     * @param mail sends messages to other members, with whose machines this one is compared
     */
    public MachineRunner(
            Environment env,
            Supplier<? extends Machine> machines,
            SnapshotFiles files,
            ClientContext shared,
            Options options,
            Mail mail) {
        this.savingStage = env.stage("snapshots");
        this.stage = env.stage("machine");
        this.inbox = new Mailbox<>(stage, TASKS_A_TURN, this::turn);
        this.audience = new Audience(inbox::post);
        Subscriptions subscriptions = audience.subscriptions();
        this.shared = shared;
        this.replicator = shared.replicator();
        this.state = new MachineState(machines, files, this::now, env::wallNanos);
        this.door = new Door(options.password(), users::get, env::nanoTime, env::wallNanos);
        this.snapshots = new SnapshotTaker(state, files, savingStage, replicator);
        ReplicatedPass pass = new ReplicatedPass();
        CommandRunner commands = new CommandRunner(
                state,
                pass,
                message -> subscriptions.count(message.channel(), message.isSharded()),
                new Permissions(state, shared.commands()::spec, door));
        this.timekeeper = new Timekeeper(
                env,
                stage,
                inbox::post,
                state,
                replicator,
                options.forward(),
                () -> LocalClient.ofEngine(shared, this));
        state.proposeTo(new Proposals(stage, state, () -> LocalClient.ofEngine(shared, this))::add);
        this.receipts = new Receipts(stage, env::nanoTime, () -> LocalClient.toLeader(shared, this));
        this.answers = new Answers(
                state,
                replicator,
                shared.metrics(),
                shared.counters().slowLog,
                inbox::post,
                env,
                stage,
                timekeeper,
                receipts,
                options,
                mail.self());
        this.dispatcher = answers.dispatcher();
        this.preparations = new Preparations(env, shared, this);
        this.putBacks = new PutBacks(stage, () -> LocalClient.toLeader(shared, this));
        Writes writes = new Writes(commands, answers, putBacks, receipts);
        Wakeups wakeups = new Wakeups(state, writes, answers.waiting(), subscriptions);
        this.rebuild = new Rebuild(stage, inbox::post, state, pass, replicator, this::changed, this::replaced);
        this.entries = new EntryRunner(
                state, commands.newContext(), writes, answers, wakeups, rebuild, shared.metrics(), this::changed);
        this.agreement = new Agreement(mail, stage, inbox::post, state, env::wallNanos, rebuild::found);
        this.options = options;
        // An engine that neither redirects nor forwards writes proposes them on every node.
        this.heap = new HeapGuard(
                shared.heap(), state, () -> replicator.leads() || (options.forward() && !replicator.forwards()));
    }

    /**
     * Restores the newest intact snapshot. Called before the node starts, by the thread that opens it.
     *
     * @throws HuckException.StartFailed if the machine rejects it, or the supplier does not create new machines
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

    /** @return the current instance, for routing passes. Thread-safe */
    public Machine machine() {
        return state.machine();
    }

    private long now() {
        return timekeeper.now();
    }

    /** @return a number that changes whenever the instance is replaced. Thread-safe */
    int epoch() {
        return state.epoch();
    }

    @Override
    @Nullable
    public String suspect() {
        return state.suspect();
    }

    /** Why a write is not proposed now; null if it is. Thread-safe. */
    @Nullable
    String refusal(Command write) {
        return heap.refusal(write);
    }

    /** The replicated time of the last write. Machine stage. */
    public long replicatedNanos() {
        return state.readContext().nanos();
    }

    /** Reports the number of client sessions and their memory. Machine stage. */
    public void sessionFigures(BiConsumer<String, Object> line) {
        line.accept("raft_client_sessions", state.sessions().size());
        line.accept("raft_client_session_bytes", state.sessions().bytes());
        line.accept("raft_waiting_commands", state.waiting().size());
        line.accept("raft_waiting_command_bytes", state.waiting().bytes());
    }

    /** How many of this node's clients wait for others. Machine stage. */
    public long blockedClients() {
        return connections.blocked();
    }

    /** The version of the machine's commands in use; 0 if this node does not know yet. Thread-safe. */
    int versionInUse() {
        return versionInUse;
    }

    /** What is replicated about clients. Machine stage. */
    public Clients clients() {
        return state.clients();
    }

    /**
     * Sends operations on to the loop, which may forward them to the leader. Keeps their order, and waits for earlier
     * operations where needed.
     *
     * @param replies of their connection
     * @param operations in order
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
            answers.leaderChanged();
            audience.leads(leader);
        });
    }

    @Override
    public void relayed(Request operation, long index, byte[] reply) {
        inbox.post(() -> answers.relayed((Operation) operation, index, reply));
    }

    /** Finds out which command is executed in place of another, and executes it. Connection's thread. */
    Preparations.Execution prepare(
            ReplyQueue replies, ConnectionCaller caller, Callable<Command> work, ReadOptions wanted) {
        return preparations.of(replies, caller, work, wanted);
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
        inbox.post(() -> answers.ready(reads, index, term));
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

    /** Runs a task on this stage after a while. */
    public void later(long nanos, Runnable task) {
        stage.schedule(nanos, () -> inbox.post(task));
    }

    /** Whether all members know messages, ticks and commands that wait. Thread-safe. */
    public boolean allSpeak() {
        return state.allWait();
    }

    /** The subscribers on this node. Thread-safe. */
    public Audience audience() {
        return audience;
    }

    /** What a connection gets besides replies. Machine stage. */
    PushedReplies pushed(ReplyQueue replies) {
        PushedReplies pushed = replies.pushed;
        if (pushed == null) {
            pushed = new PushedReplies(replies, answers, audience.subscriptions(), shared.budget());
            replies.pushed = pushed;
        }
        return pushed;
    }

    /** From now on, the connection gets only replies. */
    void unsubscribe(ReplyQueue replies) {
        inbox.post(() -> {
            if (replies.pushed != null) {
                replies.pushed.end();
            }
        });
    }

    /** Lets clients in. Thread-safe. */
    public Door door() {
        return door;
    }

    Connections connections() {
        return connections;
    }

    /** Writes a command of the engine's own to the log, for commands that do more than that. Thread-safe. */
    public CompletionStage<Result> write(Command command) {
        LocalClient client = LocalClient.ofEngine(shared, this);
        return client.write(command).thenApply(answer -> {
            client.close();
            return answer.result();
        });
    }

    /** Ends a command that waits, as its client has left. Thread-safe. */
    void cancel(CommandId waiting) {
        Command cancel = EngineCommands.cancel(waiting);
        write(cancel).thenAccept(result -> {
            if (result.isError()) {
                inbox.post(() -> timekeeper.propose(cancel));
            }
        });
    }

    /** Completed on this stage after a while. Thread-safe. */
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
            versionInUse = Math.max(versionInUse, state.configuration().machine()); // It is never lowered.
        }
    }

    /** Processes a connection whose queue has changed. */
    void wake(ReplyQueue replies) {
        inbox.post(() -> answers.touch(replies));
    }

    @Override
    public boolean owesReceipts() {
        return receipts.areOwed();
    }

    @Override
    public void close(Runnable after) {
        connections.refuseNew();
        rebuild.stop();
        inbox.post(agreement::stop);
        inbox.post(answers::stop);
        inbox.post(preparations::close);
        inbox.post(putBacks::stop);
        // After the end of the turn, so that replies are still sent.
        inbox.post(() -> stage.execute(() -> {
            stage.close();
            connections.closeInProcess();
            after.run();
        }));
    }

    @Override
    public void end() {
        savingStage.close();
        connections.closeInProcess();
    }

    @Override
    public VersionRange versions() {
        return state.machine().versions();
    }

    @Override
    public RemoteClient connect(RemoteConnection connection, long term) {
        return ClientCommands.ofRemote(connection, shared, this, term);
    }

    private void turn(List<Runnable> tasks) {
        tasks.forEach(Runnable::run);
        if (moved) { // Before the replies: what a client asks next must find its write applied.
            shared.metrics().add("entries_applied", Math.max(0, state.index() - appliedIndex));
            appliedIndex = state.index();
        }
        putBacks.endTurn();
        answers.endTurn(moved);
        audience.endTurn();
        if (users.takeChange()) {
            connections.recheck();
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

    private void changed() {
        moved = true;
        users.applied(state.index(), state.users());
    }

    private void replaced() {
        agreement.restarted();
        answers.restarted();
        audience.subscriptions().restarted(state.index());
        appliedIndex = state.index();
    }

    @Override
    public void standsAlone(long index, long base, boolean again) {
        inbox.post(() -> rebuild.standsAlone(index, base, again));
    }
}
