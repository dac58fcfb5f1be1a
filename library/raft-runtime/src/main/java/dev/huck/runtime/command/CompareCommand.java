package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.runtime.comparison.StateComparer;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.user.AclUser;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code RAFT COMPARE}: has the replicas of each group compare their states. */
final class CompareCommand {
    private static final int MAX_NAMED_FAILURES = 10;

    /** Each group waits some seconds for a node that is down, which would add up to minutes if they took turns. */
    private static final int MAX_CONCURRENT_GROUPS = 32;

    private final GroupChannel client;
    private final Queue<String> remaining;
    private final Map<String, String> failuresByGroup = new TreeMap<>();
    private final CompletableFuture<Consumer<Reply>> done = new CompletableFuture<>();
    private int running;

    private CompareCommand(GroupChannel client, List<String> groups) {
        this.client = client;
        this.remaining = new ArrayDeque<>(groups);
    }

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|compare", Arity.atLeast(1), "admin")
                        .help(
                                "Returns OK if the replicas of each group have equal states, or an error that"
                                        + " says where they differ. Without arguments, it compares the selected group,"
                                        + " or all groups if none is selected.",
                                "[group ...]"),
                (client, command) -> {
                    AclUser user = client.caller().userWithGroupRules();
                    client.answerLater(() -> start(client, command, user), command);
                });
    }

    /** @param user null if no group rule restricts the user */
    private static CompletionStage<Consumer<Reply>> start(
            GroupChannel client, Command command, @Nullable AclUser user) {
        GroupContext context = client.context().group();
        List<String> groups = IntStream.range(1, command.count())
                .mapToObj(command::string)
                .distinct()
                .toList();
        for (String group : groups) {
            if (user != null && !user.mayUseGroup(group)) {
                return CompletableFuture.completedFuture(
                        reply -> reply.error("NOPERM this user may not use the group '" + group + "'"));
            }
        }
        if (groups.isEmpty()) {
            boolean hasFurtherGroups =
                    !client.runner().directory().get().groups().isEmpty();
            groups = hasFurtherGroups
                    ? new VisibleGroups(context.groups(), user)
                            .list().stream()
                                    .filter(group -> group.state() != GroupInfo.State.CREATING)
                                    .map(GroupInfo::name)
                                    .toList()
                    : List.of(context.name());
        }
        CompareCommand run = new CompareCommand(client, groups);
        run.startMore();
        return run.done;
    }

    /** State machine thread only. */
    private void startMore() {
        while (running < MAX_CONCURRENT_GROUPS && !remaining.isEmpty()) {
            String group = remaining.remove();
            running++;
            var unused = compare(group)
                    .whenComplete((equal, failure) -> client.runner().execute(() -> onCompared(group, failure)));
        }
        if (running == 0) {
            done.complete(failuresByGroup.isEmpty() ? Reply::ok : reply -> reply.error(error()));
        }
    }

    private void onCompared(String group, @Nullable Throwable failure) {
        if (failure != null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            failuresByGroup.put(group, describe(group, String.valueOf(cause == null ? failure : cause.getMessage())));
        }
        running--;
        startMore();
    }

    /** The group may have no replica on this node, so it is asked as a client would. */
    private CompletionStage<Void> compare(String group) {
        GroupContext context = client.context().group();
        if (group.equals(context.name())) {
            return client.runner().comparer().compare();
        }
        try {
            Client other = LocalClient.withoutAudit(context.groups().client(group));
            return other.send("raft", "compare", group)
                    .whenComplete((result, failure) -> other.close())
                    .thenAccept(result -> {
                        if (result instanceof Result.Error error) {
                            throw new CommandException(error.message());
                        }
                    });
        } catch (CommandException | HuckException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static String describe(String group, String error) {
        String prefix = "group " + group + ": ";
        String reason = error.startsWith("ERR ") ? error.substring("ERR ".length()) : error;
        return reason.startsWith(prefix) ? reason : prefix + reason;
    }

    private String error() {
        // A node that is down fails many groups, and must not hide the one group whose states differ.
        List<String> failures = failuresByGroup.values().stream()
                .sorted(Comparator.comparing(failure -> !failure.contains(StateComparer.DIFFERS)))
                .toList();
        int unnamed = failures.size() - MAX_NAMED_FAILURES;
        return "ERR " + String.join("; ", unnamed > 0 ? failures.subList(0, MAX_NAMED_FAILURES) : failures)
                + (unnamed > 0 ? "; and " + unnamed + " more groups" : "");
    }
}
