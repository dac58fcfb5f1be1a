package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.entry.CommandReader;
import dev.huck.raft.core.entry.SessionTag;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.machine.HashSlot;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.service.Operation.Kind;
import dev.huck.raft.core.service.Operation.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits operations that need the log or the leader to the replicator, in the order of their connection. It also
 * requeues operations that no leader has accepted, and fails operations. State machine thread only.
 */
final class Dispatcher implements ForwardedWrites.Outcome {
    /** The prefix of the error that redirects a client; the leader's address follows. */
    private static final String TRY = "TRY ";

    private static final String STOPPING = "CLUSTERDOWN the node is stopping; nothing was done";

    private final PendingConnections pending;
    private final WaitingWrites waiting;
    private final Metrics metrics;
    private final MachineState state;
    private final Replicator replicator;
    private final Consumer<Runnable> stage;
    private final Environment environment;
    private final Stage timers;
    private final Redirect redirect;
    private final boolean followerReads;
    private final long leaderPatience;
    private final long requestTimeout;
    private final ForwardedWrites forwarded;

    /**
     * Creates a dispatcher with no pending operations.
     *
     * @param replicator receives the operations
     * @param stage runs a task in a batch of the state machine thread
     * @param timers the state machine thread, for scheduling timeouts
     * @param options provide the redirect mode and the timeouts
     * @param store this node's store id
     */
    Dispatcher(
            PendingConnections pending,
            WaitingWrites waiting,
            Metrics metrics,
            MachineState state,
            Replicator replicator,
            Consumer<Runnable> stage,
            Environment environment,
            Stage timers,
            Options options,
            long store) {
        this.pending = pending;
        this.waiting = waiting;
        this.metrics = metrics;
        this.state = state;
        this.replicator = replicator;
        this.stage = stage;
        this.environment = environment;
        this.timers = timers;
        this.redirect = options.redirect();
        this.followerReads = options.followerReads();
        this.leaderPatience = options.leaderPatience().toNanos();
        this.requestTimeout = options.requestTimeout().toNanos();
        this.forwarded = new ForwardedWrites(state, environment, store, requestTimeout);
    }

    /** Appends operations to the connection's undispatched operations, and dispatches as many as possible. */
    void send(ReplyQueue replies, List<Operation> operations) {
        long now = environment.nanoTime();
        for (Operation operation : operations) {
            operation.takenAt = operation.kind == Kind.WRITE ? now : operation.takenAt;
            operation.isTaken = true;
        }
        replies.departing.addAll(operations);
        send(replies);
    }

    /**
     * Dispatches a connection's undispatched operations, as far as their order allows. A forwarded write comes back
     * through the log without its connection, so the connection's earlier reads could see its effect. Such a write is
     * therefore sent only after these reads are answered or forwarded too. Nothing is sent while an earlier command may
     * block or is being prepared.
     */
    void send(ReplyQueue replies) {
        List<Operation> leaving = new ArrayList<>();
        int before = replies.departing.size();
        long now = environment.nanoTime();
        while (!replies.departing.isEmpty() && !replies.isHeldBack()) {
            Operation next = replies.departing.getFirst();
            if (next.holdsBack && next.state == State.WAITING && !next.isSent && replies.isClosed()) {
                fail(next, STOPPING); // The client is gone, so nobody would receive the element that the command pops.
            }
            if (next.state == State.WAITING && next.kind != Kind.LOCAL && !next.isSent) {
                if (waitsForLeader(next)) {
                    pending.defer(replies);
                    break;
                }
                boolean read = next.kind == Kind.READ;
                boolean forward = replies.isForwardedBy(replicator) && !(read && isServedHere(next));
                if (forward && next.readsBefore > replies.readsSettled) {
                    break;
                }
                next.isOverdue = now - next.takenAt >= leaderPatience;
                next.order = replies.takenBack;
                next.isSent = true;
                next.forward = forward;
                next.outgoing = forward ? next.command : null;
                if (forward) {
                    forwarded.sending(next);
                } else if (next.holdsBack) {
                    forwarded.mark(next); // The command may be committed after it has timed out, and then pop an element.
                }
                if (forward && read) {
                    next.settled = true;
                    replies.readsSettled++;
                }
                leaving.add(next);
            }
            replies.departing.removeFirst();
            replies.holdBack(next);
        }
        if (!leaving.isEmpty()) {
            replicator.submit(leaving);
        }
        replies.departed(before - replies.departing.size());
    }

    /**
     * Whether a follower serves a read itself, using the leader's read index, instead of forwarding the read. A
     * returned read is always served locally, because later writes of its connection may already be in the log and only
     * this node knows their order. A read that depends on the caller's identity is served locally too.
     */
    private boolean isServedHere(Operation read) {
        return followerReads || read.consistency == Consistency.HIGH || read.wasReturned || read.isPersonal;
    }

    private boolean waitsForLeader(Operation next) {
        return next.replies.waitsForLeaders() && environment.nanoTime() - next.takenAt < replicator.leaderPatience();
    }

