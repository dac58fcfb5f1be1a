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
 * Sends the writes that tell a machine that a client {@linkplain WriteContext#ifDelivered was given its reply}. Each needs two things,
 * in either order: this node has run the command, and it has passed on its own reply or the leader's. Machine stage only.
 */
public final class Receipts {
    private static final Logger LOG = LoggerFactory.getLogger(Receipts.class);
    /** Writes are gathered for this long, so that they share an entry. */
    private static final long GATHER_NANOS = 10_000_000L;

    private static final long RETRY_NANOS = 200_000_000L;
    /** For a minute at least. */
    private static final int ATTEMPTS = 300;
    /** A command that the leader has refused never runs here, so the oldest are forgotten. */
    private static final int MOST_RELAYED = 1 << 15;

    /** By then a reply has usually left the process, and this node has run its command. Neither may ever happen. */
    private static final long COMING_NANOS = 200_000_000L;

    private final Stage stage;
    private final LongSupplier clock;
    private final Supplier<Client> clients;
    /** Of commands that the leader has answered before they ran here: by their place in the log if they wait, else by origin. */
    private final Map<Object, Receipt> relayed = new LinkedHashMap<>();

    private List<Receipt> gathered = new ArrayList<>();

    /** How many are complete, and neither applied nor given up. Thread-safe. */
    private final AtomicInteger open = new AtomicInteger();
    /** Until when another may become complete. Thread-safe. */
    private volatile long comingUntil;

    /** What is known of one command. */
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
     * Creates the object.
     *
     * @param stage the machine stage
     * @param clock monotonic, in nanoseconds
     * @param clients opens a client with all rights
     */
    public Receipts(Stage stage, LongSupplier clock, Supplier<Client> clients) {
        this.stage = stage;
        this.clock = clock;
        this.comingUntil = clock.getAsLong();
        this.clients = clients;
    }

    /** Returns the receipt for the command that ran last, which this node answers; null if it wants none. */
    public @Nullable DeliveryListener of(CommandContext context) {
        if (context.receipt() == null) {
            return null;
        }
        Receipt receipt = new Receipt();
        receipt.write = context.receipt();
        return receipt;
    }

    /** Returns the receipt for a command that the leader has answered, and that this node has yet to run. */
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

    /** A command has run for the first time, and was not answered from that. */
    public void ran(@Nullable Origin sent, boolean ended, CommandContext context) {
        Receipt receipt = sent == null ? null : relayed.remove(sent);
        if (receipt != null && ended) {
            ended(receipt, context);
        } else if (receipt != null) {
            relayed.put(new CommandId(context.index(), context.ordinal()), receipt);
        }
    }

    /** A command that has waited has ended, and was not answered from that. */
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

    /** A reply that needs a receipt has been written to its connection. */
    public void expectOne() {
        comingUntil = clock.getAsLong() + COMING_NANOS;
    }

    /** Whether a node that stops now would leave one unsent. Thread-safe. */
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
                    "what a client was given may be given out again, as {} has failed: {};"
                            + " check that this node can reach a leader, and whether that work was done twice",
                    write.name(),
                    why);
        }
    }
}
