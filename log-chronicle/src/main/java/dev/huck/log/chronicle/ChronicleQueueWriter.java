package dev.huck.log.chronicle;

import java.io.Closeable;
import java.nio.file.Path;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.RollCycles;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;

/**
 * Writes records to a Chronicle queue. This is the only class that calls Chronicle, and it passes on whatever Chronicle
 * throws, including JVM errors.
 *
 * <p>Chronicle rolls to a new file by its clock. The queue gets a fake clock that is derived from the segment number,
 * so that a new segment starts exactly when {@link #roll} asks for it.
 */
final class ChronicleQueueWriter implements Closeable {
    private static final int LENGTH_PREFIX_BYTES = Integer.BYTES;

    /** The size of each memory-mapped block. Chronicle accepts documents of up to a quarter of this size. */
    private static final int BLOCK_BYTES = 4 << 20;

    /** The maximum payload of a record. */
    static final int MAX_PAYLOAD_BYTES = BLOCK_BYTES / 8;

    private final SingleChronicleQueue queue;
    private final ExcerptAppender appender;

    // The current segment number. Volatile because Chronicle may read the fake clock on any thread.
    private volatile int segment;

    /**
     * Creates a new Chronicle queue on disk.
     *
     * @param directory the queue's directory, which must not exist yet
     * @param segment the number of the first segment
     */
    ChronicleQueueWriter(Path directory, int segment) {
        this.segment = segment;
        queue = SingleChronicleQueueBuilder.binary(directory)
                .rollCycle(RollCycles.FAST_HOURLY)
                .timeProvider(this::clock)
                .blockSize(BLOCK_BYTES)
                .syncMode(SyncMode.NONE)
                .checkInterrupts(false)
                .build();
        ExcerptAppender created = null;
        try {
            created = queue.createAppender();
        } finally {
            if (created == null) {
                queue.close();
            }
        }
        appender = created;
        // Different threads may write: the store's lock admits one at a time and makes earlier changes visible.
        appender.singleThreadedCheckDisabled(true);
    }

    private long clock() {
        return (long) segment * RollCycles.FAST_HOURLY.lengthInMillis();
    }

    /** Makes the next record start a new segment with the given, higher number. */
    void roll(int number) {
        segment = number;
    }

    /**
     * Writes a record.
     *
     * @param queuePosition the queue position at which the record must end up
     * @param codec computes the header's checksum once the offset is known
     * @return the record's offset in the segment's file
     */
    long write(long queuePosition, ChronicleRecordCodec codec, byte[] header, ByteSlice payload) {
        long offset;
        try (DocumentContext document = appender.writingDocument()) {
            boolean written = false;
            try {
                Bytes<?> bytes = document.wire().bytes();
                offset = bytes.writePosition() - LENGTH_PREFIX_BYTES;
                codec.writeHeaderChecksum(header, offset);
                bytes.write(header);
                bytes.write(payload.bytes(), payload.offset(), payload.length());
                written = true;
            } finally {
                if (!written) {
                    document.rollbackOnClose(); // Otherwise Chronicle would commit the partial record.
                }
            }
        }
        if (appender.lastIndexAppended() != queuePosition) {
            throw new IllegalStateException("a record was written at " + Long.toHexString(appender.lastIndexAppended())
                    + " in the queue instead of " + Long.toHexString(queuePosition));
        }
        return offset;
    }

    /** Notifies Chronicle that segment files were deleted. */
    void refresh() {
        queue.refreshDirectoryListing();
    }

    @Override
    public void close() {
        try {
            appender.close();
        } finally {
            queue.close();
        }
    }
}
