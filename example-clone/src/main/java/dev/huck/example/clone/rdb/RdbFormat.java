package dev.huck.example.clone.rdb;

/**
 * A form in which the clone writes RDB data.
 *
 * @param version the RDB version in a file's header or a payload's footer
 * @param keepsActiveTimes whether a stream may have the encoding of Redis 7.2, which adds the active times of consumers
 */
public record RdbFormat(int version, boolean keepsActiveTimes) {
    /** Redis 7.0 loads all streams of this format, whose consumers count as active when they were last seen. */
    public static final RdbFormat REDIS_7_0 = new RdbFormat(10, false);

    /** Has the version of Redis 7.0, which loads it unless a stream needs the encoding of Redis 7.2. */
    public static final RdbFormat DEFAULT = new RdbFormat(10, true);

    /** Adds the TTLs of hash fields. */
    public static final RdbFormat REDIS_7_4 = new RdbFormat(12, true);

    /** Adds the state of {@code XADD IDMP} and {@code XCFGSET}. */
    public static final RdbFormat REDIS_8_6 = new RdbFormat(13, true);

    /** Adds the entries that {@code XNACK} has released. */
    public static final RdbFormat REDIS_8_8 = new RdbFormat(RdbVersion.REDIS_8_8, true);

    /** Holds the same data as {@link #REDIS_7_4}, but only Valkey 9 and later load it. */
    public static final RdbFormat VALKEY_9 = new RdbFormat(RdbVersion.VALKEY_9_0, true);

    public boolean isValkey() {
        return RdbVersion.isValkey(version);
    }

    /** Returns this format, with the given version if that is higher. */
    public RdbFormat atLeast(int least) {
        return least <= version ? this : new RdbFormat(least, true);
    }

    /** Returns the first bytes of a file. */
    String header() {
        return isValkey() ? "VALKEY0" + version : "REDIS00" + version;
    }
}
