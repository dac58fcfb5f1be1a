package dev.huck.raft.core.machine;

import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.session.CommandId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the writes that acknowledge to the state machine that a client
 * {@linkplain WriteContext#ifDelivered has received its reply}. An acknowledgement is sent once two things have
 * happened, in either order: this node has applied the command, and it has sent the reply to the client. State machine
 * thread only.
 */
public final class Receipts {
    private static final Logger LOG = LoggerFactory.getLogger(Receipts.class);
    /** Acknowledgements are collected for this long, so that they share a log entry. */
    private static final long GATHER_NANOS = 10_000_000L;

    private static final long RETRY_NANOS = 200_000_000L;
    /** The retries of an acknowledgement last at least a minute. */
    private static final int ATTEMPTS = 300;
    /**
     * The oldest relayed commands are evicted beyond this limit, because a command that the leader has rejected is
     * never applied on this node.
     */
    private static final int MOST_RELAYED = 1 << 15;

    /**
     * How long a stopping node expects an acknowledgement after a reply was written. By then the reply has usually been
     * sent and its command applied, but either event may never happen.
     */
    private static final long COMING_NANOS = 200_000_000L;

    private final Stage stage;
    private final LongSupplier clock;
    private final Supplier<Client> clients;
    /**
     * The acknowledgements of commands that the leader answered before this node applied them. The key is the log
     * position of a blocked command, and otherwise the command's origin.
     */
    private final Map<Object, Receipt> relayed = new LinkedHashMap<>();

    private List<Receipt> gathered = new ArrayList<>();

    /** The number of acknowledgements that are ready but neither applied nor given up. Thread-safe. */
    private final AtomicInteger open = new AtomicInteger();
    /** The time until which another acknowledgement may become ready. Thread-safe. */
    private volatile long comingUntil;

    /** The state of one command's delivery acknowledgement. */
    private final class Receipt implements DeliveryListener {
        private @Nullable Command write;
        private boolean isDelivered;
        private int failures;

        @Override
        public void delivered() {
            isDelivered = true;
            sendIfComplete(this);
        }
    }

    /**
     * Creates a sender with no pending acknowledgements.
     *
     * @param stage the state machine thread
     * @param clock returns monotonic time in nanoseconds
     * @param clients opens a client with all permissions
     */
    public Receipts(Stage stage, LongSupplier clock, Supplier<Client> clients) {
        this.stage = stage;
        this.clock = clock;
        this.comingUntil = clock.getAsLong();
        this.clients = clients;
    }

    /**
     * Returns the listener for the delivery of the last command's reply; null if the command needs no acknowledgement.
     */
    public @Nullable DeliveryListener of(CommandContext context) {
        if (context.receipt() == null) {
            return null;
        }
        Receipt receipt = new Receipt();
        receipt.write = context.receipt();
        return receipt;
    }

    /**
     * Returns the listener for the delivery of a reply that came from the leader before this node applied the command.
     */
    public @Nullable DeliveryListener relayed(@Nullable CommandId waiting, @Nullable Origin sent) {
        Object command = waiting == null ? sent : waiting;
        if (command == null) {
            return null;
        }
        Receipt receipt = new Receipt();
        relayed.put(command, receipt);
        if (relayed.size() > MOST_RELAYED) {
            relayed.remove(relayed.keySet().iterator().next());
        }
        return receipt;
    }

    /** Records the first run of a command whose reply this node does not take from that run. */
    public void ran(@Nullable Origin sent, boolean ended, CommandContext context) {
        Receipt receipt = sent == null ? null : relayed.remove(sent);
        if (receipt != null && ended) {
            ended(receipt, context);
        } else if (receipt != null) {
            relayed.put(new CommandId(context.index(), context.ordinal()), receipt);
        }
    }

    /** Records the completion of a blocked command whose reply this node does not take from that run. */
    public void ended(CommandId waiting, CommandContext context) {
        Receipt receipt = relayed.remove(waiting);
        if (receipt != null) {
            ended(receipt, context);
        }
    }

    private void ended(Receipt receipt, CommandContext context) {
        receipt.write = context.receipt();
        sendIfComplete(receipt);
    }

    /** Records that a reply that needs an acknowledgement was written to its connection. */
    public void expectOne() {
        comingUntil = clock.getAsLong() + COMING_NANOS;
    }

    /** Whether an acknowledgement would be lost if the node stopped now. Thread-safe. */
    public boolean areOwed() {
        return clock.getAsLong() - comingUntil < 0 || open.get() > 0;
    }

    private void sendIfComplete(Receipt receipt) {
        if (receipt.isDelivered && receipt.write != null) {
            open.incrementAndGet();
            gather(receipt);
        }
    }

    private void gather(Receipt receipt) {
        if (gathered.isEmpty()) {
            stage.schedule(GATHER_NANOS, this::sendGathered);
        }
        gathered.add(receipt);
    }

    private void sendGathered() {
        List<Receipt> all = gathered;
        gathered = new ArrayList<>();
        Client client = clients.get();
        CompletableFuture<?>[] answers =
                all.stream().map(each -> send(client, each)).toArray(CompletableFuture[]::new);
        var unused = CompletableFuture.allOf(answers).thenRun(client::close);
    }

    private CompletableFuture<Void> send(Client client, Receipt receipt) {
        Command write = Objects.requireNonNull(receipt.write);
        return client.ask(write)
                .thenAccept(answer -> {
                    if (answer.outcome() == Outcome.ANSWERED) {
                        open.decrementAndGet();
                    } else {
                        stage.schedule(
                                RETRY_NANOS,
                                () -> failed(receipt, write, answer.result().toString()));
                    }
                })
                .toCompletableFuture();
    }

    private void failed(Receipt receipt, Command write, String why) {
        if (++receipt.failures < ATTEMPTS) {
            gather(receipt);
        } else {
            open.decrementAndGet();
            LOG.warn(
                    "an element that a client has received may be delivered again, as the acknowledgement {} has failed: {};"
                            + " check that this node can reach a leader, and whether the element was processed twice",
                    write.name(),
                    why);
        }
    }
}
