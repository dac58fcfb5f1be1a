package dev.huck.example.clone.rdb;

/**
 * The RDB type codes, which form the first byte of a value. The clone writes only the public codes, which every Redis
 * since 7.0 reads, except that {@link #EXPIRING_HASH} needs Redis 7.4. A stream with the active times of its consumers
 * is written in the encoding of Redis 7.2, and one with the state of Redis 8 in that of 8.6 or 8.8.
 */
public final class RdbType {
    public static final int STRING = 0;
    public static final int LIST = 1;
    public static final int SET = 2;
    static final int ZSET_WITH_TEXT = 3;
    public static final int HASH = 4;
    public static final int ZSET = 5;
    static final int OLD_MODULE = 6;
    static final int MODULE = 7;
    static final int HASH_ZIPMAP = 9;
    static final int LIST_ZIPLIST = 10;
    static final int SET_INTSET = 11;
    static final int ZSET_ZIPLIST = 12;
    static final int HASH_ZIPLIST = 13;
    static final int LIST_OF_ZIPLISTS = 14;
    static final int STREAM_OF_5_0 = 15;
    static final int HASH_LISTPACK = 16;
    static final int ZSET_LISTPACK = 17;
    static final int LIST_OF_LISTPACKS = 18;
    public static final int STREAM = 19;
    static final int SET_LISTPACK = 20;
    static final int STREAM_OF_7_2 = 21;
    /** A hash with field TTLs, in two different layouts: of Valkey 9, and of a release candidate of Redis 7.4. */
    public static final int EARLY_EXPIRING_HASH = 22;

    /** Valkey's types after {@link #EARLY_EXPIRING_HASH} have nothing in common with those of Redis. */
    static final int VALKEY_PATH_HASH = 23;

    static final int EARLY_EXPIRING_HASH_LISTPACK = 23;
    public static final int EXPIRING_HASH = 24;
    static final int EXPIRING_HASH_LISTPACK = 25;
    static final int STREAM_OF_8_6 = 26;
    static final int STREAM_OF_8_8 = 27;
    static final int ARRAY = 28;
    static final int TEMPLATE_LISTPACK = 29;
    static final int TEMPLATE_LISTPACK_BY_ID = 30;
    static final int TEMPLATE_ARRAY = 31;
    static final int TEMPLATE_ARRAY_BY_ID = 32;

    /** The opcode of a function library, which is not a value type. */
    public static final int LIBRARY = 245;

    private RdbType() {}
}
