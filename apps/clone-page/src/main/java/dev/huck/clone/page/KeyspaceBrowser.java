package dev.huck.clone.page;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataBrowser;
import dev.huck.service.http.DataTable;
import dev.huck.service.http.Request;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the keys of each database. Unlike {@code SCAN}, it omits the keys that the user's patterns do not allow. */
final class KeyspaceBrowser implements DataBrowser {
    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d+):keys=(\\d+)");
    private static final String FILTER_LABEL = "Keys that begin with";

    /** A longer key does not fit into a URL, so it is listed but can't be opened. */
    private static final int MAX_OPENED_KEY_BYTES = 2_000;

    /** Limits the work for one page if the user may see none of the scanned keys. */
    private static final int MAX_SCANS_PER_PAGE = 20;

    @Override
    public CompletionStage<List<View>> views(Request request) {
        return request.client().send("info", "keyspace").thenApply(info -> {
            List<View> views = new ArrayList<>();
            Matcher database = DATABASE.matcher(info.asString());
            while (database.find()) {
                long keys = Long.parseLong(database.group(2));
                String label = String.format(Locale.ROOT, "Database %s (%,d)", database.group(1), keys);
                views.add(new View(database.group(1), label, FILTER_LABEL));
            }
            return views.isEmpty() ? List.of(new View("0", "Database 0 (0)", FILTER_LABEL)) : views;
        });
    }

    @Override
    public CompletionStage<DataTable> list(Request request, String view, String filter, String cursor) {
        String pattern = filter.replaceAll("[\\\\*?\\[\\]]", "\\\\$0") + "*";
        return select(request, view)
                .thenCompose(selected -> scan(request, pattern, cursor.isEmpty() ? "0" : cursor, MAX_SCANS_PER_PAGE));
    }

    @Override
    public CompletionStage<DataTable> open(Request request, String view, String item, String cursor) {
        KeyContentReader reader =
                new KeyContentReader(request.client(), Base64.getUrlDecoder().decode(item.substring(1)));
        return select(request, view).thenCompose(selected -> reader.page(cursor));
    }

    /** Every request selects its database, because a proxy sends the requests of several users over one connection. */
    private static CompletionStage<Result> select(Request request, String database) {
        return request.client().send("select", database).thenApply(Result::orThrow);
    }

    private static CompletionStage<DataTable> scan(Request request, String pattern, String cursor, int scansLeft) {
        return request.client()
                .send("scan", cursor, "match", pattern, "count", DataTable.PAGE_ROWS)
                .thenCompose(reply -> {
                    List<Result> parts = KeyContentReader.elements(reply);
                    String next = parts.get(0).asString();
                    return describeAll(request, KeyContentReader.elements(parts.get(1)))
                            .thenCompose(rows -> rows.isEmpty() && !next.equals("0") && scansLeft > 1
                                    ? scan(request, pattern, next, scansLeft - 1)
                                    : CompletableFuture.completedFuture(table(rows, next)));
                });
    }

    private static DataTable table(List<List<String>> rows, String next) {
        DataTable table = new DataTable("Key", "Type", "Size", "Expires in", "Value");
        rows.forEach(row -> table.row(row.get(0), row.subList(1, row.size()).toArray(String[]::new)));
        if (rows.isEmpty() && !next.equals("0")) {
            // SCAN skips ahead only to the part of a prefix before the first escaped character.
            table.note("No key on this page both matches and is visible to this user, but more pages follow.");
        }
        return table.next(next.equals("0") ? "" : next);
    }

    /** Returns a row for each key that the user may see: the row's item, followed by its cells. */
    private static CompletionStage<List<List<String>>> describeAll(Request request, List<Result> keys) {
        // A dry run adds nothing to ACL LOG, which the refusals for a few pages of foreign keys would fill.
        Client trusted = request.node().client();
        String user = request.user().orElse("default");
        List<CompletableFuture<Optional<List<String>>>> rows = new ArrayList<>();
        for (Result key : keys) {
            byte[] name = KeyContentReader.bytes(key);
            rows.add(trusted.send("acl", "dryrun", user, "type", name)
                    .thenCompose(verdict -> verdict.asString().equals("OK")
                            ? describe(request.client(), name)
                            : CompletableFuture.completedFuture(Optional.<List<String>>empty()))
                    .toCompletableFuture());
        }
        return CompletableFuture.allOf(rows.toArray(new CompletableFuture<?>[0]))
                .whenComplete((done, error) -> trusted.close())
                .thenApply(done ->
                        rows.stream().flatMap(row -> row.join().stream()).toList());
    }

    private static CompletionStage<Optional<List<String>>> describe(Client client, byte[] key) {
        // The first character keeps the item of the empty key from being empty.
        String item = key.length > MAX_OPENED_KEY_BYTES
                ? ""
                : "k" + Base64.getUrlEncoder().withoutPadding().encodeToString(key);
        return new KeyContentReader(client, key)
                .summary()
                .thenApply(summary -> summary.map(found -> List.of(
                        item,
                        DataTable.text(key, DataTable.CELL_BYTES),
                        found.type(),
                        found.size(),
                        found.ttl(),
                        found.preview())));
    }
}
