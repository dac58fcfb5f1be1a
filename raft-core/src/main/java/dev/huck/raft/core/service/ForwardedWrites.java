package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.service.Operation.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds in the log what became of writes that this node has forwarded, if the leader can no longer tell.
 *
 * <p>The leader marks each with its {@link Origin}, and writes it in one term only. So when this node applies it, its client gets
 * the answer from here. And once an entry of a later term is applied, whatever was not before it is in no log that can still
 * win: it was not done, never will be, and can safely be sent to the next leader. Machine stage only.
 */
final class ForwardedWrites {
    private static final String UNKNOWN =
            "UNKNOWN the leader was lost before it replied, and the log does not tell this node whether the command was"
                    + " applied: check that before retrying";
    private static final String NOT_DONE = "CLUSTERDOWN leadership has just changed; nothing was done, try again";

    private final MachineState state;
    private final Environment environment;
    private final long store;
    private final long patience;

    private long number;
    private final Map<Long, Operation> sent = new HashMap<>();
    private final List<Unanswered> unanswered = new ArrayList<>();
    /** How often this node may have missed an entry, or origins in it. Writes from before can't be judged by the log. */
    private long gaps;

    /** Commands of a connection, in order, that were sent to the leader of a term. */
    private record Unanswered(ReplyQueue replies, List<Operation> operations, long term, long until) {}

    /** What {@link Dispatcher} does with commands whose fate is known. */
    interface Outcome {
        void fail(Operation operation, String error);

        void takeBack(List<Operation> operations);
    }

    /**
     * Creates the object.
     *
     * @param store this node's store id
     * @param patience how long a client waits for the fate of its command, in nanoseconds
     */
    ForwardedWrites(MachineState state, Environment environment, long store, long patience) {
        this.state = state;
        this.environment = environment;
        this.store = store;
        this.patience = patience;
        // Entries of an earlier run may still come, and must not be taken for this one's.
        this.number = environment.random().nextLong() >>> 2;
    }

    /** A command is about to be forwarded. */
    void sending(Operation operation) {
        if (mark(operation)) {
            operation.sentIn = gaps;
            sent.put(number, operation);
        }
    }

    /** Gives a write an origin, if all members can read that. Returns whether it has one now. */
    boolean mark(Operation operation) {
        // A node that has just joined does not know the members yet, but has to confirm what it passes on.
        // If one of them turns out to be older, that counts as a gap.
        boolean isNeeded = !state.configuration().members().isEmpty() || (operation.forward && operation.holdsBack);
        boolean isMarked = operation.kind == Kind.WRITE && isNeeded && state.allWait();
        if (isMarked) {
            operation.origin = new Origin(store, ++number);
        }
        return isMarked;
    }

    /**
     * Whether this node answers a write when it applies it, even if the leader's reply is here sooner. So {@code PUBLISH} counts this
     * node's subscribers, and a client that has changed a user or a setting finds the change on its own node.
     */
    static boolean isAnsweredHere(Operation write) {
        Command command = write.command;
        return write.origin != null
                && command != null
                && (EngineCommands.isPublish(command)
                        || EngineCommands.isUsers(command)
                        || command.name().equals(EngineCommands.CONFIG_SET));
    }

    /** A command is answered, or comes back. */
    void ended(Operation operation) {
        Origin origin = operation.origin;
        if (origin != null && origin.store() == store) {
            sent.remove(origin.number());
        }
    }

    /** Returns the write of this node's client that a command in the log is; null if it is none, or is answered. */
    @Nullable
    Operation find(@Nullable Origin origin) {
        return origin == null || origin.store() != store ? null : sent.get(origin.number());
    }

    /** The machine was replaced, or leaders may write commands without their origins. */
    void missed() {
        gaps++;
    }

    /** The leader of a term has not answered these, and will not. */
    void unanswered(List<Operation> operations, long term) {
        Map<ReplyQueue, List<Operation>> connections = new LinkedHashMap<>();
        for (Operation operation : operations) {
            connections
                    .computeIfAbsent(operation.replies, none -> new ArrayList<>())
                    .add(operation);
        }
        connections.forEach((replies, those) -> {
            replies.undecided++;
            Operation first = those.stream()
                    .filter(each -> each.kind == Kind.WRITE)
                    .findFirst()
                    .orElseThrow();
            long since = first.waitsAtLeader ? environment.nanoTime() : first.takenAt;
            unanswered.add(new Unanswered(replies, those, term, since + patience));
        });
    }

    boolean isWaiting() {
        return !unanswered.isEmpty();
    }

    /** Decides what can be decided. */
    void settle(Outcome outcome) {
        long now = environment.nanoTime();
        List<Unanswered> settled = new ArrayList<>();
        unanswered.removeIf(each -> {
            boolean ends = isTold(each.term)
                    || now - each.until >= 0
                    || each.operations.stream().allMatch(Operation::isDecided);
            if (ends) {
                settled.add(each);
            }
            return ends;
        });
        for (Unanswered each : settled) {
            boolean isTold = isTold(each.term);
            for (Operation operation : each.operations) {
                String error = operation.isDecided() ? null : error(operation, isTold);
                if (error != null) {
                    outcome.fail(operation, error);
                }
            }
            each.replies.undecided--;
            outcome.takeBack(each.operations);
        }
    }

    /** Whether nothing more can come to be in the log that was written in a term. */
    private boolean isTold(long term) {
        return state.suspect() == null && state.term() > term;
    }

    /** Why a command can't be sent again; null if it can. */
    private @Nullable String error(Operation operation, boolean isTold) {
        if (operation.isReleased) {
            return null;
        }
        // Of those that wait, all that were served in the log are answered already.
        if (operation.kind == Kind.WRITE && (!isTold || operation.sentIn != gaps || operation.waitsAtLeader)) {
            return UNKNOWN;
        }
        return isTold && operation.mayReturn() && !isOvertaken(operation) ? null : NOT_DONE;
    }

    /** Whether a later command of the connection is done: the leader had refused this one, and that answer was lost. */
    private static boolean isOvertaken(Operation operation) {
        for (Operation later = operation.next; later != null; later = later.next) {
            if (later.forward && later.isDecided()) {
                return true;
            }
        }
        return false;
    }

    /** The node is stopping. */
    void stop(Outcome outcome) {
        for (Unanswered each : unanswered) {
            for (Operation operation : each.operations) {
                if (!operation.isDecided()) {
                    outcome.fail(operation, operation.kind == Kind.WRITE ? UNKNOWN : NOT_DONE);
                }
            }
        }
    }
}
