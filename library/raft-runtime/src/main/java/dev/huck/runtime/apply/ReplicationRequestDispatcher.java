package dev.huck.runtime.apply;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.runtime.blocking.BlockedClients;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.PartTag;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.forwarding.ForwardedWriteTracker;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.ReplicatedTimeTickScheduler;
import dev.huck.runtime.machine.ShardingHooks;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedClientCommand.OperationState;
import dev.huck.runtime.queue.QueuedLocalCommand;
import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.queue.QueuedWrite;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.request.Proposer;
import dev.huck.runtime.request.ReplicationErrors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Submits operations that need the log or the leader to the replicator, in the order of their connection. It also
 * requeues operations that no leader has accepted, and fails operations. State machine thread only.
 */
final class ReplicationRequestDispatcher implements ForwardedWriteTracker.OutcomeHandler, BlockedClients.Listener {
    /** The prefix of the error that redirects a client; the leader's address follows. */
    private static final String TRY = "TRY ";

    private static final String STOPPING = "CLUSTERDOWN the node is stopping; nothing was done";

    private final ConnectionsAwaitingProcessing pending;
    private final BlockedClients blockedClients;
    private final NodeMetrics metrics;
    private final ReplicatedState state;
    private final Proposer proposer;
    private final BatchExecutor inbox;
    private final NodeEnvironment environment;
    private final Redirect redirect;
    private final boolean followerReads;
    private final long leaderWaitNanos;
    private final long requestTimeout;
    private final ForwardedWriteTracker forwarded;

    private enum Destination {
        THIS_NODE,
        LEADERS_LOG,
        LEADERS_PROXY,
        /** The command must wait for earlier commands of its connection. */
        NONE_YET
    }

    /** @param store this node's store id */
    ReplicationRequestDispatcher(
            ProcessResources host,
            ConnectionsAwaitingProcessing pending,
            ReplicatedTimeTickScheduler tickScheduler,
            ReplicatedState state,
            Proposer proposer,
            BatchExecutor inbox,
            long store) {
        Options options = host.options();
        this.environment = host.environment();
        this.pending = pending;
        this.blockedClients = new BlockedClients(state, proposer, inbox, environment, tickScheduler, this);
        this.metrics = host.metrics();
        this.state = state;
        this.proposer = proposer;
        this.inbox = inbox;

        this.redirect = options.redirect();
        this.followerReads = options.followerReads();
        this.leaderWaitNanos = options.leaderPatience().toNanos();
        this.requestTimeout = options.requestTimeout().toNanos();
        this.forwarded = new ForwardedWriteTracker(state, environment, store, requestTimeout);
    }

    ForwardedWriteTracker forwarded() {
        return forwarded;
    }

    BlockedClients blockedClients() {
        return blockedClients;
    }

    /** Appends operations to the connection's undispatched operations, and dispatches as many as possible. */
    void dispatch(ReplyQueue replies, List<QueuedClientCommand> operations) {
        long now = environment.nanoTime();
        for (QueuedClientCommand operation : operations) {
            operation.setStartedAt(operation.isWrite() ? now : operation.startedAt());
        }
        replies.dispatch.undispatched.addAll(operations);
        dispatch(replies);
    }

    /**
     * Dispatches a connection's undispatched operations, as far as their order allows. The connection's earlier reads
     * must not see the effect of a forwarded command. If this node will recognize a write in the log, it runs those reads
     * just before the write. Any other command is forwarded only after those reads are answered or forwarded too. Nothing
     * is sent while an earlier command may block or is being prepared.
     */
    void dispatch(ReplyQueue replies) {
        List<QueuedClientCommand> submitted = new ArrayList<>();
        int before = replies.dispatch.undispatched.size();
        long now = environment.nanoTime();
        while (!replies.dispatch.undispatched.isEmpty() && !replies.dispatch.isHeldBack()) {
            QueuedClientCommand next = replies.dispatch.undispatched.getFirst();
            if (next.holdsBackLater()
                    && next.state() == OperationState.WAITING
                    && !next.isSent()
                    && replies.client.isClosed()) {
                fail(next, STOPPING); // The client is gone, so nobody would receive the element that the command pops.
            }
            if (next.state() == OperationState.WAITING && !(next instanceof QueuedLocalCommand) && !next.isSent()) {
                if (waitsForLeader(next)) {
                    pending.defer(replies);
                    break;
                }
                Destination to = destinationOf(next);
                if (to == Destination.NONE_YET) {
                    break;
                }
                if (next.holdsBackLater() && !next.wasReturned()) {
                    next.blocking().setFirstSentAt(now);
                }
                next.markSent(now - next.startedAt() >= leaderWaitNanos);
                if (to != Destination.THIS_NODE) {
                    next.markForwarded(to == Destination.LEADERS_LOG);
                    forwarded.track(next);
                } else if (next.holdsBackLater()) {
                    // The command may be committed after it has timed out, and then pop an element.
                    forwarded.assignOrigin(next);
                }
                submitted.add(next);
            }
            replies.dispatch.undispatched.removeFirst();
            replies.dispatch.holdBack(next);
        }
        if (!submitted.isEmpty()) {
            proposer.submit(submitted);
        }
        replies.dispatch.removeUndispatched(before - replies.dispatch.undispatched.size());
    }

