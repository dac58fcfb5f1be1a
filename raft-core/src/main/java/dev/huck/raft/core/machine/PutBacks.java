package dev.huck.raft.core.machine;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.core.env.Stage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the writes that {@linkplain WriteContext#ifUndelivered put back} what was taken for nobody. Machine stage only. */
public final class PutBacks {
    private static final Logger LOG = LoggerFactory.getLogger(PutBacks.class);
    private static final long RETRY_NANOS = 200_000_000L;
    /** After these nothing was done, and the next attempt may succeed. After {@code UNKNOWN} it could put a thing back twice. */
    private static final List<String> RETRIED = List.of("CLUSTERDOWN ", "BUSY ", "MACHINE ");

    private final Stage stage;
    private final Supplier<Client> clients;
    /** The newest first, which restores the order of what was taken from one end of a queue. */
    private final Deque<List<Command>> unsent = new ArrayDeque<>();

    /**
     * Creates the object.
     *
     * @param stage the machine stage
     * @param clients opens a client with all rights
     */
    public PutBacks(Stage stage, Supplier<Client> clients) {
        this.stage = stage;
        this.clients = clients;
    }

    /** The reply of the command that ran last reaches nobody. */
    public void add(CommandContext context) {
        Supplier<List<Command>> writes = context.putBack();
        if (writes == null) {
            return;
        }
        try {
            unsent.push(List.copyOf(writes.get()));
        } catch (RuntimeException e) {
            LOG.error("the machine failed to say how to put back what it took at index {}", context.index(), e);
        }
    }

    /** Sends what was added in this turn. */
    public void endTurn() {
        while (!unsent.isEmpty()) {
            send(unsent.pop(), 0);
        }
    }

    private void send(List<Command> writes, int next) {
        if (next == writes.size()) {
            return;
        }
        Command write = writes.get(next);
        Client client = clients.get();
        var unused = client.send(write).thenAccept(result -> {
            client.close();
            if (result instanceof Result.Error error) {
                if (RETRIED.stream().anyMatch(error.message()::startsWith)) {
                    stage.schedule(RETRY_NANOS, () -> send(writes, next));
                    return;
                }
                LOG.warn(
                        "what was taken for a client that did not get it may be lost: '{}' was answered: {}",
                        write.name(),
                        error.message());
            }
            stage.schedule(0, () -> send(writes, next + 1));
        });
    }
}
