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
    /** For a minute. Any later, the data may have been deleted on purpose. */
    private static final int ATTEMPTS = 300;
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
            send(unsent.pop(), 0, 1);
        }
    }

    private void send(List<Command> writes, int next, int attempt) {
        if (next == writes.size()) {
            return;
        }
        Command write = writes.get(next);
        Client client = clients.get();
        var unused = client.send(write).thenAccept(result -> {
            client.close();
            if (result instanceof Result.Error error) {
                boolean isRetried = attempt < ATTEMPTS && RETRIED.stream().anyMatch(error.message()::startsWith);
                if (attempt == 1 || !isRetried) { // A node that is stopping makes no second attempt.
                    LOG.warn(
                            "can't put back what was taken for a client that did not get it{}: '{}' was answered: {}",
                            isRetried ? ", retrying" : "",
                            write.name(),
                            error.message());
                }
                if (isRetried) {
                    stage.schedule(RETRY_NANOS, () -> send(writes, next, attempt + 1));
                    return;
                }
            }
            stage.schedule(0, () -> send(writes, next + 1, 1));
        });
    }
}
