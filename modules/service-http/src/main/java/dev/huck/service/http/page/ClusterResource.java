package dev.huck.service.http.page;

import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.NodeEvent.RoleChanged;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.PastEvent;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import dev.huck.service.http.page.Reports.Heard;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * What the page shows, as JSON: {@code ?after=N} leaves out events up to that number, {@code ?rights} adds what the
 * user may change.
 */
final class ClusterResource implements Resource {
    private final Reports reports;

    ClusterResource(Reports reports) {
        this.reports = reports;
    }

    @Override
    public Set<String> methods() {
        return Set.of("GET", "OPTIONS");
    }

    @Override
    public boolean changes(String method) {
        return false;
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        if (request.method().equals("OPTIONS")) {
            // A browser asks so before it sends a password to another member.
            return done(
                    request,
                    Response.empty(204)
                            .with("access-control-allow-headers", "authorization")
                            .with("access-control-max-age", "600"));
        }
        if (!request.mayWatch()) {
            // Without WWW-Authenticate, so that the browser leaves it to the page to ask for a password.
            return done(request, Response.text(401, "this needs a user who may run INFO, and the password"));
        }
        List<MemberInfo> members = request.node().status().members();
        return reports.refresh(members)
                .thenApply(
                        refreshed -> Origins.allow(request, Response.of(200, "application/json", describe(request))));
    }

    private static CompletionStage<Response> done(Request request, Response response) {
        return CompletableFuture.completedFuture(Origins.allow(request, response));
    }

    private String describe(Request request) {
        NodeStatus status = request.node().status();
        Json all = Json.object()
                .with("node", request.node().address())
                .with("time", System.currentTimeMillis())
                .with("role", word(status.role()))
                .with("term", status.term())
                .with("leader", status.leader().orElse(""))
                .with(
                        "changing",
                        status.configuration().joint() || status.configuration().planned())
                .with("members", status.members(), (json, member) -> describe(json, member, status));
        if (request.query("rights").isPresent()) {
            List<Change> allowed = Arrays.stream(Change.values())
                    .filter(change -> request.may(change.command("anybody")))
                    .toList();
            all.with("may", allowed, (json, change) -> json.with("change", word(change)));
        }
        long after = request.query("after").map(ClusterResource::number).orElse(0L);
        List<PastEvent> past = request.node().pastEvents();
        List<PastEvent> missing =
                past.stream().filter(event -> event.number() > after).toList();
        return all.with("newest", past.isEmpty() ? 0 : past.get(past.size() - 1).number())
                .with("events", missing, ClusterResource::describe)
                .toString();
    }

    /** Page and node are of the same version, except while the node is updated. */
    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private void describe(Json json, MemberInfo member, NodeStatus status) {
        json.with("address", member.address()).with("id", member.id()).with("voting", word(member.voting()));
        Heard heard = reports.last(member.address());
        if (heard == null) {
            return;
        }
        Map<String, Long> figures = heard.report().figures();
        json.with("role", word(heard.report().role()))
                .with("heard", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heard.at()))
                .with("answer_nanos", heard.nanos());
        figures.forEach((name, value) -> {
            // Stores have no meaning for people, and no room in a browser's numbers.
            if (name.equals("leader") || name.equals("vote")) {
                json.with(name, address(value, status));
            } else {
                json.with(name, value);
            }
        });
    }

    private static String address(long store, NodeStatus status) {
        return status.members().stream()
                .filter(member -> member.storeId() == store)
                .map(MemberInfo::address)
                .findFirst()
                .orElse("");
    }

    private static void describe(Json json, PastEvent past) {
        json.with("number", past.number())
                .with("time", past.time().toEpochMilli())
                .with("text", EventText.of(past.event()))
                .with("bad", EventText.isBad(past.event()));
        if (past.event() instanceof RoleChanged changed) {
            json.with("term", changed.term()).with("leader", changed.leader().orElse(""));
        }
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