    /**
     * Chooses where a command goes. Appended writes and a proxy's commands take different ways at the leader, so a connection never has
     * both kinds in flight.
     */
    private Destination destinationOf(QueuedClientCommand next) {
        ReplyQueue replies = next.replies();
        if (!replies.client.isForwardedBy(proposer) || (next instanceof QueuedRead read && isServedLocally(read))) {
            return Destination.THIS_NODE;
        }
        boolean isPlainWrite = !next.holdsBackLater() && forwarded.canRecognize(next);
        if (!isPlainWrite && next.followsUnansweredRead()) {
            return Destination.NONE_YET;
        }
        if (replies.dispatch.hasProxied()) {
            return Destination.LEADERS_PROXY;
        }
        if (isPlainWrite && proposer.answersForwardedWrites() && !next.isTooLargeToAppend()) {
            return Destination.LEADERS_LOG;
        }
        if (!followsAppendedWrite(next)) {
            return Destination.LEADERS_PROXY;
        }
        return next.isWrite() ? Destination.NONE_YET : Destination.THIS_NODE;
    }

    /** Whether an earlier write of the connection was forwarded for appending, and is not answered. */
    private static boolean followsAppendedWrite(QueuedClientCommand next) {
        for (QueuedClientCommand each = next.replies().queue.head(); each != null && each != next; each = each.next()) {
            if (each.isAppended()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a follower serves a read itself, using the leader's read index, instead of forwarding the read. A
     * returned read is always served locally, because later writes of its connection may already be in the log and only
     * this node knows their order. A read that depends on the caller's identity is served locally too.
     */
    private boolean isServedLocally(QueuedRead read) {
        return followerReads || read.consistency() == Consistency.HIGH || read.wasReturned() || read.dependsOnCaller();
    }

    private boolean waitsForLeader(QueuedClientCommand next) {
        return next.replies().client.waitsForLeaders()
                && environment.nanoTime() - next.startedAt() < proposer.leaderWaitNanos();
    }

    /**
     * Requeues operations that no leader has accepted. They are dispatched again, in the order of their connection,
     * once a leader is known.
     */
    @Override
    public void requeue(List<QueuedClientCommand> returned) {
        long now = environment.nanoTime();
        Map<ReplyQueue, Set<QueuedClientCommand>> again = new LinkedHashMap<>();
        for (QueuedClientCommand operation : returned) {
            ReplyQueue replies = operation.replies();
            replies.dispatch.requeued(operation);
            forwarded.untrack(operation);
            operation.markReturned(now);
            if (operation.isReleased()) {
                CoverageMark.BLOCKED_COMMAND_RESENT.reach();
                blockedClients.onCompletedAtLeader(operation);
                operation.blocking().resubmit();
                Command command = operation.command();
                if (command != null) {
                    operation.replaceCommand(ShardingHooks.afterWaiting(
                            state.machine(), command, operation.blocking().takeWaitedNanos(now)));
                }
                // The command may have been blocked for hours, which must not count as waiting for a leader.
                operation.setStartedAt(now);
            }
            again.computeIfAbsent(replies, none -> Collections.newSetFromMap(new IdentityHashMap<>()))
                    .add(operation);
        }
        again.forEach((replies, operations) -> {
            // The operation that holds back later operations must not hold back the returned operations, which may
            // precede it. So it is put back into the undispatched queue.
            QueuedClientCommand holder = replies.dispatch.takeHolder();
            if (holder != null) {
                replies.dispatch.undispatched.addFirst(holder);
            }
            int known = operations.size() + replies.dispatch.undispatched.size();
            operations.addAll(replies.dispatch.undispatched);
            replies.dispatch.removeUndispatched(known - operations.size());
            replies.dispatch.undispatched.clear();
            for (QueuedClientCommand each = replies.queue.head();
                    each != null && !operations.isEmpty();
                    each = each.next()) {
                if (operations.remove(each)) {
                    replies.dispatch.undispatched.add(each);
                }
            }
            replies.dispatch.removeUndispatched(operations.size()); // The remaining operations were answered meanwhile.
            pending.touch(replies);
        });
    }

    @Override
    public void onReleased(QueuedClientCommand write) {
        // A forwarded write is returned when its link to the leader closes.
        onBlockedWriteReleased(write, !write.isForwarded());
    }

    /**
     * Handles a blocked write that a leader change has cancelled without effect. If possible the write is sent to the
     * next leader, because clients of a standalone Redis expect no error here, and job-queue workers exit on an error.
     *
     * @param isReturned false if the Raft event loop still holds the write and will return it
     */
    void onBlockedWriteReleased(QueuedClientCommand write, boolean isReturned) {
        if (redirect != Redirect.FORWARD || !write.replies().client.waitsForLeaders()) {
            fail(write, BlockedClients.RELEASED);
            return;
        }
        write.blocking().release();
        if (isReturned) {
            write.willReturn();
            requeue(List.of(write));
        }
    }

    /**
     * Fails an operation that the engine has not executed. A redirect to the leader is translated into the form that
     * {@code --redirect} selects.
     */
    void reject(QueuedClientCommand operation, String error) {
        long fencingTerm = operation.replies().client.fencingTerm();
        if (fencingTerm != 0 && error.equals(ReplicationErrors.LEADER_CHANGED)) {
            fail(operation, "CLUSTERDOWN this node no longer leads in term " + fencingTerm + "; nothing was done");
            return;
        }
        fail(
                operation,
                error.startsWith(TRY) ? redirectError(operation.command(), error.substring(TRY.length())) : error);
    }

    private String redirectError(@Nullable Command command, String leader) {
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
        Command command = SessionTag.isTagged(sent) ? SessionTag.carried(sent) : PartTag.unwrap(sent);
        CommandTable table = state.machine().commands();
        if (table.specs().isEmpty()) {
            // Most commands have their key as the first argument.
            return command.count() == 0 ? 0 : HashSlot.of(command.bytes(0));
        }
        CommandSpec spec = table.spec(command);
        int[] places = spec == null || spec.keySpecs().isEmpty()
                ? new int[0]
                : command.keyPlaces(spec.keySpecs().get(0));
        return places.length == 0 ? 0 : HashSlot.of(command.bytes(places[0]));
    }

    /**
     * Fails a connection's undispatched operations. Commands sent after a blocking command are not executed if the
     * client disconnects.
     */
    void failUndispatched(ReplyQueue replies) {
        replies.dispatch.undispatched.stream()
                .filter(each -> !each.isSent())
                .toList()
                .forEach(each -> fail(each, STOPPING));
    }

    // ---- the outcome of forwarded writes

    /**
     * Tracks forwarded operations that the leader of an earlier term never answered, until the log shows their outcome.
     */
    void resolveFromLog(List<QueuedClientCommand> operations, long term) {
        forwarded.addUnanswered(operations, term);
        inbox.schedule(requestTimeout, () -> {}); // The end of that batch checks the timeout.
    }

    /**
     * Returns the forwarded write of this node's client that corresponds to a command in the log; null if there is no
     * such write.
     */
    @Nullable
    QueuedClientCommand findForwarded(EntryCommandReader call) {
        return forwarded.find(call.origin());
    }

    /** Stops tracking an operation that has been answered. */
    void untrack(QueuedClientCommand operation) {
        forwarded.untrack(operation);
    }

    /** Records that the state machine was replaced, so that this node may not have seen all writes in the log. */
    void recordLogGap() {
        forwarded.forEachOvertakingWrite(this::failReadsBefore);
        forwarded.recordGap();
    }

    private void failReadsBefore(QueuedClientCommand write) {
        for (QueuedClientCommand each = write.replies().queue.head();
                each != null && each != write;
                each = each.next()) {
            if (each instanceof QueuedRead) {
                fail(each, ReadExecutor.LATER_WRITE_VISIBLE);
            }
        }
    }

    /**
     * Resolves the forwarded writes without a reply whose outcome the log has revealed or whose timeout has expired.
     */
    void resolveUnanswered() {
        if (forwarded.hasUnanswered()) {
            forwarded.resolve(this);
        }
    }

    /** Sets an error as an operation's reply, unless the operation already has a reply. */
    @Override
    public void fail(QueuedClientCommand operation, String error) {
        if (!operation.isDecided()) {
            blockedClients.onFailed(operation);
            if (!operation.overtakesReads()) {
                untrack(operation);
            }
            operation.markFailed(error);
            if (operation.isWrite() && error.startsWith("CLUSTERDOWN")) {
                metrics.add("writes_failed", 1);
            }
            if (operation instanceof QueuedWrite write && error.startsWith("UNKNOWN")) {
                metrics.add("writes_failed", 1);
                blockedClients.markOrphaned(operation);
                write.markOutcomeUnknown();
            }
            pending.touch(operation.replies());
        }
    }

    /** Fails the forwarded operations with an open outcome, because the node is stopping. */
    void stop() {
        forwarded.stop(this);
    }
}
