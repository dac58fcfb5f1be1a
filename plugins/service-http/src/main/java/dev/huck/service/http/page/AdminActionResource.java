package dev.huck.service.http.page;

import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Performs an administrative action with the permissions of the request's user. The form fields {@code change} and
 * {@code member} name the action and its target.
 */
final class AdminActionResource implements Resource {

    @Override
    public Set<String> methods() {
        return Set.of("POST");
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        String member;
        AdminAction change;
        try {
            Map<String, List<String>> form = request.form();
            member = form.getOrDefault("member", List.of("")).get(0);
            change = AdminAction.valueOf(
                    form.getOrDefault("change", List.of("")).get(0).toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Response.text(
                    400, "send a form with change=transfer, snapshot, add or remove, and member=ADDRESS"));
        }
        return request.atLeader(change.command(member), Response.text(200, "done"));
    }
}
