package dev.huck.runtime.disk;

import dev.huck.runtime.env.Disk;
import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.util.SplittableRandom;
import org.slf4j.Logger;

/**
 * The file {@code node.reserve}, which only occupies space. A start on a full disk frees that space for the log and a
 * snapshot.
 */
public final class DiskReserve {
    static final String NAME = "node.reserve";

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long MAX_BYTES = 64L << 20;
    private static final int BLOCK_BYTES = 256 << 10;

    private DiskReserve() {}

    /** Returns the size of the reserve on a file system of the given size. */
    static long sizeFor(long totalBytes) {
        return Math.min(MAX_BYTES, totalBytes / 10);
    }

    /** Returns the length of the file; 0 if there is none. */
    static long length(Disk disk) throws IOException {
        if (!disk.list("").contains(NAME)) {
            return 0;
        }
        try (Disk.File file = disk.open(NAME)) {
            return file.length();
        }
    }

    /** Extends the file with random bytes, because a compressing file system would not store zeros. */
    static void extend(Disk disk, long bytes) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        new SplittableRandom().nextBytes(block);
        try (Disk.File file = disk.open(NAME)) {
            for (long at = file.length(); at < bytes; at += block.length) {
                file.write(at, block, 0, (int) Math.min(block.length, bytes - at));
            }
            file.force();
        }
    }

    /** Frees three quarters of the reserve if the disk is full. The rest is for a further start. */
    public static void releaseIfFull(Disk disk, long freeBytes, long totalBytes) {
        try {
            long length = freeBytes < sizeFor(totalBytes) / 2 ? length(disk) : 0;
            if (length > 0) {
                try (Disk.File file = disk.open(NAME)) {
                    file.truncate(length / 4);
                    file.force();
                }
                LOG.warn(
                        "the disk is full, so this node has freed {} KiB of its reserve: delete data, or free some space",
                        (length - length / 4) >> 10);
            }
        } catch (IOException e) {
            LOG.warn("can't free the space of the file {}: {}", NAME, IoErrors.describe(e));
        }
    }
}
