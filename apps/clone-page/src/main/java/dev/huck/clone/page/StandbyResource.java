package dev.huck.clone.page;

import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Tells the status page whether the cluster is a standby or fenced, from {@code INFO follow}. */
final class StandbyResource implements Resource {
    private static final Pattern FIELD = Pattern.compile("(?m)^(fenced|partly_fenced|standby_lag_ms):(\\d+)");

    @Override
    public CompletionStage<Response> answer(Request request) {
        return request.client()
                .send("info", "follow")
                .thenApply(info -> Response.of(
                        200,
                        "application/json",
                        FIELD.matcher(info.isError() ? "" : info.asString())
                                .results()
                                .map(field -> '"' + field.group(1) + "\":" + field.group(2))
                                .collect(Collectors.joining(",", "{", "}"))));
    }
}
