package dev.huck.runtime.apply;

import dev.huck.runtime.blocking.BlockedClients;
import dev.huck.runtime.blocking.DeliveryAckSender;
import dev.huck.runtime.blocking.ReplyClaims;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.forwarding.ForwardedWriteTracker;
import dev.huck.runtime.forwarding.HeldLeaderReplies;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.pubsub.KeyTracker;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedClientCommand.OperationState;
import dev.huck.runtime.queue.QueuedClientCommand.Tracking;
import dev.huck.runtime.queue.QueuedWrite;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import dev.huck.runtime.reply.RecordedReply;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.Proposer;

/** Passes the leader's replies to forwarded commands on to this node's clients. State machine thread only. */
final class LeaderReplyRelay {
    /** How long a client waits for this node to apply a command whose reply needs a claim. */
    private static final long CLAIM_TIMEOUT_NANOS = 20_000_000_000L;

    private final ReplyScheduler scheduler;
    private final ReplicatedState state;
    private final Proposer proposer;
    private final BatchExecutor inbox;
    private final NodeEnvironment environment;
    private final ReplicationRequestDispatcher dispatcher;
    private final BlockedClients waiting;
    private final DeliveryAckSender deliveryAcks;
    private final KeyTracker keyTracker;
    private final HeldLeaderReplies<QueuedClientCommand> heldLeaderReplies =
            new HeldLeaderReplies<>(QueuedClientCommand::isDecided);

    private final RelayedWrites relayedWrites = new RelayedWrites();

    LeaderReplyRelay(
            ReplyScheduler scheduler,
            ReplicatedState state,
            Proposer proposer,
            BatchExecutor inbox,
            NodeEnvironment environment,
            ReplicationRequestDispatcher dispatcher,
            DeliveryAckSender deliveryAcks,
            KeyTracker keyTracker) {
        this.scheduler = scheduler;
        this.state = state;
        this.proposer = proposer;
        this.inbox = inbox;
        this.environment = environment;
        this.dispatcher = dispatcher;
        this.waiting = dispatcher.blockedClients();
        this.deliveryAcks = deliveryAcks;
        this.keyTracker = keyTracker;
    }

    /** Whether a reply is held until an entry after this index is applied. */
    boolean holdsReplyAfter(long index) {
        return heldLeaderReplies.hasReplyAfter(index);
    }

    /** Relays the held replies that have waited for entries up to an index, or for too long. Returns whether replies remain. */
    boolean release(long index) {
        if (!heldLeaderReplies.isEmpty()) {
            heldLeaderReplies.release(index, environment.nanoTime(), this::relay);
        }
        return !heldLeaderReplies.isEmpty();
    }

    RelayedWrites relayedWrites() {
        return relayedWrites;
    }

    /** Handles the leader's reply to a forwarded command. An empty reply means that the command has blocked. */
    void onLeaderReply(QueuedClientCommand operation, long index, byte[] reply) {
        if (operation.holdsBackLater()
                && index > state.index()
                && ReplyClaims.NOT_CLAIMED.equals(ReplyCodec.errorOf(reply))) {
            inbox.schedule(CLAIM_TIMEOUT_NANOS, () -> relay(operation, index, reply));
            proposer.requestCommitIndex();
        } else if (operation.state() == OperationState.WAITING
                && index > state.index()
                && (ForwardedWriteTracker.isAnsweredLocally(operation) || needsKeyTracking(operation))) {
            heldLeaderReplies.hold(operation, index, reply, environment.nanoTime());
            proposer.requestCommitIndex();
        } else {
            relay(operation, index, reply);
        }
    }

    /** Whether this node has to run a forwarded write itself, to see which keys its caching client reads and changes. */
    private static boolean needsKeyTracking(QueuedClientCommand write) {
        return write.tracking() != Tracking.OFF && write.origin() != null && !write.holdsBackLater();
    }

    private void relay(HeldLeaderReplies.HeldReply<QueuedClientCommand> held) {
        relay(held.write(), held.index(), held.reply());
    }

    private void relay(QueuedClientCommand operation, long index, byte[] reply) {
        if (operation.state() == OperationState.WAITING) {
            ReplyQueue replies = operation.replies();
            if (reply.length == 0) {
                waiting.onBlockedAtLeader(operation, CommandPosition.unpacked(index));
                scheduler.touch(replies);
                return;
            }
            if (operation.isAbandonedByClient()) {
                scheduler.failForDepartedClient(operation);
                return;
            }
            if (operation.holdsBackLater() && ReplyCodec.isError(reply, BlockedClients.RELEASED_PREFIX)) {
                dispatcher.onBlockedWriteReleased(operation, true);
                return;
            }
            if (operation.holdsBackLater() && (replies.client.isClosed() || isReplyLost(reply))) {
                waiting.markOrphaned(operation);
            } else if (operation.holdsBackLater()) {
                operation
                        .blocking()
                        .setDeliveryListener(deliveryAcks.relayed(operation.blockedAs(), operation.origin()));
            }
            waiting.onCompletedAtLeader(operation);
            if (!operation.overtakesReads()) {
                dispatcher.untrack(operation);
            }
            boolean atHead = replies.queue.head() == operation;
            RecordedReply recorded = new RecordedReply(atHead ? Long.MAX_VALUE : replies.maxBufferedReplyBytes());
            try {
                ReplyCodec.replay(reply, recorded);
            } catch (RuntimeException e) {
                dispatcher.fail(
                        operation,
                        "UNKNOWN the leader's reply can't be decoded: check whether the command was applied before"
                                + " retrying");
                return;
            } catch (OutOfMemoryError e) {
                recorded.rewind(0);
                recorded.error(ExactlyOneReplyGuard.TOO_LONG);
                waiting.markOrphaned(operation);
            }
            if (operation.tracking() == Tracking.CACHEABLE
                    && !operation.holdsBackLater()
                    && !ReplyCodec.isError(reply)) {
                keyTracker.onUntrackedReply(operation);
            }
            if (operation instanceof QueuedWrite write && index > state.index()) {
                relayedWrites.add(write, index);
            }
            operation.setIndex(index);
            operation.setRecorded(recorded);
            scheduler.touch(replies);
            if (!atHead) {
                ReplyScheduler.markDone(operation);
                if (operation.state() == OperationState.FAILED) {
                    waiting.markOrphaned(operation);
                }
                return;
            }
            operation.markDone();
            if (scheduler.answer(replies, operation)) {
                // The reply was written at once, so it was never charged to the memory budget.
                operation.setRecorded(null);
                scheduler.pop(replies);
            }
        }
    }

    private static boolean isReplyLost(byte[] reply) {
        return ReplyCodec.isError(reply, "NOREPLY") || ReplyCodec.isError(reply, "UNKNOWN");
    }
}
