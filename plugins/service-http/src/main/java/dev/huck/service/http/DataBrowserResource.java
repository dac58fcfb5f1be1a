package dev.huck.service.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.huck.common.NoTouchAware;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves a {@link DataBrowser} to the status page. The requests and responses are private to that page. */
public final class DataBrowserResource implements Resource {
    private static final JsonFactory JSON = new JsonFactory();

    private static final int MAX_FORM_BYTES = 1 << 20;
    private static final int MAX_REQUESTS_FOR_A_CELL = 10;

    private final DataBrowser browser;

    private interface Fields {
        void write(JsonGenerator json) throws IOException;
    }

    /**
     * Creates the resource.
     *
     * @param browser reads the program's data
     */
    public DataBrowserResource(DataBrowser browser) {
        this.browser = browser;
    }

    /** The page posts the parameters that do not fit into a URL. The view is always in the URL. */
    @Override
    public Set<String> methods() {
        return Set.of("GET", "POST");
    }

    @Override
    public boolean changes(String method) {
        return false;
    }

    @Override
    public int longestBody() {
        return MAX_FORM_BYTES;
    }

    @Override
    public String group(Request request) {
        return browser.group(request.query("view").orElse(""));
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        // The page reads its keys every second, which would make them the last to be evicted.
        setNoTouch(request, true);
        return CompletableFuture.completedFuture(request)
                .thenCompose(this::read)
                .whenComplete((response, error) -> setNoTouch(request, false))
                .exceptionally(DataBrowserResource::failure);
    }

    private static void setNoTouch(Request request, boolean isOn) {
        if (request.client() instanceof NoTouchAware client) {
            client.setNoTouch(isOn);
        }
    }

    private CompletionStage<Response> read(Request request) {
        String view = request.query("view").orElse("");
        if (view.isEmpty()) {
            return browser.views(request).thenApply(views -> response(json -> writeViews(json, views)));
        }
        Map<String, List<String>> parameters = request.method().equals("POST") ? request.form() : request.query();
        String item = first(parameters, "item");
        String cursor = first(parameters, "cursor");
        String digest = first(parameters, "cell");
        Function<String, CompletionStage<DataTable>> pages = at -> item.isEmpty()
                ? browser.list(request, view, first(parameters, "filter"), at)
                : browser.open(request, view, item, at);
        CompletionStage<DataTable> page = digest.isEmpty()
                ? pages.apply(cursor)
                : findCell(pages, cursor, digest, MAX_REQUESTS_FOR_A_CELL)
                        .thenApply(cell -> cell.page(first(parameters, "part")));
        return page.thenApply(table -> response(table::write));
    }

    private static String first(Map<String, List<String>> parameters, String name) {
        return parameters.getOrDefault(name, List.of("")).get(0);
    }

    /**
     * A cell is named by its content, because another value may have taken its row since the user saw it. Later pages are
     * read too, because new rows may have come before it, or a search may get less far in the same time.
     */
    private static CompletionStage<DataCell> findCell(
            Function<String, CompletionStage<DataTable>> pages, String cursor, String digest, int requestsLeft) {
        return pages.apply(cursor).thenCompose(table -> {
            Optional<DataCell> cell = table.cell(digest);
            if (cell.isPresent()) {
                return CompletableFuture.completedFuture(cell.get());
            }
            if (table.nextCursor().isEmpty() || requestsLeft == 1) {
                throw new CommandException("ERR this value has changed, or has left its page");
            }
            return findCell(pages, table.nextCursor(), digest, requestsLeft - 1);
        });
    }

    /** Converts a failure, which a {@link CompletionException} wraps, unless it is a fault of the browser. */
    private static Response failure(Throwable thrown) {
        Throwable cause = Objects.requireNonNullElse(thrown.getCause(), thrown);
        if (cause instanceof CommandException) {
            return Response.error(Answer.of(new Result.Error(String.valueOf(cause.getMessage()))));
        }
        if (cause instanceof IllegalArgumentException) {
            return Response.text(400, "the item or cursor is not one that this resource has returned");
        }
        throw new CompletionException(cause);
    }

    private static void writeViews(JsonGenerator json, List<DataBrowser.View> views) throws IOException {
        json.writeArrayFieldStart("views");
        for (DataBrowser.View view : views) {
            json.writeStartObject();
            json.writeStringField("id", view.id());
            json.writeStringField("label", view.label());
            json.writeStringField("filterLabel", view.filterLabel());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static Response response(Fields fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            fields.write(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Response.of(200, "application/json", text.toString());
    }
}
