package dev.huck.service.http.page;

import static dev.huck.service.http.page.ClusterHealthJson.writeStrings;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.GroupEvent;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.ProblemEvent;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeEvent.ConfigurationChanged;
import dev.huck.raft.api.admin.NodeEvent.RoleChanged;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import dev.huck.service.http.page.MemberReportCache.ReceivedReport;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Serves the data of the status page as JSON. {@code ?after=N} omits the events up to number N, {@code ?group_after=N} and
 * {@code ?problem_after=N} do so for the events of groups and of problems, and {@code ?rights} adds the actions that the user may perform.
 */
final class ClusterStatusResource implements Resource {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Set<ProblemEvent.Type> BAD_EVENTS =
            Set.of(ProblemEvent.Type.PROBLEM_BEGAN, ProblemEvent.Type.ZONE_DOWN);

    private final MemberReportCache reports;
    private final ClusterHealthCache health;

    ClusterStatusResource(MemberReportCache reports, ClusterHealthCache health) {
        this.health = health;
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
        Optional<Response> early = CorsPolicy.preflightOrRefusal(request);
        if (early.isPresent()) {
            return CompletableFuture.completedFuture(CorsPolicy.allow(request, early.get()));
        }
        List<MemberInfo> members = request.node().status().members();
        CompletableFuture<Void> reported = reports.refresh(members);
        // A node that knows no members is starting or joining, and shows its progress.
        return (members.isEmpty() ? reported : CompletableFuture.allOf(reported, health.refresh()))
                .thenApply(refreshed ->
                        CorsPolicy.allow(request, Response.of(200, "application/json", statusJson(request))));
    }

