package dev.huck.runtime.connection;

import dev.huck.raft.api.Client;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The further clients on which an in-process client waits for events of the feed, so that its other commands go on. Idle clients are
 * reused. Thread-safe.
 */
final class FeedReadClients {
    private final Supplier<LocalClient> opener;
    private final Queue<LocalClient> all = new ConcurrentLinkedQueue<>();
    private final Deque<LocalClient> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean isClosed;

    FeedReadClients(Supplier<LocalClient> opener) {
        this.opener = opener;
    }

    /** Runs a read on a client that has no other command. */
    <T> CompletionStage<T> run(String group, Function<LocalClient, CompletionStage<T>> read) {
        LocalClient client = acquire(group);
        return read.apply(client).whenComplete((result, failure) -> idle.push(client));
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
