package dev.huck.log.chronicle;

import org.jspecify.annotations.Nullable;

/** The types of records in a segment. */
enum ChronicleRecordType {
    /**
     * Repeats the log's current bounds. It is the first record of each segment, and the last record of a closed log.
     */
    SEGMENT(1),
    /** Sets new bounds of the log, for a truncation, a compaction or a reset. */
    BOUNDS(2),
    /** A whole entry, or the last part of a large entry. */
    ENTRY(3),
    /** A part of an entry that is too large for one record; more parts follow. */
    PART(4);

    private static final ChronicleRecordType[] ALL = values();

    private final byte code;

    ChronicleRecordType(int code) {
        this.code = (byte) code;
    }

    /** Returns the byte that identifies this type on disk. */
    byte code() {
        return code;
    }

    /** Returns the record type with this code, or null if there is none. */
    static @Nullable ChronicleRecordType of(byte code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }
}