    private String statusJson(Request request) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            writeCluster(json, request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private void writeCluster(JsonGenerator json, Request request) throws IOException {
        NodeStatus status = request.node().status();
        json.writeStartObject();
        json.writeStringField("node", request.node().address());
        json.writeNumberField("time", System.currentTimeMillis());
        json.writeStringField("role", lowerCaseName(status.role()));
        json.writeNumberField("term", status.term());
        json.writeStringField("leader", status.leader().orElse(""));
        json.writeBooleanField(
                "changing",
                status.configuration().joint() || status.configuration().planned());
        if (status.members().isEmpty()) {
            // A joining or starting node learns the members from the snapshot, so no report shows its progress.
            Map<String, Long> metrics = request.node().metrics();
            for (String task : List.of("snapshot_receiving", "snapshot_loading")) {
                for (String name : List.of(task + "_done_bytes", task + "_size_bytes")) {
                    json.writeNumberField(name, metrics.getOrDefault(name, 0L));
                }
            }
        }
        if (!status.members().isEmpty() && !includes(status.members(), status)) {
            // A node that is being added also knows configurations without itself.
            boolean wasMember = request.node().pastEvents().stream()
                    .anyMatch(past -> past.event() instanceof ConfigurationChanged changed
                            && includes(changed.members(), status));
            json.writeStringField("outside", wasMember ? "removed" : "unknown");
        }
        json.writeArrayFieldStart("members");
        for (MemberInfo member : status.members()) {
            writeMember(json, member, request.node(), status);
        }
        json.writeEndArray();
        writeGroups(json, request.node());
        Optional<ClusterHealth> latest = health.latest();
        if (latest.isPresent()) {
            ClusterHealthJson.write(json, latest.get());
        }
        if (request.query("rights").isPresent()) {
            json.writeArrayFieldStart("may");
            for (AdminAction change : AdminAction.values()) {
                if (request.may(change.command("anybody"))) {
                    json.writeStartObject();
                    json.writeStringField("change", lowerCaseName(change));
                    json.writeEndObject();
                }
            }
            json.writeEndArray();
        }
        long after = lastSeen(request, "after");
        List<PastEvent> past = request.node().pastEvents();
        json.writeNumberField(
                "newest", past.isEmpty() ? 0 : past.get(past.size() - 1).number());
        json.writeArrayFieldStart("events");
        for (PastEvent event : NodeEventFormatter.withoutRepetitions(past)) {
            if (event.number() > after) {
                writeEvent(json, event);
            }
        }
        json.writeEndArray();
        writeGroupEvents(json, request);
        writeProblemEvents(json, request);
        json.writeEndObject();
    }

    private static boolean includes(List<MemberInfo> members, NodeStatus node) {
        return members.stream().anyMatch(member -> member.id().equals(node.id()));
    }

    private static void writeGroupEvents(JsonGenerator json, Request request) throws IOException {
        long after = lastSeen(request, "group_after");
        json.writeArrayFieldStart("group_events");
        for (GroupEvent event : request.node().pastGroupEvents()) {
            if (event.number() > after) {
                json.writeStartObject();
                json.writeNumberField("group_number", event.number());
                json.writeNumberField("time", event.time().toEpochMilli());
                json.writeStringField("text", event.description());
                json.writeBooleanField("bad", event.type() == GroupEvent.Type.UNAVAILABLE);
                json.writeEndObject();
            }
        }
        json.writeEndArray();
    }

    private static void writeProblemEvents(JsonGenerator json, Request request) throws IOException {
        long after = lastSeen(request, "problem_after");
        json.writeArrayFieldStart("problem_events");
        for (ProblemEvent event : request.node().pastProblemEvents()) {
            if (event.number() > after) {
                json.writeStartObject();
                json.writeNumberField("problem_number", event.number());
                json.writeNumberField("time", event.time().toEpochMilli());
                json.writeStringField("text", event.description());
                json.writeBooleanField("bad", BAD_EVENTS.contains(event.type()));
                json.writeEndObject();
            }
        }
        json.writeEndArray();
    }

    private static long lastSeen(Request request, String parameter) {
        return request.query(parameter)
                .map(ClusterStatusResource::parseEventNumber)
                .orElse(0L);
    }

    /**
     * Parses the number of the last event that the page has seen. An invalid number counts as 0, so all events are
     * sent.
     */
    private static long parseEventNumber(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private void writeMember(JsonGenerator json, MemberInfo member, Node node, NodeStatus status) throws IOException {
        json.writeStartObject();
        json.writeStringField("address", member.address());
        json.writeStringField("id", member.id());
        json.writeStringField("voting", lowerCaseName(member.voting()));
        ReceivedReport received = reports.latest(member.address());
        if (received != null) {
            json.writeStringField("role", lowerCaseName(received.report().role()));
            json.writeNumberField(
                    "heard", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - received.receivedAtNanos()));
            json.writeNumberField("answer_nanos", received.roundTripNanos());
            for (Map.Entry<String, Long> figure : received.report().figures().entrySet()) {
                String name = figure.getKey();
                // Store ids become addresses: an id means nothing to a reader, and JavaScript would round it.
                if (name.equals("leader") || name.equals("vote")) {
                    json.writeStringField(name, address(figure.getValue(), status));
                } else {
                    json.writeNumberField(name, figure.getValue());
                }
            }
        } else if (member.id().equals(status.id())) {
            // An engine without reports, such as Ratis, knows the backups only of this node.
            for (Map.Entry<String, Long> metric : node.metrics().entrySet()) {
                if (metric.getKey().startsWith("backup_")) {
                    json.writeNumberField(metric.getKey(), metric.getValue());
                }
            }
        }
        json.writeEndObject();
    }

    /** Writes nothing for a cluster with one group. The members' figures have the sizes of the replicas. */
    private static void writeGroups(JsonGenerator json, Node node) throws IOException {
        List<GroupInfo> groups;
        GroupPlacement placement;
        try {
            groups = node.groups().list();
            if (groups.size() == 1) {
                return;
            }
            placement = node.groups().placement();
        } catch (HuckException | CommandException | UnsupportedOperationException unavailable) {
            return; // The node is starting, or its engine has no groups.
        }
        json.writeBooleanField("rebalancing", placement.isRebalancing());
        json.writeNumberField("moves_left", placement.movesLeft());
        writeStrings(
                json,
                "drained",
                placement.nodes().stream()
                        .filter(GroupPlacement.NodeLoad::isDrained)
                        .map(GroupPlacement.NodeLoad::id)
                        .toList());
        json.writeArrayFieldStart("groups");
        for (GroupInfo group : groups.subList(1, groups.size())) {
            json.writeStartObject();
            json.writeStringField("name", group.name());
            json.writeStringField("kind", group.kind());
            json.writeStringField("state", lowerCaseName(group.state()));
            json.writeStringField("leader", group.leader().orElse(""));
            writeStrings(json, "nodes", group.nodes());
            writeStrings(json, "voters", group.voters());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static String address(long store, NodeStatus status) {
        return status.members().stream()
                .filter(member -> member.storeId() == store)
                .map(MemberInfo::address)
                .findFirst()
                .orElse("");
    }

    private static void writeEvent(JsonGenerator json, PastEvent past) throws IOException {
        json.writeStartObject();
        json.writeNumberField("number", past.number());
        json.writeNumberField("time", past.time().toEpochMilli());
        json.writeStringField("text", NodeEventFormatter.of(past.event()));
        json.writeBooleanField("bad", NodeEventFormatter.needsAttention(past.event()));
        if (past.event() instanceof ConfigurationChanged) {
            json.writeBooleanField("membership", true);
        }
        if (past.event() instanceof RoleChanged changed) {
            json.writeNumberField("term", changed.term());
            json.writeStringField("leader", changed.leader().orElse(""));
        }
        json.writeEndObject();
    }

    private static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
