package dev.huck.raft.api;

import static java.util.Map.entry;

import dev.huck.raft.api.CommandTips.RequestPolicy;
import dev.huck.raft.api.CommandTips.ResponsePolicy;
import dev.huck.raft.api.CommandTips.TransactionRole;
import java.util.Map;

/** What a node assumes about a state machine's commands that have Redis's names. */
final class RedisCommandNames {
    /** The tips for a table that declares none, so that it routes these names as Redis does. */
    static final Map<String, CommandTips> TIPS = Map.ofEntries(
            entry("mget", split(ResponsePolicy.DEFAULT, 1)),
            entry("mset", split(ResponsePolicy.ALL_SUCCEEDED, 2)),
            entry("del", split(ResponsePolicy.AGG_SUM, 1)),
            entry("unlink", split(ResponsePolicy.AGG_SUM, 1)),
            entry("exists", split(ResponsePolicy.AGG_SUM, 1)),
            entry("touch", split(ResponsePolicy.AGG_SUM, 1)),
            entry("dbsize", keyless(RequestPolicy.ALL_SHARDS, ResponsePolicy.AGG_SUM)),
            entry("keys", keyless(RequestPolicy.ALL_SHARDS, ResponsePolicy.DEFAULT)),
            entry("randomkey", keyless(RequestPolicy.ALL_SHARDS, ResponsePolicy.RANDOM)),
            entry("flushall", keyless(RequestPolicy.ALL_SHARDS, ResponsePolicy.ALL_SUCCEEDED)),
            entry("flushdb", keyless(RequestPolicy.ALL_SHARDS, ResponsePolicy.ALL_SUCCEEDED)),
            entry("scan", keyless(RequestPolicy.CURSOR, ResponsePolicy.DEFAULT)),
            entry("script|exists", keyless(RequestPolicy.ALL_COPIES, ResponsePolicy.AGG_MIN)),
            entry("import|end", keyless(RequestPolicy.ALL_GROUPS, ResponsePolicy.DEFAULT)),
            entry("multi", role(TransactionRole.BEGIN, 0)),
            entry("exec", role(TransactionRole.COMMIT, 0)),
            entry("discard", role(TransactionRole.DISCARD, 0)),
            entry("watch", role(TransactionRole.WATCH, 1)),
            entry("unwatch", role(TransactionRole.UNWATCH, 0)));

    private RedisCommandNames() {}

    private static CommandTips split(ResponsePolicy response, int keyStep) {
        return new CommandTips(RequestPolicy.MULTI_SHARD, response, TransactionRole.NONE, keyStep);
    }

    private static CommandTips keyless(RequestPolicy request, ResponsePolicy response) {
        return new CommandTips(request, response, TransactionRole.NONE, 0);
    }

    private static CommandTips role(TransactionRole role, int keyStep) {
        return new CommandTips(RequestPolicy.DEFAULT, ResponsePolicy.DEFAULT, role, keyStep);
    }
}
