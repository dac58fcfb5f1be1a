package dev.huck.example.clone.rdb;

/** The versions of the RDB format that the clone reads. Redis counts up from 1, and Valkey since 9.0 from 80. */
final class RdbVersion {
    static final int FIRST_WITH_CHECKSUM = 5;
    static final int REDIS_8_8 = 14;

    /** Adds hashes with templates. */
    static final int REDIS_8_10 = 15;

    static final int VALKEY_9_0 = 80;

    /** Adds path hashes. */
    static final int VALKEY_9_2 = 81;

    private RdbVersion() {}

    static boolean isKnown(int version) {
        return version <= REDIS_8_10 || isValkey(version);
    }

    /** Whether the releases of the clone up to command version 4 read this version. */
    static boolean isKnownToEarlierReleases(int version) {
        return version <= REDIS_8_8 || version == VALKEY_9_0;
    }

    static boolean isValkey(int version) {
        return version == VALKEY_9_0 || version == VALKEY_9_2;
    }
}
