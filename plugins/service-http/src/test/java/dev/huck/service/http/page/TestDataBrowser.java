package dev.huck.service.http.page;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.huck.raft.api.Node;
import dev.huck.service.http.DataBrowser;
import dev.huck.service.http.DataBrowserResource;
import dev.huck.service.http.DataTable;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The data of the program "shop": two pages with a value and a directory each, whose names contain markup. */
public final class TestDataBrowser implements DataBrowser, ResourceProvider {
    static final String MARKUP = "<img src=x>";

    /** Called by {@link java.util.ServiceLoader}. */
    public TestDataBrowser() {}

    @Override
    public CompletionStage<List<View>> views(Request request) {
        return completedFuture(List.of(new View("all", MARKUP, MARKUP)));
    }

    @Override
    public CompletionStage<DataTable> list(Request request, String view, String filter, String cursor) {
        String name = MARKUP + filter + " on page " + (cursor.isEmpty() ? "1" : cursor);
        return completedFuture(new DataTable(MARKUP)
                .row(MARKUP, name)
                .directory(filter + "/sub", "sub")
                .next(cursor.isEmpty() ? "2" : ""));
    }

    @Override
    public CompletionStage<DataTable> open(Request request, String view, String item, String cursor) {
        return completedFuture(new DataTable("Value").note(MARKUP).row("", "content of " + item));
    }

    @Override
    public Map<String, Resource> open(Node node) {
        return Map.of("/page/data/shop", new DataBrowserResource(this));
    }
}
