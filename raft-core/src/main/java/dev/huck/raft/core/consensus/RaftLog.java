package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consensus core's in-memory view of the log: the term of every index, the recent entries themselves, and how much
 * of the log is durable.
 *
 * <p>Indexes: {@code base ≤ synced ≤ persisted ≤ last}. A node may acknowledge entries up to {@code persisted} at the
 * cluster's durability level, and entries up to {@code synced} are on disk; at {@code HIGH} the two are the same.
 */
final class RaftLog {
    private static final int MAX_UNSYNCED_WRITES = 64;
    /**
     * Bytes of entries that stay cached even after they were applied and sent to all peers: a message to a peer may get
     * lost, and a new leader is asked for the newest entries.
     */
    private static final long MIN_CACHE_BYTES = 1 << 20;

    private final LogTermIndex terms = new LogTermIndex();
    private final LogSizeIndex sizes = new LogSizeIndex();
    private final ArrayDeque<PendingWrite> unpersisted = new ArrayDeque<>();
    private final ArrayDeque<PendingWrite> unsynced = new ArrayDeque<>();
    private final long cacheBytes;
    private final ArrayList<LogEntry> cache = new ArrayList<>();
    private int cacheStart;
    private long cachedBytes;
    private LogPosition base;
    /** The terms of the entries up to the base. */
    private CommittedTerms compacted;

    private long last;
    /** The last index together with its term, cached because it is needed many times in every event-loop iteration. */
    private LogPosition end;

    private long persisted;
    private long synced;
    /** Size of the largest entry so far. */
    private long largest;

    /** A write in progress, and the last index that is durable once this write and all earlier writes are. */
    private record PendingWrite(long sequence, long index, long since) {}

    RaftLog(LogPosition base, long cacheBytes) {
        this.base = base;
        this.compacted = CommittedTerms.UNKNOWN.endingAt(base);
        this.cacheBytes = cacheBytes;
        this.last = base.index();
        this.end = base;
        this.persisted = base.index();
        this.synced = base.index();
        terms.append(base.index(), base.term());
    }

    /** Adds an entry that is already in the log store, while the node starts. */
    void load(LogEntry entry) {
        append(entry);
        persisted = last;
        synced = last;
        evict(0); // None of the loaded entries has been applied yet.
    }

    LogPosition base() {
        return base;
    }

    LogPosition last() {
        return end;
    }

    long lastIndex() {
        return last;
    }

    long persisted() {
        return persisted;
    }

    long synced() {
        return synced;
    }

    boolean knowsTerm(long index) {
        return index >= base.index() && index <= last;
    }

    long termAt(long index) {
        if (!knowsTerm(index)) {
            throw new AssertionError("index " + index + " is outside of the log " + base.index() + ".." + last);
        }
        return terms.at(index);
    }

    boolean contains(LogPosition position) {
        return knowsTerm(position.index()) && terms.at(position.index()) == position.term();
    }

    /** Whether a log that ends at the given position is at least as up to date as this log (Raft §5.4.1). */
    boolean isUpToDate(LogPosition other) {
        return !LogEntryCodec.isMoreUpToDate(last(), other);
    }

    /**
     * Returns where a leader should probe next when its previous entry does not match this log: the faster backtracking
     * of Raft §5.3.
     */
    LogPosition conflictHint(LogPosition previous) {
        long index = Math.min(previous.index(), last);
        if (previous.index() <= last) {
            index = Math.max(base.index(), terms.lastWithTermAtMost(index, previous.term()));
        }
        return new LogPosition(index, termAt(Math.max(index, base.index())));
    }

    /** The last index at which this log may agree with a peer's, given the hint that the peer sent. */
    long lastPossibleMatch(LogPosition hint) {
        return terms.lastWithTermAtMost(Math.min(hint.index(), last), hint.term());
    }

