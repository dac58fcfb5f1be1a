package dev.huck.runtime.forwarding;

import dev.huck.raft.api.Command;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.RestoreHold;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.ReplyQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines from the log the outcome of writes that this node has forwarded.
 *
 * <p>The leader tags each forwarded write with its {@link CommandOrigin}, and appends the write in one term only. When this
 * node applies the write, it answers the client itself. Once an entry of a later term is applied, a write that has not
 * appeared before that entry can never be committed, so it is safe to send that write to the next leader. State machine
 * thread only, unless stated otherwise.
 */
public final class ForwardedWriteTracker {
    private static final String UNKNOWN =
            "UNKNOWN the leader was lost before it replied, and the log does not tell this node whether the command was"
                    + " applied: check that before retrying";
    private static final String NOT_EXECUTED = "CLUSTERDOWN leadership has just changed; nothing was done, try again";

    private final ReplicatedState state;
    private final NodeEnvironment environment;
    private final long store;
    private final long timeoutNanos;

    private final AtomicLong lastNumber;

    /** The batches whose writes the connections' threads have forwarded, and which are not tracked yet. */
    private final Queue<List<QueuedClientCommand>> untracked = new ConcurrentLinkedQueue<>();

    private final Map<Long, QueuedClientCommand> sent = new HashMap<>();
    private final List<UnansweredBatch> unanswered = new ArrayList<>();
    /**
     * The number of times that this node may have missed an entry or the origins in an entry. The log can't reveal the
     * outcome of a write sent before such a gap.
     */
    private long gaps;

    /** The unanswered commands of one connection, in order, that were forwarded to the leader of one term. */
    private record UnansweredBatch(
            ReplyQueue replies, List<QueuedClientCommand> operations, long term, long deadline) {}

    /** Receives the forwarded commands whose outcome is decided, to fail or requeue them. */
    public interface OutcomeHandler {
        void fail(QueuedClientCommand operation, String error);

        void requeue(List<QueuedClientCommand> operations);
    }

    /**
     * @param store this node's store id
     * @param timeoutNanos how long a client waits for the outcome of its command, in nanoseconds
     */
    public ForwardedWriteTracker(ReplicatedState state, NodeEnvironment environment, long store, long timeoutNanos) {
        this.state = state;
        this.environment = environment;
        this.store = store;
        this.timeoutNanos = timeoutNanos;
        // Start at a random number, so that entries from an earlier process of this node are not mistaken for current
        // writes.
        this.lastNumber = new AtomicLong(environment.random().nextLong() >>> 2);
    }

    /** Starts tracking a command that is about to be forwarded. */
    public void track(QueuedClientCommand operation) {
        operation.markTracked(gaps);
        if (assignOrigin(operation)) {
            resumeTracking(operation);
        }
    }

    /** Tracks a forwarded write again, because its entry has failed and may be replayed. */
    public void resumeTracking(QueuedClientCommand write) {
        if (write.origin() != null && write.isForwarded()) {
            sent.put(write.origin().number(), write);
        }
    }

    /**
     * Forwards the writes of a batch for appending, without waking the state machine thread. Called by the connection's thread, before
     * any other thread knows the batch.
     */
    public void beginAppending(List<QueuedClientCommand> operations) {
        long number = lastNumber.getAndAdd(operations.size());
        boolean hasWrites = false;
        for (int i = 0; i < operations.size(); i++) {
            QueuedClientCommand operation = operations.get(i);
            if (operation.isWrite()) {
                operation.markForwarded(true);
                operation.setOrigin(new CommandOrigin(store, ++number));
                operation.setStartedAt(operation.arrivedAt());
                hasWrites = true;
            }
        }
        if (hasWrites) {
            untracked.add(operations);
        }
    }

    /** Tracks the writes of {@link #beginAppending}. Called before each batch of tasks, so that it precedes all news of those writes. */
    public void trackAppended() {
        for (List<QueuedClientCommand> batch = untracked.poll(); batch != null; batch = untracked.poll()) {
            for (int i = 0; i < batch.size(); i++) {
                QueuedClientCommand operation = batch.get(i);
                if (operation.isWrite()) {
                    operation.markTracked(gaps);
                    resumeTracking(operation);
                }
            }
        }
    }

    /** Whether a command that is forwarded now is a write that this node will recognize in the log by its origin. */
    public boolean canRecognize(QueuedClientCommand operation) {
        return operation.isWrite() && !state.configuration().members().isEmpty();
    }

    /** Passes on the tracked writes that were forwarded ahead of reads, in the order in which they were sent. */
    public void forEachOvertakingWrite(Consumer<QueuedClientCommand> action) {
        new TreeMap<>(sent)
                .values().stream().filter(write -> write.overtakesReads()).forEach(action);
    }

    /** Tags a write with an origin, and returns whether the write was tagged. */
    public boolean assignOrigin(QueuedClientCommand operation) {
        // A node that has just joined does not know the members yet, but needs the origin to acknowledge the delivery
        // of a blocking command's reply.
        boolean isNeeded =
                !state.configuration().members().isEmpty() || (operation.isForwarded() && operation.holdsBackLater());
        boolean isMarked = operation.isWrite() && isNeeded;
        if (isMarked) {
            operation.setOrigin(new CommandOrigin(store, lastNumber.incrementAndGet()));
        }
        return isMarked;
    }

