package dev.huck.clone.page;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataBrowser;
import dev.huck.service.http.DataCell;
import dev.huck.service.http.DataTable;
import dev.huck.service.http.ReadableKeys;
import dev.huck.service.http.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the keys of each database. Unlike {@code SCAN}, it omits the keys that the user's patterns do not allow. */
final class KeyspaceBrowser implements DataBrowser {
    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d+):keys=(\\d+)");
    private static final String FILTER_LABEL = "Name, prefix or pattern";

    private record Row(String item, DataCell name, KeySummary summary) {}

    @Override
    public CompletionStage<List<View>> views(Request request) {
        return request.client().send("info", "keyspace").thenApply(info -> {
            List<View> views = new ArrayList<>();
            Matcher database = DATABASE.matcher(info.asString());
            while (database.find()) {
                long keys = Long.parseLong(database.group(2));
                String label = String.format(
                        Locale.ROOT, "Database %s (%,d %s)", database.group(1), keys, keys == 1 ? "key" : "keys");
                views.add(new View(database.group(1), label, FILTER_LABEL));
            }
            return views.isEmpty() ? List.of(new View("0", "Database 0 (0 keys)", FILTER_LABEL)) : views;
        });
    }

    @Override
    public CompletionStage<DataTable> list(Request request, String view, String filter, String cursor) {
        Client client = request.client();
        return select(request, view)
                .thenCompose(selected -> ReadableKeys.of(request))
                .thenCompose(readable -> {
                    if (readable.patterns().isEmpty()) {
                        throw new CommandException("NOPERM this user may read no keys");
                    }
                    KeySearch search = new KeySearch(client, KeyFilter.parse(filter), readable.patterns(), cursor);
                    return search.run()
                            .thenCompose(keys -> describeAll(request, keys))
                            .thenCompose(rows -> {
                                DataTable table = table(rows);
                                if (search.cursor().isEmpty() || rows.size() >= DataTable.PAGE_ROWS) {
                                    return CompletableFuture.completedFuture(table.next(search.cursor()));
                                }
                                CompletionStage<Long> total = search.visitsAllKeys()
                                        ? client.send("dbsize").thenApply(size -> size.isError() ? 0 : size.asLong())
                                        : CompletableFuture.completedFuture(0L);
                                return total.thenApply(
                                        keys -> table.searching(search.cursor(), search.examined(), keys));
                            });
                });
    }

    @Override
    public CompletionStage<DataTable> open(Request request, String view, String item, String cursor) {
        String[] parts = item.split(KeyContentReader.ENTRY_SEPARATOR, 2);
        return select(request, view)
                .thenCompose(selected -> KeyItems.key(request.client(), parts[0]))
                .thenApply(key -> new KeyContentReader(request.client(), key))
                .thenCompose(reader -> parts.length == 1 ? reader.page(cursor) : reader.entry(parts[1], cursor));
    }

    /** Every request selects its database, because a proxy sends the requests of several users over one connection. */
    private static CompletionStage<Result> select(Request request, String database) {
        return request.client().send("select", database).thenApply(Result::orThrow);
    }

    private static DataTable table(List<Row> rows) {
        DataTable table = new DataTable("Key", "Type", "Size", "Expires in", "Value");
        for (Row row : rows) {
            KeySummary key = row.summary();
            Stream<DataCell> texts =
                    Stream.of(key.type(), key.size(), key.ttl(), key.preview()).map(DataCell::text);
            table.row(row.item(), Stream.concat(Stream.of(row.name()), texts).toList());
            if (!key.refusal().isEmpty()) {
                table.note(key.refusal());
            }
        }
        return table;
    }

    /** Returns a row for each key that still exists, and that the user may see. */
    private static CompletionStage<List<Row>> describeAll(Request request, List<byte[]> keys) {
        // A pattern may belong to a selector without read commands. A dry run adds no refusal to ACL LOG.
        Client trusted = request.node().client();
        String user = request.user().orElse("default");
        List<CompletableFuture<Optional<Row>>> rows = new ArrayList<>();
        for (byte[] key : keys) {
            rows.add(trusted.send("acl", "dryrun", user, "type", key)
                    .thenCompose(verdict -> {
                        String text = verdict.asString();
                        if (text.contains("to run the 'type' command")) {
                            throw new CommandException("NOPERM " + text);
                        }
                        return text.equals("OK")
                                ? KeySummary.read(request.client(), key)
                                : CompletableFuture.completedFuture(Optional.<KeySummary>empty());
                    })
                    .thenApply(summary -> summary.map(found -> new Row(KeyItems.item(key), DataCell.name(key), found)))
                    .toCompletableFuture());
        }
        return CompletableFuture.allOf(rows.toArray(new CompletableFuture<?>[0]))
                .whenComplete((done, error) -> trusted.close())
                .thenApply(done ->
                        rows.stream().flatMap(row -> row.join().stream()).toList());
    }
}
