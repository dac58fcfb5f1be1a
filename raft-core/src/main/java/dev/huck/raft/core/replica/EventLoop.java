package dev.huck.raft.core.replica;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.boot.StartingLog;
import dev.huck.raft.core.cluster.Change;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.MachineFactory;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Mailbox;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.members.JoinCheck;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.peers.Arrivals;
import dev.huck.raft.core.peers.ContactPoints;
import dev.huck.raft.core.storage.NodeFile;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.watch.View;
import dev.huck.raft.core.wire.Envelope;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The event loop that owns the consensus core. It passes the core batches of input from clients, peers and other
 * threads, and executes the core's effects. The loop never blocks; slow work runs on other threads.
 */
public final class EventLoop {
    private static final int ITEMS_A_TURN = 4096;
    private static final int GREETINGS = 5;
    private static final long GREETING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Host host;
    private final Environment environment;
    private final Options options;
    private final Stage stage;
    private final Mailbox<Object> mailbox;
    private final Group group;
    private final Raft raft;
    private final Effects effects;

    private volatile View view;
    private volatile boolean stopped;
    private boolean broken;
    private long tickAt = Long.MAX_VALUE;
    private Stage.@Nullable Timer ticker;

    /**
     * Creates the event loop of a Raft group and all components that run on it.
     *
     * @param host the resources shared by the whole process
     * @param failed receives the error that stops the node; may be called on any thread
     */
    @SuppressWarnings("this-escape") // no component uses this object before start()
    public EventLoop(
            Host host,
            NodeFile file,
            StartingLog log,
            SnapshotFiles snapshots,
            MachineFactory machines,
            Consumer<Throwable> failed)
            throws IOException {
        this.host = host;
        this.environment = host.environment();
        this.options = host.options();
        this.stage = environment.stage("loop");
        this.mailbox = new Mailbox<>(stage, ITEMS_A_TURN, this::turn);
        this.group = new Group(this, stage, mailbox, host, file, log, snapshots, machines, failed);
        this.raft = group.raft;
        this.effects = new Effects(group);
        this.view = View.of(raft);
    }

    public void start() {
        stage.execute(() -> {
            group.settings.agreed(raft.configuration());
            group.observer.started(raft.loss(), group.found);
            carryOut();
            greet(GREETINGS);
            group.forming.start();
            group.machine.start(raft.last().index());
        });
    }

    /** Asks to join a cluster, or keeps this member's configuration entry up to date. */
    void takePlace() {
        group.place.start(options);
        checkJoin();
    }

    /** Reports a process-wide event to this node's listener. Thread-safe. */
    public void tell(NodeEvent event) {
        group.observer.tell(event);
    }

    /** A member that was started with {@code --join} checks that it has not created a separate cluster by mistake. */
    private void checkJoin() {
        Configuration configuration = raft.configuration();
        if (options.join().isPresent() && configuration.member(group.record.storeId()) != null) {
            ContactPoints contacts = group.peers.contacts(options.join().get(), stage);
            group.joinCheck = new JoinCheck(
                    group.peers,
                    group.record.storeId(),
                    contacts,
                    stage,
                    environment.random().nextLong(),
                    group.failed);
            group.joinCheck.start(configuration, options.joinTimeout().toNanos());
        }
    }

    public ClusterControl cluster() {
        return group.cluster;
    }

    View view() {
        return view;
    }

    boolean isStopped() {
        return stopped;
    }

    public Raft raft() {
        return raft;
    }

    /** Returns the bytes of forwarded commands in flight to the leader, excluding the newest command. */
    public long forwardedBeforeLast() {
        return group.requests.forwardedBeforeLast();
    }

    /** Returns the number of outgoing messages that wait until their term is on disk. */
    public int messagesHeldBack() {
        return group.heldBack.size();
    }

    /** Returns the bytes of incoming messages that wait until their sender's incarnation is on disk. */
    public long earlyBytes() {
        return group.incarnations.earlyBytes();
    }

    /** Returns the limiter of peer messages that have been received but not yet handled. */
    public Arrivals arrivals() {
        return group.arrivals;
    }

    // ---- input from the transport; any thread

    public boolean received(byte[] frame, Consumer<String> sender) {
        return group.peers.received(frame, sender, (envelope, message) -> {
            group.incarnations.echoed(envelope);
            boolean forCore = message instanceof Message consensus
                    && group.peers.clusterId() == envelope.clusterId()
                    && group.incarnations.isKnown(envelope, consensus);
            Object item = forCore ? new Event.Received((Message) message) : envelope;
            Arrivals.Arrived arrived = group.arrivals.admit(message, frame.length, item);
            if (arrived == null) {
                host.metrics().add("peer_messages_dropped", 1);
            } else {
                mailbox.post(arrived);
            }
        });
    }

    /** Called when the transport could not connect to a peer. Thread-safe. */
    public void unreachable(String address) {
        mailbox.post((Runnable) () -> group.forwardServer.unreachable(address));
    }

    // ---- the loop

    void step(Event event) {
        raft.step(environment.nanoTime(), event);
    }

