package dev.huck.runtime.blocking;

import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.WriteContext;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.queue.ReplyDeliveryListener;
import dev.huck.runtime.request.InternalClients;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Submits the writes that acknowledge to the state machine that a client
 * {@linkplain WriteContext#ifDelivered has received its reply}. An acknowledgement is sent once two things have
 * happened, in either order: this node has applied the command, and it has sent the reply to the client. State machine
 * thread only.
 */
public final class DeliveryAckSender {
    private static final Logger LOG = EngineLogger.of(DeliveryAckSender.class);
    /** Acknowledgements are collected for this long, so that they share a log entry. */
    private static final long BATCH_DELAY_NANOS = 10_000_000L;

    private static final long RETRY_NANOS = 200_000_000L;
    /** The retries of an acknowledgement last at least a minute. */
    private static final int MAX_ATTEMPTS = 300;
    /**
     * The oldest relayed commands are evicted beyond this limit, because a command that the leader has rejected is
     * never applied on this node.
     */
    private static final int MAX_RELAYED = 1 << 15;

    /**
     * How long a stopping node expects an acknowledgement after a reply was written. By then the reply has usually been
     * sent and its command applied, but either event may never happen.
     */
    private static final long EXPECTED_WITHIN_NANOS = 200_000_000L;

    private final EventThread thread;
    private final LongSupplier clock;
    private final InternalClients clients;
    /**
     * The acknowledgements of commands that the leader answered before this node applied them. The key is the log
     * position of a blocked command, and otherwise the command's origin.
     */
    private final Map<Object, DeliveryAck> relayed = new LinkedHashMap<>();

    private List<DeliveryAck> gathered = new ArrayList<>();

    /** The number of acknowledgements that are ready but neither applied nor given up. Thread-safe. */
    private final AtomicInteger inFlight = new AtomicInteger();
    /** The time until which another acknowledgement may become ready. Thread-safe. */
    private volatile long expectedUntil;

    /** The state of one command's delivery acknowledgement. */
    private final class DeliveryAck implements ReplyDeliveryListener {
        private @Nullable Command write;
        private boolean isDelivered;
        private int failures;

        @Override
        public void delivered() {
            isDelivered = true;
            sendIfComplete(this);
        }
    }

    public DeliveryAckSender(EventThread thread, LongSupplier clock, InternalClients clients) {
        this.thread = thread;
        this.clock = clock;
        this.expectedUntil = clock.getAsLong();
        this.clients = clients;
    }

    /**
     * Returns the listener for the delivery of the last command's reply; null if the command needs no acknowledgement.
     */
    public @Nullable ReplyDeliveryListener forLastCommand(AppliedWriteContext context) {
        if (context.deliveryAck() == null) {
            return null;
        }
        DeliveryAck ack = new DeliveryAck();
        ack.write = context.deliveryAck();
        return ack;
    }

    /**
     * Returns the listener for the delivery of a reply that came from the leader before this node applied the command.
     */
    public @Nullable ReplyDeliveryListener relayed(@Nullable CommandPosition blocked, @Nullable CommandOrigin origin) {
        Object command = blocked == null ? origin : blocked;
        if (command == null) {
            return null;
        }
        DeliveryAck ack = new DeliveryAck();
        relayed.put(command, ack);
        if (relayed.size() > MAX_RELAYED) {
            relayed.remove(relayed.keySet().iterator().next());
        }
        return ack;
    }

    /** Records the first run of a command whose reply this node does not take from that run. */
    public void ran(@Nullable CommandOrigin origin, boolean ended, AppliedWriteContext context) {
        DeliveryAck ack = origin == null ? null : relayed.remove(origin);
        if (ack != null && ended) {
            ended(ack, context);
        } else if (ack != null) {
            relayed.put(new CommandPosition(context.index(), context.ordinal()), ack);
        }
    }

    /** Records the completion of a blocked command whose reply this node does not take from that run. */
    public void ended(CommandPosition blocked, AppliedWriteContext context) {
        DeliveryAck ack = relayed.remove(blocked);
        if (ack != null) {
            ended(ack, context);
        }
    }

    private void ended(DeliveryAck ack, AppliedWriteContext context) {
        ack.write = context.deliveryAck();
        sendIfComplete(ack);
    }

    /** Records that a reply that needs an acknowledgement was written to its connection. */
    public void expectAck() {
        expectedUntil = clock.getAsLong() + EXPECTED_WITHIN_NANOS;
    }

    /** Whether an acknowledgement would be lost if the node stopped now. Thread-safe. */
    public boolean hasPending() {
        return clock.getAsLong() - expectedUntil < 0 || inFlight.get() > 0;
    }

    private void sendIfComplete(DeliveryAck ack) {
        if (ack.isDelivered && ack.write != null) {
            inFlight.incrementAndGet();
            gather(ack);
        }
    }

    private void gather(DeliveryAck ack) {
        if (gathered.isEmpty()) {
            thread.schedule(BATCH_DELAY_NANOS, this::sendGathered);
        }
        gathered.add(ack);
    }

    private void sendGathered() {
        List<DeliveryAck> all = gathered;
        gathered = new ArrayList<>();
        Client client = clients.openForwarding();
        CompletableFuture<?>[] answers =
                all.stream().map(each -> send(client, each)).toArray(CompletableFuture[]::new);
        var unused = CompletableFuture.allOf(answers).thenRun(client::close);
    }

    private CompletableFuture<Void> send(Client client, DeliveryAck ack) {
        Command write = Objects.requireNonNull(ack.write);
        return client.ask(write)
                .thenAccept(answer -> {
                    if (answer.outcome() == Outcome.ANSWERED) {
                        inFlight.decrementAndGet();
                    } else {
                        thread.schedule(
                                RETRY_NANOS,
                                () -> failed(ack, write, answer.result().toString()));
                    }
                })
                .toCompletableFuture();
    }

    private void failed(DeliveryAck ack, Command write, String why) {
        if (++ack.failures < MAX_ATTEMPTS) {
            gather(ack);
        } else {
            inFlight.decrementAndGet();
            LOG.warn(
                    "an element that a client has received may be delivered again, as the acknowledgement {} has failed: {};"
                            + " check that this node can reach a leader, and whether the element was processed twice",
                    write.name(),
                    why);
        }
    }
}
