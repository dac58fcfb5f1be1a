package dev.huck.coordination.http;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataBrowser;
import dev.huck.service.http.DataTable;
import dev.huck.service.http.Request;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Shows the tree and the locks on the status page, by sending commands as the user of the page. */
final class CoordinatorDataBrowser implements DataBrowser {
    private static final String PREFIX_LABEL = "Paths that begin with";

    /** The id of each view but the first is the command that lists its paths. */
    private static final List<View> VIEWS = List.of(
            new View("keys", "Keys", "Directory or path"),
            new View("lock", "Locks", PREFIX_LABEL),
            new View("election", "Elections", PREFIX_LABEL),
            new View("semaphore", "Semaphores", PREFIX_LABEL),
            new View("barrier", "Barriers", PREFIX_LABEL));

    @Override
    public CompletionStage<List<View>> views(Request request) {
        return request.client().send("list-namespaces").thenApply(reply -> {
            List<Result> names = reply instanceof Result.Array array ? array.elements() : List.of();
            List<View> views = names.stream()
                    .flatMap(name -> VIEWS.stream().map(view -> inNamespace(name.asString(), view)))
                    .toList();
            return views.isEmpty() ? VIEWS : views;
        });
    }

    private static View inNamespace(String name, View view) {
        return name.equals(Groups.DEFAULT)
                ? view
                : new View(name + "/" + view.id(), name + ": " + view.label(), view.filterLabel());
    }

    @Override
    public String group(String view) {
        return view.contains("/") ? view.substring(0, view.indexOf('/')) : Groups.DEFAULT;
    }

    @Override
    public CompletionStage<DataTable> list(Request request, String id, String filter, String cursor) {
        String view = id.substring(id.indexOf('/') + 1);
        if (VIEWS.stream().noneMatch(each -> each.id().equals(view))) {
            throw new CommandException("ERR there is no such view: reload the page");
        }
        String path = filter.startsWith("/") ? filter : "/" + filter;
        return view.equals("keys")
                ? new TreeTables(request.client()).list(path, cursor)
                : LockTables.list(request.client(), view, path, cursor);
    }

    @Override
    public CompletionStage<DataTable> open(Request request, String view, String item, String cursor) {
        return new TreeTables(request.client()).open(item, cursor);
    }
}