    void append(LogEntry entry) {
        if (entry.index() != last + 1) {
            throw new AssertionError("entry " + entry.index() + " does not follow " + last);
        }
        terms.append(entry.index(), entry.term());
        sizes.append(entry.index(), entry.cost());
        largest = Math.max(largest, entry.cost());
        cache.add(entry);
        cachedBytes += entry.cost();
        last = entry.index();
        end = new LogPosition(last, entry.term());
    }

    void truncateSuffix(long from) {
        if (from <= base.index()) {
            throw new AssertionError("truncation from " + from + " at or before the base " + base.index());
        }
        while (cache.size() > cacheStart && cache.get(cache.size() - 1).index() >= from) {
            cachedBytes -= cache.remove(cache.size() - 1).cost();
        }
        terms.truncateSuffix(from);
        sizes.truncateSuffix(from);
        last = Math.min(last, from - 1);
        end = new LogPosition(last, termAt(last));
        persisted = Math.min(persisted, last);
        synced = Math.min(synced, last);
        // A write in progress no longer counts for entries that are rewritten (this avoids an ABA problem).
        limit(unpersisted, last);
        limit(unsynced, last);
    }

    private static void limit(ArrayDeque<PendingWrite> marks, long index) {
        for (int i = marks.size(); i > 0; i--) {
            PendingWrite mark = marks.removeFirst();
            marks.addLast(new PendingWrite(mark.sequence, Math.min(mark.index, index), mark.since));
        }
    }

    void reset(LogPosition to) {
        base = to;
        compacted = CommittedTerms.UNKNOWN.endingAt(to);
        last = to.index();
        end = to;
        persisted = last;
        synced = last;
        terms.clear();
        terms.append(to.index(), to.term());
        sizes.clear();
        cache.clear();
        cacheStart = 0;
        cachedBytes = 0;
        unpersisted.clear();
        unsynced.clear();
    }

    /**
     * Returns the index up to which the log may be compacted, given the index that snapshots cover and the size of the
     * tail to keep; the base's index if no entry can be compacted.
     */
    long compactable(long covered, long tailBytes) {
        return Math.max(base.index(), Math.min(Math.min(covered, persisted), sizes.indexKeeping(tailBytes)));
    }

    /** The last index that has at least {@code bytes} of log after it; 0 if there is none. */
    long indexKeeping(long bytes) {
        return sizes.indexKeeping(bytes);
    }

    void compact(long through) {
        compacted = termsThrough(through);
        base = new LogPosition(through, termAt(through));
        terms.truncatePrefix(through);
        sizes.truncatePrefix(through);
        evictThrough(through);
    }

    /** Adds what is known of the terms before the base, from the terms of a log that contains the base. */
    void rememberCompacted(CommittedTerms known) {
        compacted = known.endingAt(base);
    }

    /** Returns the terms of all entries up to a committed index, which must not be before the base. */
    CommittedTerms termsThrough(long index) {
        CommittedTerms known = compacted;
        long end = base.index();
        while (end < index) {
            long term = termAt(end + 1);
            end = terms.lastWithTermAtMost(index, term);
            known = known.endingAt(new LogPosition(end, term));
        }
        return known;
    }

    /** Records that a write has been issued that brings the stored log up to the current last entry. */
    void writing(long sequence, long now) {
        PendingWrite mark = new PendingWrite(sequence, last, now);
        unpersisted.addLast(mark);
        if (unsynced.size() >= MAX_UNSYNCED_WRITES) {
            // When syncs are rare or never happen, merge the newest writes: the next sync covers them all.
            unsynced.removeLast();
        }
        unsynced.addLast(mark);
    }

    /** Returns when the oldest unfinished write was issued; {@code now} if there is none. */
    long writingSince(long now) {
        return unpersisted.isEmpty() ? now : unpersisted.getFirst().since;
    }

    /**
     * Returns the bytes that the disk may have to handle before it completes a read: the current write plus the largest
     * entry.
     */
    long maxBytesBeforeRead() {
        return largest + writingBytes();
    }