    /**
     * Requeues operations that no leader has accepted. They are dispatched again, in the order of their connection,
     * once a leader is known.
     */
    @Override
    public void takeBack(List<Operation> returned) {
        long now = environment.nanoTime();
        Map<ReplyQueue, Set<Operation>> again = new LinkedHashMap<>();
        for (Operation operation : returned) {
            ReplyQueue replies = operation.replies;
            replies.takenBack++;
            replies.release(operation);
            operation.wasReturned = true;
            operation.isSent = false;
            operation.forward &= operation.isDecided(); // Earlier operations must still see that this operation was executed by the leader.
            operation.outgoing = null;
            forwarded.ended(operation);
            operation.origin = null;
            if (operation.isReleased) {
                waiting.startsAgain(operation);
                operation.isTaken = false; // The command may have been blocked for hours, which must not count as waiting for a leader.
            }
            if (operation.kind == Kind.WRITE && !operation.isTaken) {
                operation.isTaken = true;
                operation.takenAt = now;
            }
            if (operation.settled && operation.state == State.WAITING) {
                operation.settled = false;
                replies.readsSettled--;
            }
            again.computeIfAbsent(replies, none -> Collections.newSetFromMap(new IdentityHashMap<>()))
                    .add(operation);
        }
        again.forEach((replies, operations) -> {
            // The operation that holds back later operations must not hold back the returned operations, which may
            // precede it. So it is put back into the undispatched queue.
            Operation holder = replies.takeHolder();
            if (holder != null) {
                replies.departing.addFirst(holder);
            }
            int known = operations.size() + replies.departing.size();
            operations.addAll(replies.departing);
            replies.departed(known - operations.size());
            replies.departing.clear();
            for (Operation each = replies.queue.head(); each != null && !operations.isEmpty(); each = each.next) {
                if (operations.remove(each)) {
                    replies.departing.add(each);
                }
            }
            replies.departed(operations.size()); // The remaining operations were answered meanwhile.
            pending.touch(replies);
        });
    }

    /**
     * Handles a blocked write that a leader change has cancelled without effect. If possible the write is sent to the
     * next leader, because clients of a standalone Redis expect no error here, and job-queue workers exit on an error.
     *
     * @param isBack false if the Raft event loop still holds the write and will return it
     */
    void released(Operation write, boolean isBack) {
        if (redirect != Redirect.FORWARD || !write.replies.waitsForLeaders()) {
            fail(write, WaitingWrites.RELEASED);
            return;
        }
        write.isReleased = true;
        if (isBack) {
            write.willReturn();
            takeBack(List.of(write));
        }
    }

    /**
     * Fails an operation that the engine has not executed. A redirect to the leader is translated into the form that
     * {@code --redirect} selects.
     */
    void refused(Operation operation, String error) {
        fail(operation, error.startsWith(TRY) ? moved(operation.command, error.substring(TRY.length())) : error);
    }

    private String moved(@Nullable Command command, String leader) {
        return switch (redirect) {
            case MOVED -> "MOVED " + slot(command) + " " + leader;
            case SENTINEL -> "READONLY You can't write against a read only replica.";
            case FORWARD, TRY -> TRY + leader;
        };
    }

    /** Returns the Redis Cluster hash slot of a command's first key; 0 if the command has no key. */
    private int slot(@Nullable Command sent) {
        if (sent == null) {
            return 0;
        }
        Command command = SessionTag.isOn(sent) ? SessionTag.carried(sent) : sent;
        CommandTable table = state.machine().commands();
        if (table.specs().isEmpty()) {
            return command.count() == 0 ? 0 : HashSlot.of(command.bytes(0)); // Most commands have their key as the first argument.
        }
        CommandSpec spec = table.spec(command);
        int[] places = spec == null || spec.keySpecs().isEmpty()
                ? new int[0]
                : spec.keySpecs().get(0).places(command);
        return places.length == 0 ? 0 : HashSlot.of(command.bytes(places[0]));
    }

    /**
     * Fails a connection's undispatched operations. Commands sent after a blocking command are not executed if the
     * client disconnects.
     */
    void dropHeldBack(ReplyQueue replies) {
        replies.departing.stream().filter(each -> !each.isSent).toList().forEach(each -> fail(each, STOPPING));
    }

    // ---- the outcome of forwarded writes

    /**
     * Tracks forwarded operations that the leader of an earlier term never answered, until the log shows their outcome.
     */
    void unanswered(List<Operation> operations, long term) {
        forwarded.unanswered(operations, term);
        timers.schedule(requestTimeout, () -> stage.accept(() -> {})); // The end of that batch checks the timeout.
    }

    /**
     * Returns the forwarded write of this node's client that corresponds to a command in the log; null if there is no
     * such write.
     */
    @Nullable
    Operation find(CommandReader call) {
        return forwarded.find(call.origin());
    }

    /** Stops tracking an operation that has been answered. */
    void ended(Operation operation) {
        forwarded.ended(operation);
    }

    /** Records that the state machine was replaced, so that this node may not have seen all writes in the log. */
    void missed() {
        forwarded.missed();
    }

    /** Handles a configuration change: a leader of an older version may log writes without their origins. */
    void configured() {
        if (!state.allWait()) {
            forwarded.missed();
        }
    }

    /**
     * Resolves the forwarded writes without a reply whose outcome the log has revealed or whose timeout has expired.
     */
    void settle() {
        if (forwarded.isWaiting()) {
            forwarded.settle(this);
        }
    }

    /** Sets an error as an operation's reply, unless the operation already has a reply. */
    @Override
    public void fail(Operation operation, String error) {
        if (operation.state == State.WAITING || operation.state == State.READY) {
            waiting.fails(operation);
            ended(operation);
            operation.state = State.FAILED;
            operation.error = error;
            if (operation.kind == Kind.WRITE && error.startsWith("CLUSTERDOWN")) {
                metrics.add("writes_failed", 1);
            }
            if (operation.kind == Kind.WRITE && error.startsWith("UNKNOWN")) {
                metrics.add("writes_failed", 1);
                waiting.orphan(operation);
                operation.outcomeUnknown = true;
                operation.replies.unknownWrites++;
            }
            pending.touch(operation.replies);
        }
    }

    /** Fails the forwarded operations with an open outcome, because the node is stopping. */
    void stop() {
        forwarded.stop(this);
    }
}
