package dev.huck.runtime.machine;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Result;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Submits the writes that the state machine {@linkplain ReadContext#propose proposes} while it serves reads. State
 * machine thread only, unless stated otherwise.
 */
public final class ProposedWriteSender {
    private static final Logger LOG = EngineLogger.of(ProposedWriteSender.class);

    private final EventThread thread;
    private final ReplicatedState state;
    private final Supplier<Client> clients;

    /**
     * @param thread the state machine thread
     * @param clients opens a client with all permissions
     */
    public ProposedWriteSender(EventThread thread, ReplicatedState state, Supplier<Client> clients) {
        this.thread = thread;
        this.state = state;
        this.clients = clients;
    }

    /** Submits a write after a delay, unless the state machine has been replaced or taken out of service by then. */
    public void schedule(Duration delay, Supplier<Command> write) {
        int epoch = state.epoch();
        thread.schedule(Math.max(0, TimeUnit.NANOSECONDS.convert(delay)), () -> {
            if (epoch == state.epoch() && state.outOfServiceError() == null) {
                send(write);
            }
        });
    }

    private void send(Supplier<Command> write) {
        Command command;
        try {
            command = write.get();
        } catch (RuntimeException e) {
            LOG.error("the state machine failed to supply the write that it has proposed", e);
            return;
        }
        send(clients.get(), command);
    }

    /** Submits a write, and closes the client when the reply arrives. Thread-safe. */
    public static void send(Client client, Command command) {
        var unused = client.send(command).thenAccept(result -> {
            client.close();
            if (result instanceof Result.Error error) {
                LOG.debug(
                        "the write '{}' that the state machine proposed has failed: {}",
                        command.name(),
                        error.message());
            }
        });
    }
}
