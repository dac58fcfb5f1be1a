package dev.huck.runtime.blocking;

import dev.huck.runtime.blocking.state.BlockedCommand;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.ReplicatedTimeTickScheduler;
import dev.huck.runtime.queue.BlockingState;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.request.Proposer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the blocked commands of this node's clients, whether proposed locally or forwarded. Ends these commands when
 * the state machine will not answer them, for example after a leader change. State machine thread only.
 */
public final class BlockedClients {
    private static final String OUTCOME_MISSED =
            "UNKNOWN this node has missed how the command ended: check its effect before retrying";

    /** The prefix by which a follower recognizes {@link #RELEASED} in a former leader's reply. */
    public static final String RELEASED_PREFIX = "CLUSTERDOWN leadership has changed while the command waited;";

    public static final String RELEASED = RELEASED_PREFIX + " nothing was done, try again";

    /**
     * The error for a command that kept data between its attempts. That data would be recomputed from a later state, so
     * the command is not resent without the client's knowledge.
     */
    private static final String KEPT_DATA_LOST =
            "CLUSTERDOWN the command has lost its place, as leadership changed while it waited; nothing was done, try again";

    private static final String OLD_MEMBER_JOINED =
            "CLUSTERDOWN a member of an older version has come while the command waited; nothing was done, update that"
                    + " node and try again";

    private static final String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

    /**
     * How long a command stays blocked on a node that receives no entries. It is longer than the election of a new
     * leader, whose first entry cancels all blocked commands.
     */
    private static final long ISOLATION_TIMEOUT_NANOS = 5_000_000_000L;

    private static final long ISOLATION_CHECK_NANOS = 1_000_000_000L;
    /** The delay before a sweep, by which most commands of just-disconnected clients are already cancelled. */
    private static final long SWEEP_DELAY_NANOS = 100_000_000L;

    private final ReplicatedState state;
    private final Proposer proposer;
    private final BatchExecutor inbox;
    private final NodeEnvironment environment;
    private final ReplicatedTimeTickScheduler tickScheduler;
    private final Listener listener;
    private final Map<CommandPosition, QueuedClientCommand> local = new HashMap<>();
    private final Map<CommandPosition, QueuedClientCommand> atLeader = new HashMap<>();
    /** The blocked commands without a client that a sweep has found and is cancelling. */
    private final Set<CommandPosition> cancelling = new HashSet<>();

    private final OrphanedBlockingCommands orphans = new OrphanedBlockingCommands();

    private boolean isCheckScheduled;
    private boolean isSweeping;
    /** The time of the last check at which this node was receiving entries. */
    private long lastReceivingAt;

    /** Receives the blocked writes that the state machine will not answer. */
    public interface Listener {
        void fail(QueuedClientCommand write, String error);

        /** Receives a write that a leader change has cancelled without effect. */
        void onReleased(QueuedClientCommand write);
    }

    public BlockedClients(
            ReplicatedState state,
            Proposer proposer,
            BatchExecutor inbox,
            NodeEnvironment environment,
            ReplicatedTimeTickScheduler tickScheduler,
            Listener listener) {
        this.state = state;
        this.proposer = proposer;
        this.inbox = inbox;
        this.environment = environment;
        this.tickScheduler = tickScheduler;
        this.listener = listener;
    }