    /**
     * Whether this node answers a forwarded write when it applies the write, even if the leader's reply arrives
     * earlier. So this node's subscribers have a published message, and a changed user or setting is in effect here,
     * before the reply. While a member lacks replicated counts, {@code PUBLISH} also counts this node's subscribers.
     */
    public static boolean isAnsweredLocally(QueuedClientCommand write) {
        Command command = write.command();
        return write.origin() != null
                && command != null
                && (InternalLogCommands.isPublish(command)
                        || InternalLogCommands.isUserChange(command)
                        || RestoreHold.isRelease(command)
                        || command.name().equals(InternalLogCommands.CONFIG_SET));
    }

    /** Stops tracking a command that was answered or returned. */
    public void untrack(QueuedClientCommand operation) {
        CommandOrigin origin = operation.origin();
        if (origin != null && origin.store() == store) {
            sent.remove(origin.number());
        }
    }

    /**
     * Returns the tracked write with the given origin; null if the origin belongs to another node or the write is
     * already answered.
     */
    public @Nullable QueuedClientCommand find(@Nullable CommandOrigin origin) {
        return origin == null || origin.store() != store ? null : sent.get(origin.number());
    }

    /** Records a gap: the state machine was replaced, or leaders may log commands without their origins. */
    public void recordGap() {
        gaps++;
    }

    /** Records that the leader of the given term has not answered these operations and never will. */
    public void addUnanswered(List<QueuedClientCommand> operations, long term) {
        Map<ReplyQueue, List<QueuedClientCommand>> connections = new LinkedHashMap<>();
        for (QueuedClientCommand operation : operations) {
            connections
                    .computeIfAbsent(operation.replies(), none -> new ArrayList<>())
                    .add(operation);
        }
        connections.forEach((replies, group) -> {
            replies.dispatch.addUnresolvedGroups(1);
            QueuedClientCommand first =
                    group.stream().filter(each -> each.isWrite()).findFirst().orElseThrow();
            long since = first.isBlockedAtLeader() ? environment.nanoTime() : first.startedAt();
            unanswered.add(new UnansweredBatch(replies, group, term, since + timeoutNanos));
        });
    }

    public boolean hasUnanswered() {
        return !unanswered.isEmpty();
    }

    /** Fails or requeues the unanswered operations whose outcome the log has revealed or whose timeout has expired. */
    public void resolve(OutcomeHandler outcome) {
        long now = environment.nanoTime();
        List<UnansweredBatch> settled = new ArrayList<>();
        unanswered.removeIf(each -> {
            boolean ends = isTermComplete(each.term)
                    || now - each.deadline >= 0
                    || each.operations.stream().allMatch(QueuedClientCommand::isDecided);
            if (ends) {
                settled.add(each);
            }
            return ends;
        });
        for (UnansweredBatch each : settled) {
            boolean isTermComplete = isTermComplete(each.term);
            for (QueuedClientCommand operation : each.operations) {
                CoverageMark.FORWARDED_WRITE_FOUND_IN_LOG.reachIf(operation.isWrite() && operation.isDecided());
                String error = operation.isDecided() ? null : error(operation, isTermComplete);
                if (error != null) {
                    outcome.fail(operation, error);
                }
            }
            each.replies.dispatch.addUnresolvedGroups(-1);
            outcome.requeue(each.operations);
        }
    }

    /** Whether this node has applied every entry of the given term that will ever be committed. */
    private boolean isTermComplete(long term) {
        return state.outOfServiceError() == null && state.term() > term;
    }

    /** Returns the error for a command that can't be sent again; null if it is safe to send the command again. */
    private @Nullable String error(QueuedClientCommand operation, boolean isTermComplete) {
        if (operation.isReleased()) {
            return null;
        }
        // Any blocked command that completed in the log has been answered already.
        if (operation.isWrite()
                && (!isTermComplete || !operation.wasForwardedAfter(gaps) || operation.isBlockedAtLeader())) {
            CoverageMark.FORWARDED_WRITE_UNKNOWN.reach();
            return UNKNOWN;
        }
        CoverageMark.FORWARDED_WRITE_ABSENT_FROM_LOG.reachIf(operation.isWrite());
        return isTermComplete && operation.mayReturn() && !isOvertaken(operation) ? null : NOT_EXECUTED;
    }

    /**
     * Whether a later command of the same connection has completed. In that case the leader had rejected this command,
     * and the rejection was lost.
     */
    private static boolean isOvertaken(QueuedClientCommand operation) {
        for (QueuedClientCommand later = operation.next(); later != null; later = later.next()) {
            if (later.isForwarded() && later.isDecided()) {
                return true;
            }
        }
        return false;
    }

    /** Fails all unanswered operations, because the node is stopping. */
    public void stop(OutcomeHandler outcome) {
        for (UnansweredBatch each : unanswered) {
            for (QueuedClientCommand operation : each.operations) {
                if (!operation.isDecided()) {
                    outcome.fail(operation, operation.isWrite() ? UNKNOWN : NOT_EXECUTED);
                }
            }
        }
    }
}
