package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.LogPosition;
import java.nio.ByteBuffer;

/**
 * The first and last position of a log at some moment, with the truncation history that is needed to interpret its
 * records.
 *
 * @param base the position just before the log's first entry
 * @param last the position of the last entry, or the base if the log is empty
 * @param truncations the truncations, which tell which entry records between the bounds are obsolete
 */
record LogBounds(LogPosition base, LogPosition last, LogTruncationHistory truncations) {
    /** The minimum encoded size, which is the size of the base position. */
    static final int MIN_BYTES = 2 * Long.BYTES;

    /**
     * Encodes the base and the truncations. The last position and the count of bounds changes are stored by the caller.
     */
    byte[] encode() {
        ByteBuffer buffer = ByteBuffer.allocate(MIN_BYTES + truncations.bytes());
        buffer.putLong(base.index()).putLong(base.term());
        truncations.encode(buffer);
        return buffer.array();
    }

    /** Decodes the output of {@link #encode}, up to the end of the buffer. */
    static LogBounds decode(LogPosition last, int boundsChanges, ByteBuffer source) {
        return new LogBounds(
                new LogPosition(source.getLong(), source.getLong()),
                last,
                LogTruncationHistory.decode(boundsChanges, source));
    }
}
