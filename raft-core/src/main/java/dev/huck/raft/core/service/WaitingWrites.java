package dev.huck.raft.core.service;

import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.machine.Orphans;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.session.WaitingCommand;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the blocked commands of this node's clients, whether proposed locally or forwarded. Ends these commands when
 * the state machine will not answer them, for example after a leader change. State machine thread only.
 */
final class WaitingWrites {
    private static final String ANSWERED_ELSEWHERE =
            "UNKNOWN this node has missed how the command ended: check its effect before retrying";

    /** The prefix by which a follower recognizes {@link #RELEASED} in a former leader's reply. */
    static final String RELEASED_BEGINS = "CLUSTERDOWN leadership has changed while the command waited;";

    static final String RELEASED = RELEASED_BEGINS + " nothing was done, try again";

    /**
     * The error for a command that kept data between its attempts. That data would be recomputed from a later state, so
     * the command is not resent without the client's knowledge.
     */
    private static final String NOTE_IS_LOST =
            "CLUSTERDOWN the command has lost its place, as leadership changed while it waited; nothing was done, try again";

    private static final String ONE_IS_OLDER =
            "CLUSTERDOWN a member of an older version has come while the command waited; nothing was done, update that"
                    + " node and try again";

    private static final String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

    /**
     * How long a command stays blocked on a node that receives no entries. It is longer than the election of a new
     * leader, whose first entry cancels all blocked commands.
     */
    private static final long UNSERVED_NANOS = 5_000_000_000L;

    private static final long LOOK_NANOS = 1_000_000_000L;
    /** The delay before a sweep, by which most commands of just-disconnected clients are already cancelled. */
    private static final long SWEEP_NANOS = 100_000_000L;

    private final MachineState state;
    private final Replicator replicator;
    private final Consumer<Runnable> stage;
    private final Environment environment;
    private final Stage timers;
    private final Timekeeper timekeeper;
    private final BiConsumer<Operation, String> fail;
    private final Consumer<Operation> released;
    private final Map<CommandId, Operation> here = new HashMap<>();
    private final Map<CommandId, Operation> atLeader = new HashMap<>();
    /** The blocked commands without a client that a sweep has found and is cancelling. */
    private final Set<CommandId> cancelling = new HashSet<>();

    private final Orphans orphans = new Orphans();

    private boolean isLooking;
    private boolean isSweeping;
    /** The time of the last check at which this node was receiving entries. */
    private long servedAt;

    /**
     * Creates a tracker with no blocked clients.
     *
     * @param state the replicated state, which holds the blocked commands of all nodes' clients
     * @param replicator knows which node is the leader
     * @param stage runs a task in a batch of the state machine thread
     * @param timers the state machine thread, for scheduling checks
     * @param timekeeper writes cancellations to the log
     * @param fail answers a write with an error
     * @param released receives a blocked write that a leader change has cancelled without effect
     */
    WaitingWrites(
            MachineState state,
            Replicator replicator,
            Consumer<Runnable> stage,
            Environment environment,
            Stage timers,
            Timekeeper timekeeper,
            BiConsumer<Operation, String> fail,
            Consumer<Operation> released) {
        this.state = state;
        this.replicator = replicator;
        this.stage = stage;
        this.environment = environment;
        this.timers = timers;
        this.timekeeper = timekeeper;
        this.fail = fail;
        this.released = released;
    }

    /** Records that a write has run and blocked. */
    void begins(Operation write, CommandId id) {
        if (write.forward) {
            beginsAtLeader(write, id);
            return;
        }
        write.hasWaited = true;
        write.waiting = id;
        here.put(id, write);
        write.replies.waiting = id;
        if (!isLooking) {
            isLooking = true;
            servedAt = environment.nanoTime();
            look();
        }
    }

    /** Returns the operation of a blocked command; null if the command's client is not connected to this node. */
    @Nullable
    Operation get(CommandId id) {
        Operation write = here.get(id);
        return write == null ? atLeader.get(id) : write;
    }

    /** Records that a blocked write was retried and has completed. */
    void ends(CommandId id, Operation write) {
        here.remove(id);
        write.replies.waiting = null;
        endsAtLeader(write);
    }

    /**
     * Records that a forwarded write has blocked, according to the log or the leader. The id is null if the leader did
     * not send it.
     */
    void beginsAtLeader(Operation write, @Nullable CommandId id) {
        write.hasWaited = true;
        write.waitsAtLeader = true;
        write.replies.waitingAtLeader = write;
        if (id != null) {
            write.waiting = id;
            atLeader.put(id, write);
        }
    }

    /** Stops tracking an answered operation if it was blocked at the leader. */
    void endsAtLeader(Operation operation) {
        if (operation.waitsAtLeader) {
            operation.replies.waitingAtLeader = null;
            atLeader.remove(operation.waiting);
        }
    }

    /** Stops tracking an operation that has failed, although its command may stay blocked in the replicated state. */
    void fails(Operation operation) {
        endsAtLeader(operation);
        if (operation.waiting != null && here.remove(operation.waiting, operation)) {
            operation.replies.waiting = null;
            sweepLater();
        }
    }

    /**
     * Records that the reply of a blocking command will not reach its client. This node may still have to apply the
     * command.
     */
    void orphan(Operation operation) {
        if (!operation.holdsBack || operation.isOrphan) {
            return;
        }
        operation.isOrphan = true;
        Origin origin = operation.origin;
        if (operation.waiting != null) {
            orphans.add(operation.waiting);
        } else if (origin != null) {
            orphans.add(origin);
        }
    }

