package dev.huck.runtime.user;

import java.util.List;

/**
 * The ACL categories of commands: Redis's categories in the order of {@code ACL CAT}, and {@code raft} for Huck's own
 * commands.
 */
public final class AclCategories {
    public static final List<String> ALL = List.of(
            "keyspace",
            "read",
            "write",
            "set",
            "sortedset",
            "list",
            "hash",
            "string",
            "bitmap",
            "hyperloglog",
            "geo",
            "stream",
            "pubsub",
            "admin",
            "fast",
            "slow",
            "blocking",
            "dangerous",
            "connection",
            "transaction",
            "scripting",
            "raft");

    private AclCategories() {}
}
