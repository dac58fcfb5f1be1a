package dev.huck.clone.page;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataTable;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The texts that describe a key. A text whose command was refused has the error's code.
 *
 * @param ttl empty if the key does not expire
 * @param preview the beginning of a string; empty for other types
 * @param refusal the first error; empty if there was none
 */
record KeySummary(String type, String size, String ttl, String preview, String refusal) {
    private static final int PREVIEW_BYTES = 80;

    private static final Map<String, SizeCommand> SIZE_COMMANDS = Map.of(
            "string", new SizeCommand("strlen", "byte", "bytes"),
            "list", new SizeCommand("llen", "element", "elements"),
            "hash", new SizeCommand("hlen", "field", "fields"),
            "set", new SizeCommand("scard", "member", "members"),
            "zset", new SizeCommand("zcard", "member", "members"),
            "stream", new SizeCommand("xlen", "entry", "entries"));

    private record SizeCommand(String name, String unit, String units) {
        String format(long size) {
            return String.format(Locale.ROOT, "%,d %s", size, size == 1 ? unit : units);
        }
    }

    /** Returns a key's summary; empty if the key does not exist. */
    static CompletionStage<Optional<KeySummary>> read(Client client, byte[] key) {
        return client.send("type", (Object) key).thenCompose(reply -> {
            String type = reply.asString();
            SizeCommand sizes = SIZE_COMMANDS.get(type);
            if (sizes == null) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            CompletionStage<Result> size = client.send(sizes.name(), (Object) key);
            CompletionStage<Result> ttl = client.send("pttl", (Object) key);
            CompletionStage<Result> start = type.equals("string")
                    ? client.send("getrange", key, 0, PREVIEW_BYTES)
                    : CompletableFuture.completedFuture(new Result.Bulk(new byte[0]));
            return size.thenCompose(sizeReply -> ttl.thenCombine(
                    start, (ttlReply, startReply) -> Optional.of(of(type, sizes, sizeReply, ttlReply, startReply))));
        });
    }

    private static KeySummary of(String type, SizeCommand sizes, Result size, Result ttl, Result start) {
        return new KeySummary(
                type,
                size.isError() ? code(size) : sizes.format(size.asLong()),
                ttl(ttl),
                start.isError()
                        ? code(start)
                        : DataTable.text(KeyContentReader.bytes(start), PREVIEW_BYTES)
                                .replaceFirst("… \\(\\d+ bytes\\)$", "…"),
                Stream.of(size, ttl, start)
                        .filter(Result::isError)
                        .map(error -> ((Result.Error) error).message())
                        .findFirst()
                        .orElse(""));
    }

    /** Formats a reply of {@code PTTL}. */
    static String ttl(Result millis) {
        if (millis.isError()) {
            return code(millis);
        }
        return millis.asLong() < 0 ? "" : DataTable.duration(millis.asLong());
    }

    private static String code(Result error) {
        return "(" + ((Result.Error) error).message().split(" ", 2)[0] + ")";
    }

    /** Returns the sentences above an opened key. */
    String sentences() {
        String expiry = ttl.isEmpty() ? "It does not expire." : "It expires in " + ttl + ".";
        return "A " + (type.equals("zset") ? "sorted set" : type) + " with " + size + ". " + expiry
                + (refusal.isEmpty() ? "" : " " + refusal);
    }
}
