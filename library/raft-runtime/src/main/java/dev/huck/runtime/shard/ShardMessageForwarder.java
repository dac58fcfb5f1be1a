package dev.huck.runtime.shard;

import dev.huck.raft.api.Answer;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.pubsub.state.MessageSource;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Passes a shard's messages on to the default group, where the subscribers are, in batches. Every replica keeps the
 * messages that its node has not delivered yet, and a new leader sends them again; each node drops the duplicates. Used on the
 * shard's state machine thread.
 */
final class ShardMessageForwarder {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ShardAgent.Server replica;
    private final long group;
    private final LocalClient publisher;
    private final UndeliveredMessages undelivered;
    /** The batch in progress; null if there is none. */
    private @Nullable Batch batch;

    private boolean isRetryScheduled;

    ShardMessageForwarder(ShardAgent.Server home, ShardAgent.Server replica, long group) {
        this.replica = replica;
        this.group = group;
        this.undelivered = new UndeliveredMessages(
                replica.context().budget().messages(), home.context().pubSub().subscriptions()::isDelivered);
        this.publisher = LocalClient.forwarding(home.context(), home.runner());
        publisher.waitForLeaders();
    }

    void onPublished(PublishedMessage message, long index, int ordinal) {
        if (replica.runner().startup().versionInUse() == 0) {
            return; // The replica replays entries from before its start.
        }
        MessageSource source = new MessageSource(group, replica.runner().currentTerm(), index, ordinal);
        PublishedMessage next = message.withSource(source);
        undelivered.add(next, now());
        if (batch == null) {
            forward();
        } else {
            batch.sendIfOpen(next);
        }
    }

    /** Starts a batch with the oldest undelivered messages, if this replica has to send any. */
    void forward() {
        if (batch != null || isRetryScheduled || publisher.isClosed()) {
            return;
        }
        undelivered.prune(now());
        boolean isLeader = replica.context().proposer().state().leaderTerm() != 0;
        List<PublishedMessage> messages = undelivered.nextBatch(isLeader);
        if (!messages.isEmpty()) {
            Batch started = new Batch();
            batch = started;
            messages.forEach(started::sendIfOpen);
            started.isOpen &= isLeader;
        } else if (undelivered.usesBudget()) {
            retryLater(); // A follower must free the memory although it is idle.
        }
    }

    private void retryLater() {
        isRetryScheduled = true;
        replica.runner().schedule(RETRY_NANOS, () -> {
            isRetryScheduled = false;
            forward();
        });
    }

    /**
     * The messages that are in progress together. A new message joins them at once while there is room, so that it precedes what
     * its client publishes next.
     */
    private final class Batch {
        private final List<PublishedMessage> messages = new ArrayList<>();
        private final List<CompletableFuture<Answer.Outcome>> outcomes = new ArrayList<>();
        private final AtomicInteger unanswered = new AtomicInteger();
        private long bytes;
        private boolean isOpen = true;
        private volatile boolean hasFailed;

        @SuppressWarnings("FutureReturnValueIgnored") // the futures never complete exceptionally
        void sendIfOpen(PublishedMessage message) {
            // No message may overtake one that has failed or was left out.
            isOpen &= !hasFailed && bytes <= UndeliveredMessages.MAX_BATCH_BYTES;
            if (!isOpen) {
                return;
            }
            CompletableFuture<Answer.Outcome> outcome = new CompletableFuture<>();
            messages.add(message);
            outcomes.add(outcome);
            bytes += message.bytes();
            unanswered.incrementAndGet();
            publisher.write(InternalLogCommands.publish(message)).thenAccept(answer -> {
                outcome.complete(answer.outcome());
                if (answer.outcome() != Answer.Outcome.ANSWERED) {
                    hasFailed = true;
                }
                if (unanswered.decrementAndGet() == 0) {
                    replica.runner().execute(this::endIfAnswered);
                }
            });
        }

        private void endIfAnswered() {
            if (!equals(batch) || unanswered.get() > 0) {
                return;
            }
            batch = null;
            undelivered.onSent(
                    messages, outcomes.stream().map(CompletableFuture::join).toList());
            if (hasFailed) {
                retryLater();
            } else {
                forward();
            }
        }
    }

    private long now() {
        return replica.context().clock().getAsLong();
    }

    /** Thread-safe. */
    void close() {
        publisher.close();
    }
}
