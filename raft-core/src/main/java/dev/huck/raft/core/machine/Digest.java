package dev.huck.raft.core.machine;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.reply.Hashing;
import dev.huck.raft.core.reply.ReplyGuard;
import java.util.zip.CRC32C;

/**
 * A running hash of all entries that the state machine has applied and all results that it has returned. Nodes with the
 * same digest at an index have applied the same commands with the same results; once digests differ, they stay
 * different. Snapshots include the digest. The digests of recent entries are kept for comparison with other nodes.
 * State machine thread only.
 */
public final class Digest {
    /**
     * The maximum number of entries whose digests are kept, which takes 2 MiB. A divergence search lasts as long as the
     * slowest member takes to respond, or a second if a member is down, and the digests that it needs must be kept that
     * long.
     */
    static final int KEPT = 1 << 18;

    private static final int KEPT_FIRST = 1 << 10;

    /**
     * The number of recent entries that can be rehashed with the alternative result hashes. It exceeds the number of
     * entries applied during a divergence search.
     */
    private static final int RECOUNTED = 1 << 14;

    /** A ring buffer of digests: the digest of entry i is at i modulo the length, which is a power of two. */
    private long[] recent = new long[KEPT_FIRST];

    private final CRC32C checksum = new CRC32C();
    private long first;
    private long index;
    private long value;
    private long results;
    /**
     * The hash that the results would have if the state machine were written in the other style, with or without a
     * command table (see {@link ReplyGuard#otherHash}).
     */
    private long otherResults;

    private boolean recounts;
    // Ring buffers of each entry's content hash, result hash and alternative result hash. They grow up to the number of
    // entries that can be rehashed.
    private long[] given = new long[KEPT_FIRST];
    private long[] counted = new long[KEPT_FIRST];
    private long[] otherwise = new long[KEPT_FIRST];

    /** Restarts the digest from a snapshot's digest, or from zero for an empty state. */
    void begin(long at, long digest) {
        first = at;
        index = at;
        value = digest;
        results = 0;
        otherResults = 0;
        recounts = false;
        keep();
    }

    /**
     * Adds the result of the current entry's next command.
     *
     * @param hash the hash of the result
     * @param other the hash that the result would have if the state machine were written in the other style
     */
    public void result(long hash, long other) {
        results = Hashing.mix(results, recounts ? other : hash);
        otherResults = Hashing.mix(otherResults, recounts ? hash : other);
    }

    /** Completes the digest of an entry after all its commands have run. */
    public void applied(LogEntry entry) {
        checksum.reset();
        checksum.update(entry.payload(), 0, entry.payload().length);
        index = entry.index();
        if (index - first >= given.length && given.length < RECOUNTED) {
            given = grown(given);
            counted = grown(counted);
            otherwise = grown(otherwise);
        }
        int place = place(index);
        given[place] = Hashing.mix(Hashing.mix(index, entry.term()), checksum.getValue());
        counted[place] = results;
        otherwise[place] = otherResults;
        results = 0;
        otherResults = 0;
        value = next(value, index, counted);
        keep();
    }

    private void count(long entry) {
        value = next(value, entry, counted);
        recent[slot(entry)] = value;
    }

    private long next(long before, long entry, long[] as) {
        return Hashing.mix(Hashing.mix(before, given[place(entry)]), as[place(entry)]);
    }

    private int place(long entry) {
        return (int) (entry & (given.length - 1));
    }

    /**
     * Whether another node's digest differs only because one state machine uses a command table and the other does not.
     *
     * @param entry the first index at which the digests differ
     * @param digest the other node's digest at that index
     */
    boolean isOtherForm(long entry, long digest) {
        return canRecount(entry) && next(at(entry - 1), entry, otherwise) == digest;
    }

    private boolean canRecount(long entry) {
        return knows(entry) && knows(entry - 1) && index - entry < RECOUNTED;
    }

    /** Switches to the alternative result hashes, and recomputes the digests from the given index on. */
    void recountFrom(long entry) {
        recounts = !recounts;
        value = at(entry - 1);
        for (long each = entry; each <= index; each++) {
            long other = otherwise[place(each)];
            otherwise[place(each)] = counted[place(each)];
            counted[place(each)] = other;
            count(each);
        }
    }

    private void keep() {
        if (index - first >= recent.length && recent.length < KEPT) {
            recent = grown(recent);
        }
        recent[slot(index)] = value;
    }

    /** Returns a ring buffer of twice the length that contains the values of the given buffer. */
    private long[] grown(long[] before) {
        long[] after = new long[2 * before.length];
        for (long at = first; at < index; at++) {
            after[(int) (at & (after.length - 1))] = before[(int) (at & (before.length - 1))];
        }
        return after;
    }

    private int slot(long entry) {
        return (int) (entry & (recent.length - 1));
    }

    /** Returns the index of the last entry that the digest covers. */
    long index() {
        return index;
    }

    /** Returns the digest of all entries up to {@link #index}. */
    public long value() {
        return value;
    }

    /** Returns the first index whose digest is still kept. */
    long oldest() {
        return Math.max(first, index - recent.length + 1);
    }

    /** Whether the digest at the given index is kept. */
    boolean knows(long at) {
        return at >= oldest() && at <= index;
    }

    /** Returns the digest at the given index; 0 if that digest is not kept. */
    long at(long entry) {
        return knows(entry) ? recent[slot(entry)] : 0;
    }
}
