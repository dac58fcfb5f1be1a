package dev.huck.service.http.page;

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

/** The manual's example of a {@code DataBrowser}. */
public final class CounterBrowser implements DataBrowser, ResourceProvider {
    @Override
    public Map<String, Resource> open(Node node) {
        return Map.of("/page/data/counter", new DataBrowserResource(this));
    }

    @Override
    public CompletionStage<List<View>> views(Request request) {
        return CompletableFuture.completedFuture(List.of(new View("counters", "Counters", "Name")));
    }

    @Override
    public CompletionStage<DataTable> list(Request request, String view, String filter, String cursor) {
        String name = filter.isEmpty() ? "visits" : filter;
        return request.client().send("get", name).thenApply(reply -> {
            DataCell count = DataCell.text(Long.toString(reply.asLong()));
            return new DataTable("Name", "Count").row("", List.of(DataCell.text(name), count));
        });
    }

    @Override
    public CompletionStage<DataTable> open(Request request, String view, String item, String cursor) {
        throw new CommandException("ERR no row of this program can be opened");
    }
}
