package dev.huck.service.http.page;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.VersionStatus;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes the cluster's health for the status page. */
final class ClusterHealthJson {
    private ClusterHealthJson() {}

    /** Writes the field {@code health}. A group is {@code at_quorum} if it needs each of its healthy voters. */
    static void write(JsonGenerator json, ClusterHealth health) throws IOException {
        Set<String> atQuorum = health.nodes().stream()
                .flatMap(node -> health.groupsThatNeed(List.of(node.id())).stream())
                .collect(Collectors.toSet());
        json.writeObjectFieldStart("health");
        json.writeArrayFieldStart("nodes");
        for (ClusterHealth.NodeHealth node : health.nodes()) {
            json.writeStartObject();
            json.writeStringField("id", node.id());
            json.writeStringField("zone", node.zone().orElse(""));
            json.writeBooleanField("up", node.isUp());
            writeStrings(json, "unreached", node.unreached());
            if (node.details().isPresent()) {
                writeDetails(json, node.details().get());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("problems");
        for (NodeProblem problem : health.problems()) {
            json.writeStartObject();
            json.writeStringField("kind", problem.kind().label());
            json.writeStringField("node", problem.node());
            json.writeStringField("text", problem.description());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("groups");
        for (ClusterHealth.GroupHealth group : health.groups()) {
            json.writeStartObject();
            json.writeStringField("name", group.name());
            json.writeStringField("leader", group.leader().orElse(""));
            writeStrings(json, "voters", group.voters());
            writeStrings(json, "healthy", group.healthyVoters());
            writeStrings(
                    json,
                    "problems",
                    group.problems().stream()
                            .map(problem -> problem.name().toLowerCase(Locale.ROOT))
                            .toList());
            json.writeBooleanField("at_quorum", atQuorum.contains(group.name()));
            json.writeEndObject();
        }
        json.writeEndArray();
        writeVersions(json, health.versions());
        json.writeEndObject();
    }

    private static void writeVersions(JsonGenerator json, VersionStatus versions) throws IOException {
        json.writeObjectFieldStart("versions");
        json.writeNumberField("in_use", versions.inUse());
        json.writeNumberField("supported", versions.supported());
        writeStrings(json, "held_by", versions.heldBy());
        json.writeBooleanField("behind", !versions.groupsBehind().isEmpty());
        json.writeEndObject();
    }

    private static void writeDetails(JsonGenerator json, ClusterHealth.NodeDetails details) throws IOException {
        json.writeStringField("version", details.version());
        json.writeNumberField("uptime_seconds", details.uptime().toSeconds());
        json.writeNumberField("heap_used_bytes", details.heapUsedBytes());
        json.writeNumberField("heap_max_bytes", details.heapMaxBytes());
        json.writeNumberField("disk_used_bytes", details.diskUsedBytes());
        json.writeNumberField("disk_free_bytes", details.diskFreeBytes());
        json.writeNumberField("disk_total_bytes", details.diskTotalBytes());
    }

    static void writeStrings(JsonGenerator json, String name, List<String> values) throws IOException {
        json.writeFieldName(name);
        json.writeArray(values.toArray(String[]::new), 0, values.size());
    }
}
