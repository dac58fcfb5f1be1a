package dev.huck.runtime.redis;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Finds the keys of a hash slot with the state machine's cursor command, so that other commands can run between
 * the batches.
 */
final class SlotKeyFinder {
    private static final String SCAN_COUNT = "1000";

    private final Client client;
    private final String scan;
    private final int slot;
    private final long limit;
    private final BiConsumer<List<byte[]>, Reply> respond;
    /** The keys found so far; a set, because a scan may return a key more than once. */
    private final Set<ByteBuffer> found = new LinkedHashSet<>();

    private final CompletableFuture<Consumer<Reply>> done = new CompletableFuture<>();

    SlotKeyFinder(Client client, String scan, int slot, long limit, BiConsumer<List<byte[]>, Reply> respond) {
        this.limit = limit;
        this.respond = respond;
        this.scan = scan.toUpperCase(Locale.ROOT);
        this.client = client;
        this.slot = slot;
    }

    CompletionStage<Consumer<Reply>> start() {
        scan("0");
        return done;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback completes the result
    private void scan(String cursor) {
        client.send(Consistency.LOW, Command.of(scan, cursor, "COUNT", SCAN_COUNT))
                .whenComplete((result, failure) -> {
                    if (failure == null
                            && result instanceof Result.Array page
                            && page.elements().size() == 2
                            && page.elements().get(1) instanceof Result.Array keys) {
                        add(keys.elements());
                        String next = page.elements().get(0).asString();
                        if (!next.equals("0") && found.size() < limit) {
                            scan(next);
                            return;
                        }
                        end(reply -> respond.accept(
                                found.stream()
                                        .limit(limit)
                                        .map(ByteBuffer::array)
                                        .toList(),
                                reply));
                    } else if (result instanceof Result.Error error) {
                        end(reply -> reply.error(error.message()));
                    } else {
                        end(reply -> reply.error("ERR this program's " + scan + " does not list keys as Redis does"));
                    }
                });
    }

    private void add(List<Result> keys) {
        for (Result key : keys) {
            if (key instanceof Result.Bulk bulk && HashSlot.of(bulk.bytes()) == slot) {
                found.add(ByteBuffer.wrap(bulk.bytes()));
            }
        }
    }

    private void end(Consumer<Reply> answer) {
        client.close();
        done.complete(answer);
    }
}