    Orphans orphans() {
        return orphans;
    }

    /**
     * Handles an orphaned command that has blocked, by cancelling it. If the command was forwarded, the leader learns
     * of the disconnect over the forwarding link instead.
     */
    void orphanWaits(CommandId id) {
        orphans.add(id);
        if (!replicator.forwards()) {
            timekeeper.propose(EngineCommands.cancel(id));
        }
    }

    /** Resets a write that a leader change has cancelled, before the write is dispatched again. */
    void startsAgain(Operation write) {
        endsAtLeader(write);
        write.rank = write.waiting == null ? write.rank : rank(write.waiting);
        write.isReleased = false;
        write.waitsAtLeader = false;
        write.waiting = null;
    }

    /**
     * Handles the disconnect of an operation's client. Returns whether the operation was a locally proposed blocked
     * command, which is then cancelled on all nodes.
     */
    boolean leaves(Operation operation) {
        CommandId id = operation.waiting;
        if (id == null || here.remove(id) == null) {
            return false;
        }
        orphan(operation);
        if (!id.equals(operation.replies.left)) { // The command blocked only after its client had left, so the connection's thread has not cancelled it.
            timekeeper.propose(EngineCommands.cancel(id));
        }
        // If the command was already cancelled, equal table sizes may have hidden another blocked command without a
        // client.
        sweepLater();
        return true;
    }

    /** Fails the blocked commands that may have completed in the entries that a restored snapshot skips. */
    void restarted() {
        end(id -> id.index() <= state.index() && !state.waiting().contains(id), failing(ANSWERED_ELSEWHERE));
        sweepLater();
    }

    /**
     * Schedules a sweep that cancels blocked commands without a client. On the leader, each blocked command belongs to
     * a connection from a client or a follower; any other blocked command would pop an element that nobody receives.
     * Such a command arises if it is committed after its client got {@code UNKNOWN}.
     */
    void sweepLater() {
        if (!isSweeping && state.waiting().size() > here.size() && replicator.answersAllWaiting(state.term())) {
            isSweeping = true;
            timers.schedule(SWEEP_NANOS, () -> stage.accept(this::sweep));
        }
    }

    private void sweep() {
        isSweeping = false;
        if (state.suspect() == null && replicator.answersAllWaiting(state.term())) {
            cancelling.removeIf(id -> !state.waiting().contains(id));
            for (WaitingCommand command : state.waiting().capture()) {
                if (!here.containsKey(command.id()) && cancelling.add(command.id())) {
                    timekeeper.propose(EngineCommands.cancel(command.id()));
                }
            }
        }
    }

    /**
     * Cancels all blocked commands, without effect, at the first entry of a new term. A rebuild applies this entry
     * again, which must not cancel commands that blocked later.
     */
    void releaseAll(long index, long term) {
        replicator.released(
                term,
                state.waiting().capture().stream()
                        .filter(command -> !command.note().hasRemaining())
                        .map(command -> rank(command.id()))
                        .toList());
        if (state.waiting().isEmpty()) {
            return;
        }
        Set<CommandId> withNotes = Stream.concat(here.keySet().stream(), atLeader.keySet().stream())
                .filter(this::hasNote)
                .collect(Collectors.toSet());
        release(index, write -> (withNotes.contains(write.waiting) ? failing(NOTE_IS_LOST) : released).accept(write));
    }

    private static long rank(CommandId id) {
        return id.packed() == 0 ? Request.LAST_RANK : id.packed();
    }

    private boolean hasNote(CommandId id) {
        WaitingCommand command = state.waiting().get(id);
        return command != null && command.note().hasRemaining();
    }

    /** Cancels all blocked commands, because a member that does not support blocking commands has joined. */
    void releaseAsOneIsOlder(long index) {
        release(index, failing(ONE_IS_OLDER));
    }

    /**
     * Clears the table of blocked commands. A command forwarded to a possibly lost leader has had no effect either, if
     * it is still blocked at this log index.
     */
    private void release(long index, Consumer<Operation> action) {
        List<Operation> elsewhere = atLeader.entrySet().stream()
                .filter(each -> state.waiting().contains(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        state.waiting().clear();
        elsewhere.forEach(action);
        end(id -> id.index() < index, action);
    }

    /** Fails a blocked command, which has had no effect, because another client has sent {@code CLIENT UNBLOCK}. */
    void unblock(CommandId waits) {
        end(waits::equals, failing(UNBLOCKED));
    }

    private Consumer<Operation> failing(String error) {
        return write -> fail.accept(write, error);
    }

    /**
     * Ends the selected commands in the order in which they blocked, so that they keep this order if they are sent
     * again.
     */
    private void end(Predicate<CommandId> which, Consumer<Operation> action) {
        for (CommandId id : here.keySet().stream().filter(which).sorted().toList()) {
            Operation write = here.remove(id);
            if (write != null) {
                write.replies.waiting = null;
                action.accept(write);
            }
        }
    }

    /**
     * Periodically fails the blocked commands if this node has stopped receiving the entries that could complete them.
     * The node may have been removed from the cluster, or have lost leadership without learning the next leader.
     */
    private void look() {
        boolean serves = replicator.isServed() && state.suspect() == null;
        long now = environment.nanoTime();
        servedAt = serves ? now : servedAt;
        if (!serves && now - servedAt > UNSERVED_NANOS) {
            end(id -> true, failing(ANSWERED_ELSEWHERE));
        }
        if (!here.isEmpty()) {
            timers.schedule(LOOK_NANOS, () -> stage.accept(this::look));
        } else {
            isLooking = false;
        }
    }
}
