package dev.huck.service.http.api;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import dev.huck.service.http.Stream;
import dev.huck.service.http.StreamSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves a typed service's feed as server-sent events, from a given position or from now on. */
final class FeedResource extends ServiceResource {
    static final String PATH = "/feed";
    static final String AFTER = "after";
    static final String LAST_EVENT_ID = "Last-Event-ID";

    private static final Pattern POSITION = Pattern.compile("\\d{1,19}");
    private static final Pattern POSITION_ERROR = Pattern.compile("(TRIMMED|UNDONE) (\\d+) .*");
    private static final int GONE = 410;

    private final SerialExecutor longEvents = new SerialExecutor();

    FeedResource(ServiceModels models) {
        super(models);
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        return withModel(request, model -> open(request, model)).thenApply(response -> {
            // After any other status than 200, an EventSource gives up without telling its page why.
            boolean isForEvent = response.status() == GONE || FeedStream.isOutage(response);
            return isForEvent && lastEventId(request).isPresent()
                    ? Response.events(new FailedStream(response))
                    : response;
        });
    }

    private static Optional<String> lastEventId(Request request) {
        return request.header(LAST_EVENT_ID).filter(id -> !id.isEmpty());
    }

    private CompletionStage<Response> open(Request request, ServiceModel model) {
        if (!model.hasEvents()) {
            return completed(ProblemDetails.of(404, "this service has no feed, because its interface lacks @Emits"));
        }
        for (var parameter : request.query().entrySet()) {
            if (!parameter.getKey().equals(AFTER) || parameter.getValue().size() > 1) {
                return invalid(parameter.getKey(), "the feed takes only the parameter 'after', and that once");
            }
        }
        // A browser that reconnects repeats its first URL, so the header takes precedence.
        Optional<String> given = lastEventId(request).or(() -> request.query(AFTER));
        if (given.isEmpty()) {
            return request.client()
                    .ask(Command.of("raft", "feed", "info"))
                    .thenCompose(answer -> answer.result() instanceof Result.Array info
                            ? openAfter(request, model, latest(info.elements()))
                            : CompletableFuture.completedFuture(refusalOf(answer)));
        }
        // Nineteen digits fit into 64 bits, and are negative if they exceed a long.
        long position = POSITION.matcher(given.get()).matches() ? Long.parseUnsignedLong(given.get()) : -1;
        return position >= 0
                ? openAfter(request, model, position)
                : invalid(
                        lastEventId(request).isPresent() ? LAST_EVENT_ID : AFTER,
                        "a position is the id of an event, or 0 for the feed's beginning");
    }

    private static CompletionStage<Response> invalid(String parameter, String detail) {
        return completed(ProblemDetails.of(400, detail).with("parameter", parameter));
    }

    private static long latest(List<Result> info) {
        int name = 0;
        while (!info.get(name).asString().equals("latest")) {
            name += 2;
        }
        return Long.parseLong(info.get(name + 1).asString());
    }

    /** Tries a read first, so that a missing right or a lost position gets its own status. */
    private CompletionStage<Response> openAfter(Request request, ServiceModel model, long position) {
        return request.client()
                .ask(Command.of("raft", "feed", "read", position, "count", 1, "maxlen", 0))
                .thenApply(answer -> answer.result().isError()
                        ? refusalOf(answer)
                        : Response.events(new FeedStream(request, model::eventToJson, position, longEvents)));
    }

    /** Returns the problem for an error reply of {@code RAFT FEED}. */
    static Response refusalOf(Answer answer) {
        Matcher lost = POSITION_ERROR.matcher(answer.result() instanceof Result.Error error ? error.message() : "");
        if (!lost.matches()) {
            return ProblemDetails.of(answer).toResponse();
        }
        String detail = lost.group(1).equals("TRIMMED")
                ? "the feed has deleted events after this position. To go on without them, continue after "
                : "the feed has no event at this position: a restore has undone it, or it belongs to another feed."
                        + " Discard your later events, and continue after ";
        return ProblemDetails.of(GONE, detail + lost.group(2))
                .with("code", lost.group(1))
                .with("resumeAfter", lost.group(2))
                .toResponse();
    }

    private record FailedStream(Response problem) implements StreamSource {
        @Override
        public void opened(Stream stream) {
            FeedStream.fail(stream, problem);
        }

        @Override
        public void closed() {}
    }
}
