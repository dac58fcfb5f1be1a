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
 * Determines from the log the outcome of writes that this node has forwarded, for the case that the leader is lost
 * before it replies.
 *
 * <p>The leader tags each forwarded write with its {@link Origin}, and appends the write in one term only. When this
 * node applies the write, it answers the client itself. Once an entry of a later term is applied, a write that has not
 * appeared before that entry can never be committed, so it is safe to send that write to the next leader. State machine
 * thread only.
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
    /**
     * The number of times that this node may have missed an entry or the origins in an entry. The log can't reveal the
     * outcome of a write sent before such a gap.
     */
    private long gaps;

    /** The unanswered commands of one connection, in order, that were forwarded to the leader of one term. */
    private record Unanswered(ReplyQueue replies, List<Operation> operations, long term, long until) {}

    /** Receives the forwarded commands whose outcome is decided, to fail or requeue them. */
    interface Outcome {
        void fail(Operation operation, String error);

        void takeBack(List<Operation> operations);
    }

    /**
     * Creates a tracker with no forwarded writes.
     *
     * @param store this node's store id
     * @param patience how long a client waits for the outcome of its command, in nanoseconds
     */
    ForwardedWrites(MachineState state, Environment environment, long store, long patience) {
        this.state = state;
        this.environment = environment;
        this.store = store;
        this.patience = patience;
        // Start at a random number, so that entries from an earlier process of this node are not mistaken for current
        // writes.
        this.number = environment.random().nextLong() >>> 2;
    }

    /** Starts tracking a command that is about to be forwarded. */
    void sending(Operation operation) {
        if (mark(operation)) {
            operation.sentIn = gaps;
            sent.put(number, operation);
        }
    }

    /** Tags a write with an origin if all members can decode origins, and returns whether the write was tagged. */
    boolean mark(Operation operation) {
        // A node that has just joined does not know the members yet, but needs the origin to acknowledge the delivery
        // of a blocking command's reply. If a member turns out to be older, that counts as a gap.
        boolean isNeeded = !state.configuration().members().isEmpty() || (operation.forward && operation.holdsBack);
        boolean isMarked = operation.kind == Kind.WRITE && isNeeded && state.allWait();
        if (isMarked) {
            operation.origin = new Origin(store, ++number);
        }
        return isMarked;
    }

    /**
     * Whether this node answers a forwarded write when it applies the write, even if the leader's reply arrives
     * earlier. This makes {@code PUBLISH} count this node's subscribers, and makes a change of a user or setting
     * visible on the client's own node before the reply.
     */
    static boolean isAnsweredHere(Operation write) {
        Command command = write.command;
        return write.origin != null
                && command != null
                && (EngineCommands.isPublish(command)
                        || EngineCommands.isUsers(command)
                        || command.name().equals(EngineCommands.CONFIG_SET));
    }

    /** Stops tracking a command that was answered or returned. */
    void ended(Operation operation) {
        Origin origin = operation.origin;
        if (origin != null && origin.store() == store) {
            sent.remove(origin.number());
        }
    }

    /**
     * Returns the tracked write with the given origin; null if the origin belongs to another node or the write is
     * already answered.
     */
    @Nullable
    Operation find(@Nullable Origin origin) {
        return origin == null || origin.store() != store ? null : sent.get(origin.number());
    }

    /** Records a gap: the state machine was replaced, or leaders may log commands without their origins. */
    void missed() {
        gaps++;
    }

    /** Records that the leader of the given term has not answered these operations and never will. */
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

    /** Fails or requeues the unanswered operations whose outcome the log has revealed or whose timeout has expired. */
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

    /** Whether this node has applied every entry of the given term that will ever be committed. */
    private boolean isTold(long term) {
        return state.suspect() == null && state.term() > term;
    }

    /** Returns the error for a command that can't be sent again; null if it is safe to send the command again. */
    private @Nullable String error(Operation operation, boolean isTold) {
        if (operation.isReleased) {
            return null;
        }
        // Any blocked command that completed in the log has been answered already.
        if (operation.kind == Kind.WRITE && (!isTold || operation.sentIn != gaps || operation.waitsAtLeader)) {
            return UNKNOWN;
        }
        return isTold && operation.mayReturn() && !isOvertaken(operation) ? null : NOT_DONE;
    }

    /**
     * Whether a later command of the same connection has completed. In that case the leader had rejected this command,
     * and the rejection was lost.
     */
    private static boolean isOvertaken(Operation operation) {
        for (Operation later = operation.next; later != null; later = later.next) {
            if (later.forward && later.isDecided()) {
                return true;
            }
        }
        return false;
    }

    /** Fails all unanswered operations, because the node is stopping. */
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
