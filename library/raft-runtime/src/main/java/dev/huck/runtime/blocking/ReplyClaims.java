package dev.huck.runtime.blocking;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.WriteContext;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.request.InternalClients;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Holds replies back until this node has {@linkplain WriteContext#beforeDelivery claimed} them. A claim is sent once the client's
 * connection is known to be alive, which for the client of another node's router takes a round trip. State machine thread only.
 */
public final class ReplyClaims {
    /**
     * What the leader answers for a follower's client. The follower claims the reply when it applies the command, and passes this error
     * on only if it misses that.
     */
    public static final String NOT_CLAIMED =
            "UNKNOWN this node could not confirm in time that the command has ended; what it has taken may return";

    private static final long RETRY_NANOS = 200_000_000L;

    /** The retries of a claim last at least a minute. */
    private static final int MAX_ATTEMPTS = 300;

    private static final Result GRANTED = new Result.Int(1);

    private final EventThread thread;
    private final InternalClients clients;
    private final UndeliveredPopRestorer restorer;
    private final DeliveryAckSender deliveryAcks;
    private final Consumer<ReplyQueue> onEnded;

    /** @param onEnded receives the queue of a write that can now be answered */
    public ReplyClaims(
            EventThread thread,
            InternalClients clients,
            UndeliveredPopRestorer restorer,
            DeliveryAckSender deliveryAcks,
            Consumer<ReplyQueue> onEnded) {
        this.thread = thread;
        this.clients = clients;
        this.restorer = restorer;
        this.deliveryAcks = deliveryAcks;
        this.onEnded = onEnded;
    }

    /** Holds back the buffered reply of the last command, which has asked for a claim. */
    public void begin(QueuedClientCommand write, AppliedWriteContext context) {
        Command claim = Objects.requireNonNull(context.claim());
        write.blocking().awaitClaim(restorer.prepare(context));
        deliveryAcks.expectAck();
        write.replies().probe(() -> thread.execute(() -> send(write, claim, 1)));
    }

    private void send(QueuedClientCommand write, Command claim, int attempt) {
        if (!write.awaitsClaim()) {
            return; // The client has left.
        }
        deliveryAcks.expectAck();
        Client client = clients.openForwarding();
        var unused = client.ask(claim).thenAccept(answer -> {
            client.close();
            if (answer.outcome() == Answer.Outcome.ANSWERED || attempt == MAX_ATTEMPTS) {
                thread.execute(() -> end(write, answer.result().equals(GRANTED)));
            } else {
                thread.schedule(RETRY_NANOS, () -> send(write, claim, attempt + 1));
            }
        });
    }

    private void end(QueuedClientCommand write, boolean isGranted) {
        if (!write.awaitsClaim()) {
            return;
        }
        if (isGranted && !write.isAbandonedByClient()) {
            write.blocking().grantClaim();
        } else {
            write.blocking().markOrphaned();
            write.markFailed(NOT_CLAIMED);
        }
        onEnded.accept(write.replies());
    }
}
