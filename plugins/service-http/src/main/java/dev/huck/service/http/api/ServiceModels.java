package dev.huck.service.http.api;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.GroupInfo;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Remembers the model of each group's service, so that a call need not ask for it. Thread-safe. */
final class ServiceModels {
    /**
     * The default group's description comes from this process, and never changes. Another group's may come from any node with a replica,
     * which may be upgraded at any time.
     */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long UNKNOWN_GROUP = -1;

    static final Command DESCRIBE = Command.of("huck.interface");
    private static final Command LOOK_UP = Command.of("command", "info", DESCRIBE.name());

    private final Map<String, Entry> byGroup = new ConcurrentHashMap<>();
    private volatile long nextCleanup = System.nanoTime();

    /** Null until it is known. */
    private volatile @Nullable Boolean hasDefaultService;

    @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
    private record Entry(long groupId, long nanos, byte[] description, ServiceModel model) {}

    /** Returns the id of a group, which tells it from a dropped group of the same name. */
    static long idOf(Node node, String group) {
        return group.equals(Groups.DEFAULT)
                ? 0
                : node.groups().find(group).map(GroupInfo::id).orElse(UNKNOWN_GROUP);
    }

    /** Whether the default group is known to run no typed service. A node that has started knows that at once. */
    boolean lacksDefaultService(Node node) {
        if (hasDefaultService == null) {
            var unused = isService(node, Groups.DEFAULT, 0);
        }
        return Boolean.FALSE.equals(hasDefaultService);
    }

    /**
     * Finds out whether a group may be sent {@link #DESCRIBE}. Another state machine might log any command as a write. The node asks
     * with a client of its own, because a caller need not have the right to {@code COMMAND}.
     *
     * @return an answer whose result is a {@link Result.Bool}, or an error
     */
    CompletionStage<Answer> isService(Node node, String group, long groupId) {
        Entry entry = byGroup.get(group);
        Boolean known = groupId == 0 ? hasDefaultService : null;
        if (known != null || (entry != null && entry.groupId == groupId && groupId != UNKNOWN_GROUP)) {
            return CompletableFuture.completedFuture(Answer.of(new Result.Bool(known == null || known)));
        }
        Client client = groupId == 0 ? node.client() : node.groups().client(group);
        return client.ask(LOOK_UP).thenApply(answer -> {
            client.close();
            if (!(answer.result() instanceof Result.Array commands)) {
                return answer;
            }
            boolean isDeclared = commands.elements().stream().anyMatch(Result.Array.class::isInstance);
            if (groupId == 0) {
                hasDefaultService = isDeclared;
            }
            return Answer.of(new Result.Bool(isDeclared));
        });
    }

    /** Returns null if the group must be asked for its description. */
    @Nullable
    ServiceModel find(Node node, String group) {
        Entry entry = byGroup.get(group);
        if (entry == null) {
            return null;
        }
        return entry.groupId == 0
                        || (entry.groupId != UNKNOWN_GROUP
                                && System.nanoTime() - entry.nanos < MAX_AGE_NANOS
                                && entry.groupId == idOf(node, group))
                ? entry.model
                : null;
    }

    /**
     * Returns the model for a description. Groups of one kind share it.
     *
     * @param groupId the group's id before it was asked
     * @throws IllegalArgumentException if the description is not understood
     */
    ServiceModel update(Node node, String group, long groupId, byte[] description) {
        Entry same = byGroup.get(group);
        if (same == null || !Arrays.equals(same.description, description)) {
            same = byGroup.values().stream()
                    .filter(other -> Arrays.equals(other.description, description))
                    .findAny()
                    .orElse(null);
        }
        long now = System.nanoTime();
        Entry entry = same == null
                ? new Entry(
                        groupId,
                        now,
                        description,
                        DescriptionParser.parse(new String(description, StandardCharsets.UTF_8)))
                : new Entry(groupId, now, same.description, same.model);
        if (byGroup.put(group, entry) == null && now - nextCleanup >= 0) {
            nextCleanup = now + MAX_AGE_NANOS;
            byGroup.keySet().removeIf(name -> idOf(node, name) == UNKNOWN_GROUP);
        }
        return entry.model;
    }
}
