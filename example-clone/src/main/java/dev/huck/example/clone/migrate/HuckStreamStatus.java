package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.dump.ReplicationCommands;
import dev.huck.example.clone.command.dump.ReplicationStream;
import dev.huck.raft.api.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A group's reply to {@code REPLICATION STATUS}. */
record HuckStreamStatus(
        String id,
        long offset,
        Map<String, Long> endsOfEarlierIds,
        String movedTo,
        boolean isStandby,
        boolean refusesReads)
        implements MigrationSource.StreamEnd {
    static HuckStreamStatus of(MigrationTargetClient group) throws InterruptedException {
        List<Result> map = ((Result.Array) group.retry(() -> group.call("REPLICATION", "STATUS"))).elements();
        Map<String, Long> earlier = new HashMap<>();
        for (Result each : ((Result.Array) map.get(5)).elements()) {
            List<Result> pair = ((Result.Array) each).elements();
            earlier.put(pair.get(0).asString(), pair.get(1).asLong());
        }
        return new HuckStreamStatus(
                map.get(1).asString(),
                map.get(3).asLong(),
                earlier,
                map.get(7).asString(),
                map.get(9).asLong() != 0,
                map.stream()
                        .anyMatch(field -> field instanceof Result.Bulk name
                                && name.asString().equals(ReplicationCommands.REFUSES_READS)));
    }

    /** Returns the current and the earlier replication IDs. */
    Set<String> ids() {
        Set<String> ids = new HashSet<>(endsOfEarlierIds.keySet());
        ids.add(id);
        ids.remove("");
        return ids;
    }

    @Override
    public boolean sharesHistoryWith(RedisReplicationPosition position) {
        return position.replicationId().equals(id)
                || position.offset() <= endsOfEarlierIds.getOrDefault(position.replicationId(), -1L);
    }

    /**
     * A group drops only its oldest ID, and only to make room. Any other missing ID means that the group has lost writes, as when it
     * alone was restored or forced into a new configuration, which leaves the cluster id unchanged.
     */
    @Override
    public MigrationSource.History historyOf(RedisReplicationPosition position) {
        String followed = position.replicationId();
        Long end = followed.equals(id) ? Long.valueOf(offset) : endsOfEarlierIds.get(followed);
        if (end != null) {
            return position.offset() <= end ? MigrationSource.History.SHARED : MigrationSource.History.DIVERGED;
        }
        boolean mayBeDropped = endsOfEarlierIds.size() >= ReplicationStream.MAX_EARLIER_IDS
                && ids().stream().noneMatch(known -> timeOf(known).compareTo(timeOf(followed)) < 0);
        return mayBeDropped ? MigrationSource.History.UNKNOWN : MigrationSource.History.DIVERGED;
    }

    /** Returns the 16 hexadecimal digits of an ID that have the replicated time of its beginning. */
    private static String timeOf(String id) {
        return id.length() < 32 ? "" : id.substring(16, 32);
    }
}
