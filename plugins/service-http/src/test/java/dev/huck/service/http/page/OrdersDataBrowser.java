package dev.huck.service.http.page;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Node;
import dev.huck.service.http.DataBrowser;
import dev.huck.service.http.DataBrowserResource;
import dev.huck.service.http.DataCell;
import dev.huck.service.http.DataTable;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The data of the program "orders": a view that nobody may read, a counter, a long value, and a search of three requests. */
public final class OrdersDataBrowser implements DataBrowser, ResourceProvider {
    static final String LONG_TEXT = "<b>" + "é".repeat(5_000) + "the end";

    /** The search's last request waits for this future, so that a test can look at the progress. */
    static volatile CompletableFuture<Boolean> mayFinish = completedFuture(true);

    /** Called by {@link java.util.ServiceLoader}. */
    public OrdersDataBrowser() {}

    @Override
    public CompletionStage<List<View>> views(Request request) {
        return completedFuture(List.of(
                new View("secret", "Secrets", ""),
                new View("count", "Counter", ""),
                new View("search", "Orders", "Name")));
    }

    @Override
    public CompletionStage<DataTable> list(Request request, String view, String filter, String cursor) {
        DataTable table = new DataTable("Name", "Value");
        return switch (view) {
            case "count" ->
                request.client()
                        .send("get", "any")
                        .thenApply(count -> table.row("", "count", "is " + count.asLong())
                                .row("", List.of(DataCell.text("long"), DataCell.text(LONG_TEXT))));
            case "search" ->
                switch (cursor) {
                    case "" ->
                        completedFuture(table.row("early", "early", filter.length() + " characters")
                                .searching("1", 100, 400));
                    case "1" -> completedFuture(table.searching("2", 200, 400));
                    default -> mayFinish.thenApply(yes -> table.row("late", "late", ""));
                };
            default -> throw new CommandException("NOPERM the secrets need a right of their own");
        };
    }

    @Override
    public CompletionStage<DataTable> open(Request request, String view, String item, String cursor) {
        return completedFuture(new DataTable("Value").row("", "content of " + item));
    }

    @Override
    public Map<String, Resource> open(Node node) {
        return Map.of("/page/data/orders", new DataBrowserResource(this));
    }
}