    /** Returns the size in bytes of the oldest unfinished write. */
    long writingBytes() {
        long bytes = 0;
        long through = unpersisted.isEmpty() ? 0 : unpersisted.getFirst().index;
        for (int i = cache.size() - 1; i >= cacheStart && cache.get(i).index() > persisted; i--) {
            bytes += cache.get(i).index() <= through ? cache.get(i).cost() : 0;
        }
        return bytes;
    }

    void persisted(long sequence) {
        persisted = Math.max(persisted, removeCompleted(unpersisted, sequence));
    }

    void synced(long sequence) {
        synced = Math.max(synced, removeCompleted(unsynced, sequence));
    }

    private static long removeCompleted(ArrayDeque<PendingWrite> marks, long sequence) {
        long index = 0;
        while (!marks.isEmpty() && marks.getFirst().sequence <= sequence) {
            index = marks.removeFirst().index;
        }
        return index;
    }

    /**
     * Returns cached entries up to an index and a number of bytes, but at least one entry; null if the first entry is
     * not cached.
     */
    @Nullable
    List<LogEntry> slice(long from, long through, long maxBytes) {
        if (from > last
                || cacheStart == cache.size()
                || from < cache.get(cacheStart).index()) {
            return null;
        }
        int start = cacheStart + (int) (from - cache.get(cacheStart).index());
        int end = start;
        long bytes = 0;
        while (end < cache.size() && cache.get(end).index() <= through) {
            bytes += cache.get(end).cost();
            if (bytes > maxBytes && end > start) {
                break;
            }
            end++;
        }
        return List.copyOf(cache.subList(start, end));
    }

    /**
     * Returns the leading entries, up to an index, that the log still contains. The entries were read from the log
     * store a while ago, and some may have been truncated and rewritten since.
     */
    List<LogEntry> unchangedPrefix(List<LogEntry> entries, long through) {
        int end = 0;
        while (end < entries.size()
                && entries.get(end).index() <= through
                && contains(new LogPosition(
                        entries.get(end).index(), entries.get(end).term()))) {
            end++;
        }
        return entries.subList(0, end);
    }

    /** Bytes of the cached entries, according to the running counter. */
    long cachedBytes() {
        return cachedBytes;
    }

    /** Recomputes {@link #cachedBytes} from the cached entries instead of the running counter. */
    long recomputeCachedBytes() {
        long bytes = 0;
        for (int i = cacheStart; i < cache.size(); i++) {
            bytes += cache.get(i).cost();
        }
        return bytes;
    }

    /** The number of slots in the cache, including those of evicted entries that are not dropped yet. */
    int cacheSlots() {
        return cache.size();
    }

    /** Index of the oldest entry in memory; one past the last entry if there is none. */
    long cachedFrom() {
        return cacheStart == cache.size() ? last + 1 : cache.get(cacheStart).index();
    }

    /**
     * Evicts old entries from the cache, but never an entry that is not in the log store yet.
     *
     * @param done entries up to this index have been passed to the state machine and the peers, so only a few of them
     *     are kept. If they were kept longer, they would outlive the young generation of the JVM's heap, where they
     *     cost next to nothing
     */
    void evict(long done) {
        while (cacheStart < cache.size()) {
            long index = cache.get(cacheStart).index();
            long allowed = index <= done ? Math.min(MIN_CACHE_BYTES, cacheBytes) : cacheBytes;
            if (index > persisted || cachedBytes <= allowed) {
                break;
            }
            evictFirst();
        }
        trim();
    }

    private void evictThrough(long index) {
        while (cacheStart < cache.size() && cache.get(cacheStart).index() <= index) {
            evictFirst();
        }
        trim();
    }

    @SuppressWarnings("NullAway") // the slot is before the start of the cache and never read again
    private void evictFirst() {
        cachedBytes -= cache.get(cacheStart).cost();
        cache.set(cacheStart++, null);
    }

    private void trim() {
        if (cacheStart > 1024 && cacheStart > cache.size() / 2) {
            cache.subList(0, cacheStart).clear();
            cacheStart = 0;
        }
    }
}
