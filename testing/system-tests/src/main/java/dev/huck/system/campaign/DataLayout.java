package dev.huck.system.campaign;

import java.util.List;
import java.util.stream.IntStream;

/**
 * How a campaign's keys are spread over Raft groups. At most one of the two numbers is positive; if neither is, the cluster
 * has only its default group.
 *
 * @param groups the number of groups that the campaign creates, and that clients select with {@code RAFT GROUP USE}
 * @param shards the number of shards with which the nodes are started; clients select nothing
 */
record DataLayout(int groups, int shards) {
    static final DataLayout ONE_GROUP = new DataLayout(0, 0);

    /** The number of replicas of each group or shard. */
    static final int REPLICAS = 3;

    boolean hasManyGroups() {
        return groups > 0 || shards > 0;
    }

    /** Returns the names of the groups that the campaign creates. */
    List<String> groupNames() {
        return IntStream.rangeClosed(1, groups).mapToObj(number -> "g" + number).toList();
    }

    /** Returns the beginnings of the keys: one for each group that clients select, or else a single empty one. */
    List<String> keyPrefixes() {
        return groups == 0
                ? List.of("")
                : groupNames().stream().map(name -> name + "/").toList();
    }

    /** Returns the group that a client selects for a key or a prefix of keys; empty for none. */
    static String groupOf(String key) {
        return key.substring(0, Math.max(0, key.indexOf('/')));
    }

    List<String> nodeOptions() {
        return shards == 0 ? List.of() : List.of("--shards", "" + shards);
    }

    /** Returns the field of a ledger line, with a leading space; empty for one group. */
    String ledgerField() {
        return (groups == 0 ? "" : " groups=" + groups) + (shards == 0 ? "" : " shards=" + shards);
    }
}
