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
 * Sends operations on that need the log or the leader, in the order of their connection, and takes back those that no leader has
 * accepted. Machine stage only.
 */
final class Dispatcher implements ForwardedWrites.Outcome {
    /** Another node leads, whose address follows. */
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
     * Creates the object.
     *
     * @param state the machine
     * @param replicator takes the operations
     * @param stage runs tasks of other threads
     * @param environment for the clock
     * @param timers the machine stage
     * @param options how long operations wait for a leader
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

    /** Sends operations on, after those that already wait to be sent. */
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
     * Sends waiting operations on. A command that is executed on another node comes back through the log without its
     * connection, so earlier reads on the connection could see its effect. So it is only sent once these reads are
     * answered, or forwarded too. Nothing is sent while an earlier command may wait for others, or is being prepared.
     */
    void send(ReplyQueue replies) {
        List<Operation> leaving = new ArrayList<>();
        int before = replies.departing.size();
        long now = environment.nanoTime();
        while (!replies.departing.isEmpty() && !replies.isHeldBack()) {
            Operation next = replies.departing.getFirst();
            if (next.holdsBack && next.state == State.WAITING && !next.isSent && replies.isClosed()) {
                fail(next, STOPPING); // Nobody would take what it waits for.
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
                    forwarded.mark(next); // It may be committed after it has timed out, and take something.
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
     * Whether a read is served on this node, after asking the leader how far the log was. One that was given back always
     * is: later writes of its connection may be in the log already, and only this node knows that they come later. So is one
     * for which the machine has asked who sent it.
     */
    private boolean isServedHere(Operation read) {
        return followerReads || read.consistency == Consistency.HIGH || read.wasReturned || read.isPersonal;
    }

    private boolean waitsForLeader(Operation next) {
        return next.replies.waitsForLeaders() && environment.nanoTime() - next.takenAt < replicator.leaderPatience();
    }

    /** No leader has accepted these operations. They are sent on again, in the order of their connection, once there is one. */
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
            operation.forward &= operation.isDecided(); // Earlier ones must still see that it was executed elsewhere.
            operation.outgoing = null;
            forwarded.ended(operation);
            operation.origin = null;
            if (operation.isReleased) {
                waiting.startsAgain(operation);
                operation.isTaken = false; // It may have waited for hours, but not for a leader.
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
            // What holds back later ones must not hold back these, which may come before it. So it takes its place
            // again.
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
            replies.departed(operations.size()); // These were answered meanwhile.
            pending.touch(replies);
        });
    }

    /**
     * A write has waited for others under an earlier leader, and has done nothing. It is sent to the next one, as clients of a single
     * Redis expect no error here: workers of job queues end at one.
     *
     * @param isBack false if the loop still has it, and will give it back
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

    /** The engine has not executed an operation. If another node leads, its client is told so as it understands it. */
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

    /** The hash slot of a command's first key, as in Redis Cluster; 0 if it has none. */
    private int slot(@Nullable Command sent) {
        if (sent == null) {
            return 0;
        }
        Command command = SessionTag.isOn(sent) ? SessionTag.carried(sent) : sent;
        CommandTable table = state.machine().commands();
        if (table.specs().isEmpty()) {
            return command.count() == 0 ? 0 : HashSlot.of(command.bytes(0)); // as most commands have their key there
        }
        CommandSpec spec = table.spec(command);
        int[] places = spec == null || spec.keySpecs().isEmpty()
                ? new int[0]
                : spec.keySpecs().get(0).places(command);
        return places.length == 0 ? 0 : HashSlot.of(command.bytes(places[0]));
    }

    /** What a client has sent after a command that waits is not executed if it leaves. */
    void dropHeldBack(ReplyQueue replies) {
        replies.departing.stream().filter(each -> !each.isSent).toList().forEach(each -> fail(each, STOPPING));
    }

    // ---- what became of forwarded writes

    /** The leader of an earlier term has not answered these; the log will tell what became of them. */
    void unanswered(List<Operation> operations, long term) {
        forwarded.unanswered(operations, term);
        timers.schedule(requestTimeout, () -> stage.accept(() -> {})); // The end of each turn looks at them.
    }

    /** Returns the write of a client of this node that a command in the log is, if another node was to execute it. */
    @Nullable
    Operation find(CommandReader call) {
        return forwarded.find(call.origin());
    }

    /** An operation is answered. */
    void ended(Operation operation) {
        forwarded.ended(operation);
    }

    /** The machine was replaced, so it may not have seen all writes in the log. */
    void missed() {
        forwarded.missed();
    }

    /** The members have changed. */
    void configured() {
        if (!state.allWait()) {
            forwarded.missed();
        }
    }

    /** Decides what became of writes that their leader has not answered, as far as the log tells. */
    void settle() {
        if (forwarded.isWaiting()) {
            forwarded.settle(this);
        }
    }

    /** Sets an error as an operation's answer, unless it already has one. */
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

    /** The node is stopping. */
    void stop() {
        forwarded.stop(this);
    }
}