    /** Proposes a membership change on behalf of this node. */
    void propose(Change change) {
        guarded(() -> {
            group.admissions.change(change, ended -> {});
            carryOut();
        });
    }

    private void turn(List<Object> items) {
        guarded(() -> take(items));
    }

    public boolean isBroken() {
        return broken;
    }

    /**
     * Runs work on the consensus core. After an exception the core may be inconsistent, so the node stops and no
     * further work is run.
     */
    private void guarded(Runnable work) {
        if (stopped || broken) {
            return;
        }
        try {
            work.run();
        } catch (Throwable e) {
            broken = true;
            group.failed.accept(LostData.explain(e));
        }
    }

    @SuppressWarnings("unchecked")
    private static List<Request> requests(Object item) {
        return (List<Request>) item;
    }

    private void take(List<Object> items) {
        for (Object waiting : items) {
            Object item = waiting instanceof Arrivals.Arrived arrived ? group.arrivals.take(arrived) : waiting;
            if (item instanceof Event event) {
                step(event);
                if (event instanceof Event.Persisted done) {
                    group.heldBack.persisted(done.sequence());
                } else if (event instanceof Event.Recovered) {
                    group.recoveryReport.ended();
                }
                group.observer.took(event, raft.leader());
            } else if (item instanceof Envelope envelope) {
                envelope.message().handle(new Reception(group, envelope));
            } else if (item instanceof Runnable task) {
                task.run();
            } else {
                List<Request> requests = requests(item);
                host.metrics().add("commands_received", requests.size());
                group.patience.taken(requests);
                group.requests.add(requests);
            }
        }
        carryOut();
    }

    private void carryOut() {
        group.requests.admit();
        List<Effect> wanted = raft.effects();
        if (group.invariants != null) {
            group.invariants.after(wanted);
        }
        // Publish the status before any message is sent: if this iteration gave up the lease, readers must learn that
        // before the next leader does.
        view = View.of(raft);
        for (Effect effect : wanted) {
            group.observer.carriesOut(effect, view, group.machine.appliedIndex());
            effect.handle(effects);
        }
        group.heldBack.release(group.peers::send);
        group.observer.turned(raft);
        scheduleTick();
        group.requests.endTurn(group.patience);
    }

    /** Announces this node's new incarnation to all members, so that they recognise older copies of this directory. */
    private void greet(int times) {
        for (Member member : raft.configuration().members()) {
            if (member.storeId() != group.record.storeId()) {
                group.peers.send(new Message.Query(group.record.storeId(), member.storeId(), raft.term(), 0));
            }
        }
        if (times > 1) {
            stage.schedule(GREETING_NANOS, () -> guarded(() -> greet(times - 1)));
        }
    }

    private void scheduleTick() {
        long deadline = raft.deadline();
        if (deadline >= tickAt || stopped) {
            return; // The current timer fires earlier, and is then set for the later deadline.
        }
        if (ticker != null) {
            ticker.cancel();
        }
        tickAt = deadline;
        ticker = stage.schedule(Math.max(0, deadline - environment.nanoTime()), () -> {
            tickAt = Long.MAX_VALUE;
            ticker = null;
            guarded(() -> {
                if (raft.role() == Role.LEADER && group.writer.stalledNanos() > raft.diskPatienceNanos()) {
                    step(new Event.DiskStalled());
                }
                group.machine.watch(environment.nanoTime());
                raft.wake(environment.nanoTime());
                carryOut();
                mailbox.wake(); // Requests that did not wake the event loop are handled at this tick at the latest.
            });
        });
    }

    // ---- shutdown

    /** Transfers leadership, waits briefly for requests in progress, then runs a task on the event-loop thread. */
    public void wind(Runnable then) {
        group.shutdown.wind(then);
    }

    /**
     * Stops the event loop immediately, without waiting forever for a hung disk. Called only on the event-loop thread.
     *
     * @param then runs once when everything except the transport is closed; takes the error if something could not be
     *     closed
     */
    public void stop(Consumer<@Nullable HuckException> then) {
        if (stopped) {
            return;
        }
        stopped = true;
        if (ticker != null) {
            ticker.cancel();
        }
        for (Object item = mailbox.poll(); item != null; item = mailbox.poll()) {
            if (item instanceof List<?>) {
                group.requests.add(requests(item)); // Requests still in the mailbox get the same error as the requests that are already queued.
            }
        }
        group.requests.stop();
        group.forwardServer.stop();
        HuckException.Stopped gone = new HuckException.Stopped("ERR the node has stopped");
        group.transfers.stop(gone);
        group.admissions.stop(gone);
        group.place.stop();
        group.forming.stop();
        Consumer<@Nullable HuckException> end = hung -> {
            group.calls.end();
            group.machine.end();
            then.accept(hung);
        };
        group.shutdown.close(end);
    }

    /**
     * Notifies the listener that the node has stopped, and why. Called on any thread, after everything including the
     * transport is closed.
     */
    public void ended(@Nullable HuckException cause) {
        group.observer.ended(cause);
    }

    /** Runs a task on the event-loop thread. Thread-safe. */
    public void execute(Runnable task) {
        stage.execute(task);
    }
}
