package dev.huck.coordination.http;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataBrowser;
import dev.huck.service.http.DataTable;
import dev.huck.service.http.ReadableKeys;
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
        return namespaces(request).thenCombine(ReadableKeys.of(request), (reply, readable) -> {
            List<View> views = TableCells.elements(reply).stream()
                    .map(Result::asString)
                    .filter(name -> !readable.patterns(name).isEmpty())
                    .flatMap(name -> VIEWS.stream().map(view -> inNamespace(name, view)))
                    .toList();
            if (views.isEmpty()) {
                throw new CommandException("NOPERM this user may read no paths");
            }
            return views;
        });
    }

    /** A user who may view the page sees the names of all groups there, and so needs no right to list them. */
    private static CompletionStage<Result> namespaces(Request request) {
        if (!request.mayWatch()) {
            return request.client().send("list-namespaces");
        }
        Client trusted = request.node().client();
        return trusted.send("list-namespaces").whenComplete((reply, error) -> trusted.close());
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
        return ReadableKeys.of(request).thenCompose(keys -> {
            ReadablePaths readable = new ReadablePaths(keys.patterns(group(id)));
            return view.equals("keys")
                    ? new TreeTables(request.client()).list(path, cursor, readable)
                    : LockTables.list(request.client(), view, withoutFinalStar(path), cursor, readable);
        });
    }

    /** A user of Redis writes a prefix with a star. */
    private static String withoutFinalStar(String prefix) {
        return prefix.endsWith("*") ? prefix.substring(0, prefix.length() - 1) : prefix;
    }

    @Override
    public CompletionStage<DataTable> open(Request request, String view, String item, String cursor) {
        return new TreeTables(request.client()).open(item, cursor);
    }
}
