package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.rdb.RdbFormat;
import org.jspecify.annotations.Nullable;

/** What a replication stream or a dump may contain beyond the commands and types of Redis 7.0. */
enum RedisFeature {
    /** Commands and payloads whose changes a dump of any version can hold. Nearly all are effects of command version 5. */
    REDIS_8_EFFECTS(RdbFormat.REDIS_7_0, "commands that need Redis 8.2"),
    FIELD_EXPIRY(RdbFormat.REDIS_7_4, "hash fields with a time to live, which need Redis 7.4 or Valkey 9"),
    IDEMPOTENCY(RdbFormat.REDIS_8_6, "streams that use XADD IDMP or XCFGSET, which need Redis 8.6"),
    RELEASED_ENTRIES(RdbFormat.REDIS_8_8, "stream entries released by XNACK, which need Redis 8.8");

    /** A server that loads a dump of this format has the feature's data types. */
    @SuppressWarnings("ImmutableEnumChecker") // a record of primitives
    final RdbFormat format;

    final String description;

    RedisFeature(RdbFormat format, String description) {
        this.format = format;
        this.description = description;
    }

    /** Returns null for a command of Redis 7.0. */
    static @Nullable RedisFeature ofCommand(String name) {
        return switch (name) {
            case "xackdel", "xdelex" -> REDIS_8_EFFECTS;
            case "hpexpireat", "hpersist", "hsetex" -> FIELD_EXPIRY;
            case "xidmprecord", "xcfgset" -> IDEMPOTENCY;
            case "xnack" -> RELEASED_ENTRIES;
            default -> null;
        };
    }

    /** Returns the feature that a {@code RESTORE} payload needs; null for the version of Redis 7.0. */
    static @Nullable RedisFeature ofPayloadVersion(int version) {
        RedisFeature feature = ofDumpVersion(version);
        return feature == FIELD_EXPIRY ? REDIS_8_EFFECTS : feature; // Valkey has the commands, but another format.
    }

    /** Returns the newest feature that a dump of Redis may have; null for the version of Redis 7.0. */
    static @Nullable RedisFeature ofDumpVersion(int version) {
        if (version <= RdbFormat.REDIS_7_0.version()) {
            return null;
        } else if (version <= FIELD_EXPIRY.format.version()) {
            return FIELD_EXPIRY;
        }
        return version <= IDEMPOTENCY.format.version() ? IDEMPOTENCY : RELEASED_ENTRIES;
    }
}
