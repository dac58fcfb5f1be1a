package dev.huck.log.lmdb;

import org.jspecify.annotations.Nullable;

/**
 * Tells a read that spans several transactions whether entries that it has delivered were truncated meanwhile. The
 * following entries would then not continue the delivered entries.
 *
 * <p>The truncations form a linked list. Each read holds the node that was the latest when the read began, and nodes
 * older than the oldest read are garbage collected.
 */
final class Truncations {
    private volatile Mark last = new Mark(Long.MAX_VALUE);

    /** One truncation, with a link to the next truncation. */
    static final class Mark {
        private final long from;
        private volatile @Nullable Mark next;

        private Mark(long from) {
            this.from = from;
        }

        /** Whether a truncation after this one removed the entry at an index. */
        boolean dropped(long index) {
            for (Mark mark = next; mark != null; mark = mark.next) {
                if (mark.from <= index) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns the latest truncation, for {@link Mark#dropped}. Call this before the read's first transaction. */
    Mark now() {
        return last;
    }

    /**
     * Announces a truncation before it is committed, so that no reader sees its effect without knowing of it. Only the
     * writing thread calls this and {@link #end}.
     */
    Mark begin(long from) {
        Mark mark = new Mark(from);
        last.next = mark;
        return mark;
    }

    /**
     * Marks a truncation as the latest, after it was committed or has failed. Doing so earlier would hide the
     * truncation from reads that begin before the commit.
     */
    void end(Mark begun) {
        last = begun;
    }
}
