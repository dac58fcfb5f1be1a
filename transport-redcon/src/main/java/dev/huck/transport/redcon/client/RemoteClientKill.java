package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.RedisSession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Closes another node's client by its address. A host may use one port for connections to several nodes, so the client's id
 * is looked up first.
 *
 * @param respond writes the reply, given the numbers of clients that the other nodes have closed
 */
record RemoteClientKill(String address, Command kill, BiConsumer<List<String>, Reply> respond) {
    /** Returns the address by which a {@code CLIENT KILL} selects clients; null if it has none, or also an id or a node. */
    static @Nullable String addressIn(Command kill) {
        String address = kill.count() == 2 ? kill.string(1) : null;
        for (int i = 1; i + 1 < kill.count(); i += 2) {
            if (kill.is(i, "id") || kill.is(i, "laddr")) {
                return null;
            }
            address = kill.is(i, "addr") ? kill.string(i + 1) : address;
        }
        return address;
    }

    CompletionStage<Consumer<Reply>> run(RedisSession.Peers peers) {
        return peers.ask(Command.of("client", "list")).thenCompose(lists -> {
            List<String> ids = lists.stream()
                    .flatMap(String::lines)
                    .map(line -> line.split(" ", 3))
                    .filter(fields -> fields.length == 3 && fields[1].equals("addr=" + address))
                    .map(fields -> fields[0].substring("id=".length()))
                    .toList();
            if (ids.size() > 1) {
                return CompletableFuture.completedFuture(reply -> reply.error("ERR clients of several nodes have this"
                        + " address: choose one with CLIENT KILL ID " + String.join(" or ", ids)));
            }
            CompletionStage<List<String>> killed =
                    ids.isEmpty() ? CompletableFuture.completedFuture(List.of()) : peers.ask(withId(ids.get(0)));
            return killed.thenApply(counts -> reply -> respond.accept(counts, reply));
        });
    }

    private Command withId(String id) {
        List<Object> words = new ArrayList<>(List.of("kill", "id", id));
        for (int i = 1; kill.count() > 2 && i < kill.count(); i++) {
            words.add(kill.bytes(i));
        }
        return Command.of("client", words.toArray());
    }
}
