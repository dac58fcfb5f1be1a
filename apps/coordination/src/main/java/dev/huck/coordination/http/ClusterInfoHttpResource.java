package dev.huck.coordination.http;

import dev.huck.common.HostPort;
import dev.huck.coordination.Coordinator;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.lang.module.ModuleDescriptor;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves Tansu's {@code /api/info}, which describes this node's view of its cluster. */
final class ClusterInfoHttpResource implements Resource {
    private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+).*");
    private static final Answer DENIED =
            Answer.of(new Result.Error("NOAUTH this needs a user who may run INFO, and the password"));

    @Override
    public boolean isOpen() {
        return true; // answer() checks the user's permission itself
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        return CompletableFuture.completedFuture(
                request.mayWatch()
                        ? Response.of(
                                200,
                                "application/json",
                                JsonCodec.text(of(request.node().status())))
                        : Response.error(DENIED));
    }

    private static Map<String, Object> of(NodeStatus status) {
        String version = version();
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("applications", Map.of("huck", version));
        all.put("consensus", consensus(status));
        Matcher numbers = VERSION.matcher(version);
        Map<String, Object> parts = new LinkedHashMap<>();
        if (numbers.matches()) {
            parts.put("major", Long.valueOf(numbers.group(1)));
            parts.put("minor", Long.valueOf(numbers.group(2)));
            parts.put("patch", Long.valueOf(numbers.group(3)));
        }
        all.put("version", parts);
        return all;
    }

    private static Map<String, Object> consensus(NodeStatus status) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("cluster", NodeStatusHeaders.cluster(status));
        all.put("commit_index", status.commitIndex());
        Map<String, Object> others = new LinkedHashMap<>();
        for (MemberInfo member : status.members()) {
            if (member.storeId() != status.storeId()) {
                others.put(member.id(), address(member.address()));
            }
            if (status.leader().filter(member.address()::equals).isPresent()) {
                all.put("leader", Map.of("id", member.id()));
            }
        }
        all.put("connections", others);
        all.put("env", NodeStatusHeaders.ENVIRONMENT);
        all.put("id", status.id());
        all.put("last_applied", status.appliedIndex());
        all.put("role", NodeStatusHeaders.role(status));
        all.put("term", status.term());
        return all;
    }

    private static Map<String, Object> address(String address) {
        HostPort parts = HostPort.parse(address).orElseThrow();
        return Map.of("host", parts.writtenHost(), "port", (long) parts.port());
    }

    private static String version() {
        ModuleDescriptor module = Coordinator.class.getModule().getDescriptor();
        String version = module == null
                ? Coordinator.class.getPackage().getImplementationVersion()
                : module.rawVersion().orElse(null);
        return version == null ? "0.0.0" : version;
    }
}
