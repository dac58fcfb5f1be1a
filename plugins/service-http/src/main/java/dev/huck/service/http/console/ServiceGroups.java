package dev.huck.service.http.console;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Finds the groups whose state machine is a typed service. Thread-safe. */
final class ServiceGroups {
    /** The command is not sent to find that out, because another state machine might take any command for a write. */
    private static final Command PROBE = Command.of("command", "info", StateBrowser.COMMAND);

    /** A group whose replicas are all on dead nodes must not hide the others. */
    private static final int PROBE_SECONDS = 5;

    private final Node node;
    private final Set<String> typedKinds = ConcurrentHashMap.newKeySet();

    ServiceGroups(Node node) {
        this.node = node;
    }

    boolean exists(String group) {
        return node.groups().find(group).isPresent();
    }

    /** Returns those that the request's user may select, beginning with the default group. */
    CompletionStage<List<String>> of(Request request) {
        List<GroupInfo> groups = node.groups().list().stream()
                .filter(group -> group.state() != GroupInfo.State.CREATING)
                .filter(group -> group.name().equals(Groups.DEFAULT)
                        || request.may(Command.of("raft", "group", "use", group.name())))
                .toList();
        Map<String, GroupInfo> unknownKinds = new HashMap<>();
        groups.stream()
                .filter(group -> !typedKinds.contains(group.kind()))
                .forEach(group -> unknownKinds.merge(
                        group.kind(), group, (one, other) -> one.leader().isPresent() ? one : other));
        return CompletableFuture.allOf(
                        unknownKinds.values().stream().map(this::probe).toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> groups.stream()
                        .filter(group -> typedKinds.contains(group.kind()))
                        .map(GroupInfo::name)
                        .toList());
    }

    private CompletableFuture<?> probe(GroupInfo group) {
        Client client = node.groups().client(group.name());
        return client.send(PROBE)
                .toCompletableFuture()
                .completeOnTimeout(new Result.Nil(), PROBE_SECONDS, TimeUnit.SECONDS)
                .whenCompleteAsync((reply, failure) -> {
                    if (reply instanceof Result.Array found
                            && found.elements().stream().anyMatch(Result.Array.class::isInstance)) {
                        typedKinds.add(group.kind());
                    }
                    client.close();
                });
    }

    /** Answers with the names in a JSON array. A group's name has no character that JSON escapes. */
    CompletionStage<Response> answer(Request request) {
        if (!request.mayWatch()) {
            return CompletableFuture.completedFuture(Response.text(403, "the page needs a user who may run INFO"));
        }
        return of(request)
                .thenApply(names -> Response.of(
                        200,
                        "application/json",
                        names.stream().map(name -> '"' + name + '"').collect(Collectors.joining(",", "[", "]"))));
    }
}
