package dev.huck.runtime.connection;

import dev.huck.raft.api.Client;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The further clients on which an in-process client waits for events of the feed or for a waiting call, so that its other commands go on. Idle clients are
 * reused. Thread-safe.
 */
final class WaitingClients {
    private final Supplier<LocalClient> opener;
    private final Queue<LocalClient> all = new ConcurrentLinkedQueue<>();
    private final Deque<LocalClient> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean isClosed;

    WaitingClients(Supplier<LocalClient> opener) {
        this.opener = opener;
    }

    /** Runs a command on a client that has no other. Cancelling the result closes that client. */
    <T> CompletionStage<T> run(String group, Function<LocalClient, CompletionStage<T>> command) {
        LocalClient client = acquire(group);
        CompletionStage<T> result = command.apply(client).whenComplete((value, failure) -> idle.push(client));
        result.whenComplete((value, failure) -> {
            if (failure instanceof CancellationException) {
                all.remove(client);
                client.close();
            }
        });
        return result;
    }

    private LocalClient acquire(String group) {
        for (LocalClient client = idle.poll(); client != null; client = idle.poll()) {
            if (!client.isClosed() && client.selectedGroup().equals(group)) {
                return client;
            }
            all.remove(client);
            client.close();
        }
        LocalClient client = opener.get();
        LocalClient.select(client, group);
        all.add(client);
        if (isClosed) {
            close();
        }
        return client;
    }

    void close() {
        isClosed = true;
        all.forEach(Client::close);
    }
}
