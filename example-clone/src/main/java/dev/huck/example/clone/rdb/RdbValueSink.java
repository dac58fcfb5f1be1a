package dev.huck.example.clone.rdb;

import java.io.IOException;

/**
 * Receives one RDB value while it is read, independently of its encoding. Only the method for the value's type is
 * called.
 */
public interface RdbValueSink extends RdbStreamSink {
    /** Receives the value of a string key. */
    void string(byte[] string) throws IOException;

    /** Receives the next element of a list. */
    void element(byte[] element) throws IOException;

    /** Receives a member of a set. */
    void member(byte[] member) throws IOException;

    /** Receives a field of a hash, with its value. */
    void field(byte[] field, byte[] value) throws IOException;

    /** Receives a field of a hash that has a TTL. The deadline is a positive Unix time in milliseconds. */
    void expiringField(byte[] field, byte[] value, long deadline) throws IOException;

    /** Whether hashes with field TTLs are read. If not, they are refused with the error of the earlier releases. */
    default boolean acceptsExpiringFields() {
        return true;
    }

    /** Receives a member of a sorted set, with a score that is never NaN. */
    void scored(byte[] member, double score) throws IOException;
}
