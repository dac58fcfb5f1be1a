package dev.huck.log.lmdb;

import org.jspecify.annotations.Nullable;

/**
 * Tells a read that spans several transactions whether entries that it has delivered were truncated meanwhile. The
 * following entries would then not continue the delivered entries.
 *
 * <p>The truncations form a linked list. Each read holds the node that was the latest when the read began, and nodes
 * older than the oldest read are garbage collected.
 */
final class ConcurrentLogTruncationTracker {
    private volatile TruncationNode last = new TruncationNode(Long.MAX_VALUE);

    /** One truncation, with a link to the next truncation. */
    static final class TruncationNode {
        private final long from;
        private volatile @Nullable TruncationNode next;

        private TruncationNode(long from) {
            this.from = from;
        }

        /** Whether a truncation after this one removed the entry at an index. */
        boolean wasTruncatedSince(long index) {
            for (TruncationNode mark = next; mark != null; mark = mark.next) {
                if (mark.from <= index) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns the latest truncation, for {@link TruncationNode#wasTruncatedSince}. Call this before the read's first transaction. */
    TruncationNode latest() {
        return last;
    }

    /**
     * Announces a truncation before it is committed, so that no reader sees its effect without knowing of it. Only the
     * writing thread calls this and {@link #end}.
     */
    TruncationNode begin(long from) {
        TruncationNode mark = new TruncationNode(from);
        last.next = mark;
        return mark;
    }

    /**
     * Marks a truncation as the latest, after it was committed or has failed. Doing so earlier would hide the
     * truncation from reads that begin before the commit.
     */
    void end(TruncationNode begun) {
        last = begun;
    }
}
