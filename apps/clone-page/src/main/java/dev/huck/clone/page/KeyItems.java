package dev.huck.clone.page;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataCell;
import dev.huck.service.http.DataTable;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Converts keys to the items by which the page opens them, and back. An item stands in the address bar, so it is short. */
final class KeyItems {
    private static final int MAX_BYTES = 1 << 10;

    private KeyItems() {}

    /** The first character keeps the item of the empty key from being empty. A long key is its beginning and its digest. */
    static String item(byte[] key) {
        byte[] start = Arrays.copyOf(key, Math.min(key.length, MAX_BYTES));
        String item = "k" + Base64.getUrlEncoder().withoutPadding().encodeToString(start);
        return key.length > MAX_BYTES ? item + "." + DataCell.digest(key) : item;
    }

    static CompletionStage<byte[]> key(Client client, String item) {
        if (!item.startsWith("k")) {
            throw new IllegalArgumentException("not the item of a key");
        }
        String[] parts = item.substring(1).split("\\.", 2);
        byte[] start = Base64.getUrlDecoder().decode(parts[0]);
        if (parts.length == 1) {
            return CompletableFuture.completedFuture(start);
        }
        String pattern = KeyFilter.quote(new String(start, ISO_8859_1)) + "*";
        return find(client, pattern.getBytes(ISO_8859_1), parts[1], "0");
    }

    private static CompletionStage<byte[]> find(Client client, byte[] pattern, String digest, String cursor) {
        return client.send("scan", cursor, "match", pattern, "count", 20 * DataTable.PAGE_ROWS)
                .thenCompose(reply -> {
                    List<Result> parts = KeyContentReader.elements(reply);
                    for (Result each : KeyContentReader.elements(parts.get(1))) {
                        byte[] key = KeyContentReader.bytes(each);
                        if (DataCell.digest(key).equals(digest)) {
                            return CompletableFuture.completedFuture(key);
                        }
                    }
                    String next = parts.get(0).asString();
                    if (next.equals("0")) {
                        throw new CommandException(KeyContentReader.GONE);
                    }
                    return find(client, pattern, digest, next);
                });
    }
}
