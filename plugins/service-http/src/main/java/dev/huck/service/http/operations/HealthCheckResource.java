package dev.huck.service.http.operations;

import dev.huck.raft.api.Health;
import dev.huck.raft.api.Health.Check;
import dev.huck.raft.api.admin.Role;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A health check that reports the node's state to load balancers and supervisors by its HTTP status. It needs no
 * password, because such callers rarely have one. Only users who may read the metrics see the details.
 */
final class HealthCheckResource implements Resource {
    private final String healthyText;
    private final String unhealthyText;
    private final Predicate<Request> check;

    private HealthCheckResource(String healthyText, String unhealthyText, Predicate<Request> check) {
        this.healthyText = healthyText;
        this.unhealthyText = unhealthyText;
        this.check = check;
    }

    /** Returns the liveness check, which fails only when the node has stopped or is blocked, and needs a restart. */
    static HealthCheckResource live() {
        return new HealthCheckResource(
                "alive",
                "stopped",
                request -> request.node().status().role() != Role.SHUTDOWN
                        && !request.node().health().hasFailed(Health.THREADS));
    }

    /**
     * Returns the readiness check, which tells whether clients should be sent to the node. With the parameter
     * {@code groups}, all of the node's replicas must be healthy too.
     */
    static HealthCheckResource ready() {
        return new HealthCheckResource("ready", "not ready", request -> {
            Health health = health(request);
            return health.isReady() && !(isSet(request, "groups") && health.hasFailed(Health.GROUPS));
        });
    }

    /**
     * Returns the node's health. The parameter {@code noleader} omits the leader check, because a missing leader is no
     * reason to replace a node.
     */
    private static Health health(Request request) {
        Health health = request.node().health();
        return isSet(request, "noleader") ? health.without(Health.LEADER) : health;
    }

    private static boolean isSet(Request request, String parameter) {
        return request.query(parameter)
                .filter(value -> !value.matches("(?i)false|0"))
                .isPresent();
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        boolean healthy = check.test(request);
        String details = request.mayWatch() ? details(request) : "";
        return CompletableFuture.completedFuture(
                Response.text(healthy ? 200 : 503, (healthy ? healthyText : unhealthyText) + details));
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    private static String details(Request request) {
        return health(request).checks().stream().map(HealthCheckResource::line).collect(Collectors.joining());
    }

    private static String line(Check check) {
        return "\n" + (check.passed() ? "[+] " : "[-] ") + check.name() + ": " + check.detail();
    }
}
