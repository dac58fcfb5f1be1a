package dev.huck.example.clone.command.dump;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code REPLICATION STATUS} of a cluster with shards, which reports a fence only if every group confirms it. */
public final class ShardedReplicationStatus {
    private static final String MOVED_TO = "moved-to";

    private ShardedReplicationStatus() {}

    public static boolean isStatus(Command command) {
        return command.name().equals("replication") && command.count() == 1 && command.is(0, "status");
    }

    /** Returns the default group's fields. If only some groups have a fence, a further field names the others. */
    public static Map<String, Result> merge(Result.Array ofDefaultGroup, List<Result> ofShards) {
        List<Result> unfenced = new ArrayList<>();
        if (!isFenced(ofDefaultGroup)) {
            unfenced.add(text("default"));
        }
        for (int shard = 0; shard < ofShards.size(); shard++) {
            if (!isFenced(ofShards.get(shard))) {
                unfenced.add(text("shard-" + shard));
            }
        }
        Map<String, Result> merged = fields(ofDefaultGroup);
        ofShards.stream()
                .filter(Result.Array.class::isInstance)
                .map(status -> fields((Result.Array) status).get(ReplicationCommands.BACKLOG_SIZE))
                .findAny()
                .ifPresent(size -> merged.put("backlog-size-per-shard", size));
        if (!unfenced.isEmpty() && unfenced.size() <= ofShards.size()) {
            merged.put(MOVED_TO, text(""));
            merged.put("fence-missing-in", new Result.Array(unfenced));
        }
        return merged;
    }

    private static boolean isFenced(Result status) {
        return status instanceof Result.Array pairs
                && !fields(pairs).getOrDefault(MOVED_TO, text("")).asString().isEmpty();
    }

    private static Map<String, Result> fields(Result.Array pairs) {
        Map<String, Result> fields = new LinkedHashMap<>();
        for (int at = 0; at < pairs.elements().size(); at += 2) {
            fields.put(pairs.elements().get(at).asString(), pairs.elements().get(at + 1));
        }
        return fields;
    }

    private static Result text(String text) {
        return new Result.Bulk(text.getBytes(StandardCharsets.UTF_8));
    }
}
