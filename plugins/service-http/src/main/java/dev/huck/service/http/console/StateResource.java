package dev.huck.service.http.console;

import dev.huck.raft.api.Groups;
import dev.huck.service.http.DataBrowserResource;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves the {@link StateBrowser}. A program without a typed service gets status 404, so that its page has no tab for it. */
final class StateResource implements Resource {
    private final ServiceGroups groups;
    private final Resource browser;

    StateResource(ServiceGroups groups) {
        this.groups = groups;
        browser = new DataBrowserResource(new StateBrowser(groups));
    }

    @Override
    public Set<String> methods() {
        return Set.of("GET", "POST", "OPTIONS");
    }

    @Override
    public boolean changes(String method) {
        return false;
    }

    @Override
    public int longestBody() {
        return browser.longestBody();
    }

    /** The choice of views has the parts of the group that is shown. It also works when that group has been dropped. */
    @Override
    public String group(Request request) {
        if (!request.query("view").orElse("").isEmpty()) {
            return browser.group(request);
        }
        String shown = StateBrowser.shownGroup(request);
        return groups.exists(shown) ? shown : Groups.DEFAULT;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        return groups.of(request).thenCompose(names -> {
            if (names.isEmpty() || (!request.query("view").orElse("").isEmpty() && !names.contains(group(request)))) {
                return CompletableFuture.completedFuture(Response.text(404, "there is no typed service here"));
            }
            return request.method().equals("OPTIONS")
                    ? CompletableFuture.completedFuture(Response.empty(204))
                    : browser.answer(request);
        });
    }
}
