package dev.huck.example.clone.rdb;

/** The first byte of a value. Those that are public are also written: every Redis since 7.0 reads them. */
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
    /** From here to {@link #LAST_EXPIRING_HASH}: Redis and Valkey have several encodings for them. */
    static final int FIRST_EXPIRING_HASH = 22;

    static final int LAST_EXPIRING_HASH = 25;
    static final int STREAM_OF_8_6 = 26;
    static final int STREAM_OF_8_8 = 27;
    static final int ARRAY = 28;

    /** Not a value: a library of functions. */
    public static final int LIBRARY = 245;

    private RdbType() {}
}