    /** Records that a write has run and blocked. */
    public void onBlocked(QueuedClientCommand write, CommandPosition id) {
        if (write.isProxied()) {
            onBlockedAtLeader(write, id);
            return;
        }
        write.blocking().blockHere(id);
        local.put(id, write);
        write.replies().setBlockedCommand(id);
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            lastReceivingAt = environment.nanoTime();
            checkIsolation();
        }
    }

    /** Returns the operation of a blocked command; null if the command's client is not connected to this node. */
    public @Nullable QueuedClientCommand get(CommandPosition id) {
        QueuedClientCommand write = local.get(id);
        return write == null ? atLeader.get(id) : write;
    }

    /** Records that a blocked write was retried and has completed. */
    public void onCompleted(CommandPosition id, QueuedClientCommand write) {
        local.remove(id);
        write.replies().setBlockedCommand(null);
        onCompletedAtLeader(write);
    }

    /**
     * Records that a forwarded write has blocked, according to the log or the leader. The id is null if the leader did
     * not send it.
     */
    public void onBlockedAtLeader(QueuedClientCommand write, @Nullable CommandPosition id) {
        write.blocking().blockAtLeader(id);
        write.replies().setBlockedAtLeader(write);
        if (id != null) {
            atLeader.put(id, write);
        }
    }

    /** Stops tracking an answered operation if it was blocked at the leader. */
    public void onCompletedAtLeader(QueuedClientCommand operation) {
        if (operation.isBlockedAtLeader()) {
            operation.replies().setBlockedAtLeader(null);
            atLeader.remove(operation.blockedAs());
        }
    }

    /** Stops tracking an operation that has failed, although its command may stay blocked in the replicated state. */
    public void onFailed(QueuedClientCommand operation) {
        onCompletedAtLeader(operation);
        if (operation.blockedAs() != null && local.remove(operation.blockedAs(), operation)) {
            operation.replies().setBlockedCommand(null);
            scheduleSweep();
        }
    }

    /**
     * Records that the reply of a blocking command will not reach its client. This node may still have to apply the
     * command.
     */
    public void markOrphaned(QueuedClientCommand operation) {
        if (!operation.holdsBackLater() || !operation.blocking().markOrphaned()) {
            return;
        }
        CommandOrigin origin = operation.origin();
        CommandPosition position = operation.blockedAs();
        if (position != null) {
            orphans.add(position);
        } else if (origin != null) {
            orphans.add(origin);
        }
    }

    public OrphanedBlockingCommands orphans() {
        return orphans;
    }

    /**
     * Handles an orphaned command that has blocked, by cancelling it. If the command was forwarded, the leader learns
     * of the disconnect over the forwarding link instead.
     */
    public void onOrphanBlocked(CommandPosition id) {
        orphans.add(id);
        if (!proposer.forwards()) {
            tickScheduler.propose(InternalLogCommands.cancel(id));
        }
    }

    /**
     * Handles the disconnect of an operation's client. Returns whether the operation was a locally proposed blocked
     * command, which is then cancelled on all nodes.
     */
    public boolean onClientLeft(QueuedClientCommand operation) {
        CommandPosition id = operation.blockedAs();
        if (id == null || local.remove(id) == null) {
            return false;
        }
        markOrphaned(operation);
        // The command blocked only after its client had left, so the connection's thread has not cancelled it.
        if (!operation.replies().client.hasCancelled(id)) {
            tickScheduler.propose(InternalLogCommands.cancel(id));
        }
        // If the command was already cancelled, equal table sizes may have hidden another blocked command without a
        // client.
        scheduleSweep();
        return true;
    }

    /** Fails the blocked commands that may have completed in the entries that a restored snapshot skips. */
    public void onStateReplaced() {
        end(id -> id.index() <= state.index() && !state.blockedCommands().contains(id), failing(OUTCOME_MISSED));
        scheduleSweep();
    }

    /**
     * Schedules a sweep that cancels blocked commands without a client. On the leader, each blocked command belongs to
     * a connection from a client or a follower; any other blocked command would pop an element that nobody receives.
     * Such a command arises if it is committed after its client got {@code UNKNOWN}.
     */
    public void scheduleSweep() {
        if (!isSweeping
                && state.blockedCommands().size() > local.size()
                && proposer.ownsAllBlockedCommands(state.term())) {
            isSweeping = true;
            inbox.schedule(SWEEP_DELAY_NANOS, this::sweep);
        }
    }

    private void sweep() {
        isSweeping = false;
        if (state.outOfServiceError() == null && proposer.ownsAllBlockedCommands(state.term())) {
            cancelling.removeIf(id -> !state.blockedCommands().contains(id));
            for (BlockedCommand command : state.blockedCommands().capture()) {
                if (!local.containsKey(command.id()) && cancelling.add(command.id())) {
                    tickScheduler.propose(InternalLogCommands.cancel(command.id()));
                }
            }
        }
    }

    /**
     * Cancels all blocked commands, without effect, at the first entry of a new term. A rebuild applies this entry
     * again, which must not cancel commands that blocked later.
     */
    public void releaseAll(long index, long term) {
        proposer.onBlockedCommandsReleased(
                term,
                state.blockedCommands().capture().stream()
                        .filter(command -> !command.keptBytes().hasRemaining())
                        .map(command -> BlockingState.rankOf(command.id()))
                        .toList());
        if (state.blockedCommands().isEmpty()) {
            return;
        }
        Set<CommandPosition> withKeptData = Stream.concat(local.keySet().stream(), atLeader.keySet().stream())
                .filter(this::hasKeptData)
                .collect(Collectors.toSet());
        release(index, write -> {
            if (withKeptData.contains(write.blockedAs())) {
                listener.fail(write, KEPT_DATA_LOST);
            } else {
                listener.onReleased(write);
            }
        });
    }

    private boolean hasKeptData(CommandPosition id) {
        BlockedCommand command = state.blockedCommands().get(id);
        return command != null && command.keptBytes().hasRemaining();
    }

    /** Cancels all blocked commands, because a member that does not support blocking commands has joined. */
    public void releaseForOldMember(long index) {
        release(index, failing(OLD_MEMBER_JOINED));
    }

    /**
     * Ends the commands in the table, which the caller clears next. A command forwarded to a possibly lost leader has had no effect either, if
     * it is still blocked at this log index.
     */
    private void release(long index, Consumer<QueuedClientCommand> action) {
        List<QueuedClientCommand> elsewhere = atLeader.entrySet().stream()
                .filter(each -> state.blockedCommands().contains(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        elsewhere.forEach(action);
        end(id -> id.index() < index, action);
    }

    /** Fails a blocked command, which has had no effect, because another client has sent {@code CLIENT UNBLOCK}. */
    public void unblock(CommandPosition waits) {
        end(waits::equals, failing(UNBLOCKED));
    }

    private Consumer<QueuedClientCommand> failing(String error) {
        return write -> listener.fail(write, error);
    }

    /**
     * Ends the selected commands in the order in which they blocked, so that they keep this order if they are sent
     * again.
     */
    private void end(Predicate<CommandPosition> which, Consumer<QueuedClientCommand> action) {
        for (CommandPosition id : local.keySet().stream().filter(which).sorted().toList()) {
            QueuedClientCommand write = local.remove(id);
            if (write != null) {
                write.replies().setBlockedCommand(null);
                action.accept(write);
            }
        }
    }

    /**
     * Periodically fails the blocked commands if this node has stopped receiving the entries that could complete them.
     * The node may have been removed from the cluster, or have lost leadership without learning the next leader.
     */
    private void checkIsolation() {
        boolean serves = proposer.receivesEntries() && state.outOfServiceError() == null;
        long now = environment.nanoTime();
        lastReceivingAt = serves ? now : lastReceivingAt;
        if (!serves && now - lastReceivingAt > ISOLATION_TIMEOUT_NANOS) {
            end(id -> true, failing(OUTCOME_MISSED));
        }
        if (!local.isEmpty()) {
            inbox.schedule(ISOLATION_CHECK_NANOS, this::checkIsolation);
        } else {
            isCheckScheduled = false;
        }
    }
}
