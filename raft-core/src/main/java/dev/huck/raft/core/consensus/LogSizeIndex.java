package dev.huck.raft.core.consensus;

import java.util.ArrayDeque;

/**
 * Tracks how many bytes of log follow an index, with a resolution of 64 KiB: accurate enough to decide which entries to
 * compact.
 */
final class LogSizeIndex {
    private static final long CHECKPOINT_BYTES = 64 << 10;

    private record SizeCheckpoint(long index, long bytesThrough) {}

    private final ArrayDeque<SizeCheckpoint> checkpoints = new ArrayDeque<>();
    private long total;

    void append(long index, long bytes) {
        total += bytes;
        SizeCheckpoint last = checkpoints.peekLast();
        if (last == null || total - last.bytesThrough >= CHECKPOINT_BYTES) {
            checkpoints.addLast(new SizeCheckpoint(index, total));
        }
    }

    /** The last index that has at least this many bytes after it; 0 if none is known. */
    long indexKeeping(long bytes) {
        long found = 0;
        for (SizeCheckpoint step : checkpoints) {
            if (total - step.bytesThrough < bytes) {
                break;
            }
            found = step.index;
        }
        return found;
    }

    void truncateSuffix(long from) {
        while (!checkpoints.isEmpty() && checkpoints.getLast().index >= from) {
            checkpoints.removeLast();
        }
        total = checkpoints.isEmpty() ? 0 : checkpoints.getLast().bytesThrough;
    }

    void truncatePrefix(long through) {
        while (!checkpoints.isEmpty() && checkpoints.getFirst().index <= through) {
            checkpoints.removeFirst();
        }
    }

    void clear() {
        checkpoints.clear();
        total = 0;
    }
}
