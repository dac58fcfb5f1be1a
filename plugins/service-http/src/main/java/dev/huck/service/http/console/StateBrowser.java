package dev.huck.service.http.console;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataBrowser;
import dev.huck.service.http.DataTable;
import dev.huck.service.http.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Shows the raw state of a typed service, by sending {@code HUCK.STATE} as the user of the page. A view's id is the name of a part of the
 * state, which follows the group's name and a slash unless the group is the default one.
 */
final class StateBrowser implements DataBrowser {
    static final String COMMAND = "huck.state";

    private static final String OVERVIEW = "@all";

    private final ServiceGroups groups;

    StateBrowser(ServiceGroups groups) {
        this.groups = groups;
    }

    /** Returns the group of the view that the page shows while it asks for the choice of views. */
    static String shownGroup(Request request) {
        return groupOf(request.query("shown").orElse(""));
    }

    private static String groupOf(String view) {
        return view.contains("/") ? view.substring(0, view.indexOf('/')) : Groups.DEFAULT;
    }

    private static String partOf(String view) {
        return view.substring(view.indexOf('/') + 1);
    }

    private static String viewOf(String group, String part) {
        return group.equals(Groups.DEFAULT) ? part : group + "/" + part;
    }

    @Override
    public String group(String view) {
        return groupOf(view);
    }

    private static CompletionStage<Result> send(Request request, Object... arguments) {
        return request.client().send(COMMAND, arguments).thenApply(reply -> {
            if (reply instanceof Result.Error error && error.message().startsWith("NOPERM User ")) {
                throw new CommandException(
                        error.message() + ". Raw data bypasses the service's own checks, so it needs an"
                                + " administrator, or the ACL rule +huck.state without a limit to groups.");
            }
            return reply instanceof Result.Error error && error.message().matches("NO(AUTH|PERM) .*")
                    ? reply.orThrow()
                    : reply;
        });
    }

    private static List<StatePart> parts(Result reply) {
        return ReplyFields.elements(reply).stream()
                .map(ReplyFields::of)
                .map(StatePart::new)
                .toList();
    }

    /** Only the group that is shown has a view for each part, because a cluster may have thousands of groups. */
    @Override
    public CompletionStage<List<View>> views(Request request) {
        String shown = shownGroup(request);
        return groups.of(request).thenCompose(names -> {
            CompletionStage<Result> reply =
                    names.contains(shown) ? send(request) : CompletableFuture.completedFuture(new Result.Nil());
            return reply.thenApply(found -> {
                List<View> views = new ArrayList<>();
                for (String group : names) {
                    String prefix = names.equals(List.of(Groups.DEFAULT)) ? "" : group + ": ";
                    views.add(new View(viewOf(group, OVERVIEW), prefix + "Overview", ""));
                    // If the group can't answer, its overview says why.
                    if (group.equals(shown) && found instanceof Result.Array) {
                        parts(found)
                                .forEach(part -> views.add(new View(
                                        viewOf(group, part.name()), prefix + part.title(), part.filterLabel())));
                    }
                }
                return views;
            });
        });
    }

    @Override
    public CompletionStage<DataTable> list(Request request, String view, String filter, String cursor) {
        if (partOf(view).equals(OVERVIEW)) {
            return send(request).thenApply(reply -> overview(groupOf(view), parts(reply)));
        }
        List<Object> arguments = new ArrayList<>(List.of(partOf(view), "after", cursor, "count", DataTable.PAGE_ROWS));
        String prefix = JsonText.toPrefix(filter);
        if (!prefix.isEmpty()) {
            arguments.addAll(List.of("prefix", prefix));
        }
        return send(request, arguments.toArray()).thenApply(reply -> page(ReplyFields.of(reply), !prefix.isEmpty()));
    }

    private static DataTable overview(String group, List<StatePart> parts) {
        DataTable table = new DataTable("Part", "Size", "Content");
        parts.forEach(part -> table.link(viewOf(group, part.name()), part.title(), part.size(), part.content()));
        return table;
    }

    private static DataTable page(ReplyFields reply, boolean isSearch) {
        StatePart part = new StatePart(reply);
        List<String> columns = ReplyFields.texts(reply.get("columns"));
        DataTable table = new DataTable(columns.stream().map(part::heading).toArray(String[]::new));
        List<Result> rows = ReplyFields.elements(reply.get("rows"));
        boolean isCut = false;
        for (Result row : rows) {
            List<String> texts = ReplyFields.texts(row);
            isCut |= texts.stream().anyMatch(text -> text.endsWith("…"));
            String[] cells = new String[columns.size()];
            for (int i = 0; i < cells.length; i++) {
                cells[i] = part.cell(columns.get(i), JsonText.toCell(texts.get(i + 1)));
            }
            table.row(texts.get(0), cells);
        }
        return table.note((isSearch && rows.isEmpty() ? "No key matches. " : "")
                        + part.note()
                        + (isCut ? " Open a row to see its long values whole." : ""))
                .next(reply.text("next"));
    }

    @Override
    public CompletionStage<DataTable> open(Request request, String view, String item, String cursor) {
        long offset = cursor.isEmpty() ? 0 : Long.parseLong(cursor);
        return send(request, partOf(view), "open", item, "offset", offset).thenApply(reply -> {
            if (reply instanceof Result.Nil) {
                return new DataTable().note("This does not exist any more.");
            }
            ReplyFields range = ReplyFields.of(reply);
            long next = range.get("next").asLong();
            boolean isWhole = offset == 0 && next == 0;
            String json = range.text("json");
            return new DataTable("JSON")
                    .row("", JsonText.readable(isWhole ? JsonText.indent(json) : json))
                    .note(isWhole ? "" : String.format(Locale.ROOT, "A long value, from byte %,d on.", offset + 1))
                    .next(next == 0 ? "" : Long.toString(next));
        });
    }
}
