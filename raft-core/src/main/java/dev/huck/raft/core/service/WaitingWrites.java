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
 * The writes of this node's clients that wait for others, here or at the leader, and what ends them without an answer of the
 * machine. Machine stage only.
 */
final class WaitingWrites {
    private static final String ANSWERED_ELSEWHERE =
            "UNKNOWN this node has missed how the command ended: check its effect before retrying";

    /** By this a follower recognizes {@link #RELEASED} in the reply of a former leader. */
    static final String RELEASED_BEGINS = "CLUSTERDOWN leadership has changed while the command waited;";

    static final String RELEASED = RELEASED_BEGINS + " nothing was done, try again";

    /** What it has kept would be made anew from later data, so it is not sent again without its client's knowledge. */
    private static final String NOTE_IS_LOST =
            "CLUSTERDOWN the command has lost its place, as leadership changed while it waited; nothing was done, try again";

    private static final String ONE_IS_OLDER =
            "CLUSTERDOWN a member of an older version has come while the command waited; nothing was done, update that"
                    + " node and try again";

    private static final String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

    /** Longer than it takes to elect another leader, whose first entry ends commands that wait. */
    private static final long UNSERVED_NANOS = 5_000_000_000L;

    private static final long LOOK_NANOS = 1_000_000_000L;
    /** By then, most commands whose clients have just left are cancelled. */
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
    /** Those that a sweep has found. */
    private final Set<CommandId> cancelling = new HashSet<>();

    private final Orphans orphans = new Orphans();

    private boolean isLooking;
    private boolean isSweeping;
    /** When this node was last served, as far as that was looked at. */
    private long servedAt;

    /**
     * Creates the object.
     *
     * @param state the machine, with the commands of all clients that wait
     * @param replicator knows which node leads
     * @param stage runs tasks of other threads
     * @param environment for the clock
     * @param timers the machine stage
     * @param timekeeper writes to the log
     * @param fail answers a write with an error
     * @param released takes a write that has waited in vain under an earlier leader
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

    /** A write has run, and waits. */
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

    /** Returns the write that a command is; null if none of this node's clients has sent it. */
    @Nullable
    Operation get(CommandId id) {
        Operation write = here.get(id);
        return write == null ? atLeader.get(id) : write;
    }

    /** A write has run again, and is answered. */
    void ends(CommandId id, Operation write) {
        here.remove(id);
        write.replies.waiting = null;
        endsAtLeader(write);
    }

    /** A forwarded write waits, as the log shows or the leader says; the id is null if the leader does not name it. */
    void beginsAtLeader(Operation write, @Nullable CommandId id) {
        write.hasWaited = true;
        write.waitsAtLeader = true;
        write.replies.waitingAtLeader = write;
        if (id != null) {
            write.waiting = id;
            atLeader.put(id, write);
        }
    }

    /** An operation is answered, which may have waited at the leader. */
    void endsAtLeader(Operation operation) {
        if (operation.waitsAtLeader) {
            operation.replies.waitingAtLeader = null;
            atLeader.remove(operation.waiting);
        }
    }

    /** An operation is answered with an error, although its command may go on waiting. */
    void fails(Operation operation) {
        endsAtLeader(operation);
        if (operation.waiting != null && here.remove(operation.waiting, operation)) {
            operation.replies.waiting = null;
            sweepLater();
        }
    }

    /** The machine's reply to an operation will not reach its client. This node may still have to run the command. */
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

    /** An orphan has to wait. If it was forwarded, the leader hears over the link that its client has left. */
    void orphanWaits(CommandId id) {
        orphans.add(id);
        if (!replicator.forwards()) {
            timekeeper.propose(EngineCommands.cancel(id));
        }
    }

    /** A write that was released is about to be sent again. */
    void startsAgain(Operation write) {
        endsAtLeader(write);
        write.rank = write.waiting == null ? write.rank : rank(write.waiting);
        write.isReleased = false;
        write.waitsAtLeader = false;
        write.waiting = null;
    }

    /** The client of an operation has left. Returns whether that was waiting here; then it ends everywhere. */
    boolean leaves(Operation operation) {
        CommandId id = operation.waiting;
        if (id == null || here.remove(id) == null) {
            return false;
        }
        orphan(operation);
        if (!id.equals(operation.replies.left)) { // It began to wait only after its client had left.
            timekeeper.propose(EngineCommands.cancel(id));
        }
        // If its command was cancelled already, equal sizes may have hidden one that has no client.
        sweepLater();
        return true;
    }

    /** The machine instance was replaced. Commands that waited may have been answered in what it was restored from. */
    void restarted() {
        end(id -> id.index() <= state.index() && !state.waiting().contains(id), failing(ANSWERED_ELSEWHERE));
        sweepLater();
    }

    /**
     * At the leader, each command that waits belongs to a connection, of a client or of a follower. One that does
     * not would take an element for nobody, and is cancelled. That happens if it is committed after its client was told
     * {@code UNKNOWN}.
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
     * Another node leads from an entry on: commands that wait have done nothing, and end. This is seen again when the machine is
     * rebuilt, which must not end later ones.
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

    /** A member has come that does not know of commands that wait. */
    void releaseAsOneIsOlder(long index) {
        release(index, failing(ONE_IS_OLDER));
    }

    /** Those that wait at a leader which may be gone have done nothing either if they still wait at this place in the log. */
    private void release(long index, Consumer<Operation> action) {
        List<Operation> elsewhere = atLeader.entrySet().stream()
                .filter(each -> state.waiting().contains(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        state.waiting().clear();
        elsewhere.forEach(action);
        end(id -> id.index() < index, action);
    }

    /** Another client has asked that a command waits no longer, which has done nothing. */
    void unblock(CommandId waits) {
        end(waits::equals, failing(UNBLOCKED));
    }

    private Consumer<Operation> failing(String error) {
        return write -> fail.accept(write, error);
    }

    /** In the order in which they began to wait, which they keep if they are sent again. */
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
     * Looks after commands that wait while this node hears of no entry that could end them: it may have been removed from the
     * cluster, or have lost its lead without knowing the next leader.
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
