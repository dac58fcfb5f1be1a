package dev.huck.log.chronicle;

import java.io.IOException;

/**
 * The decoded header of a record in a segment.
 *
 * @param type the record's type
 * @param part the number of this part of a multi-record entry, counted from 0
 * @param queuePosition the record's queue position
 * @param index the entry's index; in a bounds record, the index of the log's last entry
 * @param term the term of the entry at that index
 * @param syncedPosition the queue position up to which the log was synced when this record was written
 * @param boundsChanges how often the log's bounds had changed, including by this record
 * @param length the payload's length in bytes
 * @param payloadChecksum the CRC32C of index, term and payload
 */
record ChronicleRecordHeader(
        ChronicleRecordType type,
        int part,
        long queuePosition,
        long index,
        long term,
        long syncedPosition,
        int boundsChanges,
        int length,
        int payloadChecksum) {

    /** Describes the record for error messages. */
    String describe() {
        return switch (type) {
            case SEGMENT -> "the record that repeats the log's bounds";
            case BOUNDS -> "the record of a change of the log's bounds";
            case ENTRY, PART -> "entry " + index;
        };
    }

    /** The record has a format that this version does not support. */
    static final class UnknownFormatException extends IOException {
        private static final long serialVersionUID = 1;

        UnknownFormatException(int format) {
            super("format " + format + " is not supported; this version reads format " + ChronicleRecordCodec.FORMAT
                    + ": a newer version of Huck wrote it, so upgrade this node");
        }
    }
}
