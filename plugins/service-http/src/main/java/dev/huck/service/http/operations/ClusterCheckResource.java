package dev.huck.service.http.operations;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.NodeHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * A check of the whole cluster, from a fresh poll of its members. Like a {@link HealthCheckResource}, it answers by its HTTP
 * status and needs no password, and only users who may read the metrics see the details.
 */
final class ClusterCheckResource implements Resource {
    private record Verdict(boolean hasPassed, String summary, List<String> details) {}

    private final BiFunction<Request, ClusterHealth, Verdict> check;

    private ClusterCheckResource(BiFunction<Request, ClusterHealth, Verdict> check) {
        this.check = check;
    }

    /** Returns the check that no group is unavailable. */
    static ClusterCheckResource available() {
        return new ClusterCheckResource((request, health) -> {
            List<String> details = new ArrayList<>();
            for (Problem problem : Problem.values()) {
                addDetail(
                        details, problem.name().toLowerCase(Locale.ROOT).replace('_', '-'), health.groupsWith(problem));
            }
            addDetail(
                    details,
                    "nodes down",
                    health.nodes().stream()
                            .filter(node -> !node.isUp())
                            .map(NodeHealth::id)
                            .toList());
            health.problems().stream()
                    .filter(problem -> problem.kind() != NodeProblem.Kind.DOWN)
                    .forEach(problem -> details.add(problem.description()));
            boolean isAvailable = health.groupsWith(Problem.UNAVAILABLE).isEmpty();
            return new Verdict(isAvailable, isAvailable ? "available" : "unavailable", details);
        });
    }

    private static void addDetail(List<String> details, String finding, List<String> names) {
        if (!names.isEmpty()) {
            details.add(finding + ": " + String.join(", ", names));
        }
    }

    /** Returns the check that this node may stop, or the nodes that the parameter {@code nodes} or {@code zone} names. */
    static ClusterCheckResource canStop() {
        return new ClusterCheckResource((request, health) -> {
            List<String> zones = request.query().getOrDefault("zone", List.of());
            if (zones.size() > 1
                    || !Set.of(zones.isEmpty() ? "nodes" : "zone")
                            .containsAll(request.query().keySet())) {
                return new Verdict(false, "unknown", List.of("the only parameter is 'nodes', or one 'zone'"));
            }
            String self = request.node().status().id();
            // A node that has been removed is no member, and may stop.
            List<String> nodes = Optional.ofNullable(request.query().get("nodes"))
                    .map(lists -> List.of(String.join(",", lists).split(",", -1)))
                    .orElseGet(() -> health.nodes().stream()
                            .map(NodeHealth::id)
                            .filter(self::equals)
                            .toList());
            Optional<String> objection =
                    zones.isEmpty() ? health.objectionToStopping(nodes) : health.objectionToStoppingZone(zones.get(0));
            return new Verdict(
                    objection.isEmpty(),
                    objection.isEmpty() ? "safe" : "unsafe",
                    objection.stream().toList());
        });
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        boolean mayWatch = request.mayWatch();
        return request.node().clusterHealth().handle((health, failure) -> {
            Verdict verdict = failure == null
                    ? check.apply(request, health)
                    : new Verdict(false, "unknown", List.of("this node is starting or stopping"));
            StringBuilder text = new StringBuilder(verdict.summary());
            if (mayWatch) {
                verdict.details().forEach(detail -> text.append("\n[-] ").append(detail));
            }
            return Response.text(verdict.hasPassed() ? 200 : 503, text.toString());
        });
    }

    @Override
    public boolean isOpen() {
        return true;
    }
}
