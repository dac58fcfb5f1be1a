package dev.huck.runtime.machine;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.reply.DeterministicHash;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import java.util.zip.CRC32C;

/**
 * A running hash of all entries that the state machine has applied and all results that it has returned. Nodes with the
 * same digest at an index have applied the same commands with the same results; once digests differ, they stay
 * different. Snapshots include the digest. The digests of recent entries are kept for comparison with other nodes.
 * State machine thread only.
 */
public final class StateDigest {
    /**
     * The maximum number of entries whose digests are kept, which takes 2 MiB. A divergence search lasts as long as the
     * slowest member takes to respond, or a second if a member is down, and the digests that it needs must be kept that
     * long.
     */
    public static final int MAX_KEPT_DIGESTS = 1 << 18;

    private static final int INITIAL_CAPACITY = 1 << 10;

    /**
     * The number of recent entries that can be rehashed with the alternative result hashes (see
     * {@link ExactlyOneReplyGuard#alternateHash}). It exceeds the number of entries applied during a divergence search.
     */
    private static final int MAX_REHASHED_ENTRIES = 1 << 14;

    /** A ring buffer of digests: the digest of entry i is at i modulo the length, which is a power of two. */
    private long[] recent = new long[INITIAL_CAPACITY];

    private final CRC32C checksum = new CRC32C();
    private long first;
    private long index;
    private long value;
    private long results;
    /**
     * The hash that the results would have if the state machine were written in the other style, with or without a
     * command table (see {@link ExactlyOneReplyGuard#alternateHash}).
     */
    private long otherResults;

    private boolean usesAlternativeHashes;
    // Ring buffers of each entry's content hash, result hash and alternative result hash. They grow up to the number of
    // entries that can be rehashed.
    private long[] entryHashes = new long[INITIAL_CAPACITY];
    private long[] resultHashes = new long[INITIAL_CAPACITY];
    private long[] alternativeHashes = new long[INITIAL_CAPACITY];

    /** Restarts the digest from a snapshot's digest, or from zero for an empty state. */
    public void begin(long at, long digest) {
        first = at;
        index = at;
        value = digest;
        results = 0;
        otherResults = 0;
        usesAlternativeHashes = false;
        storeDigest();
    }

    /**
     * Adds the result of the current entry's next command.
     *
     * @param other the hash that the result would have if the state machine were written in the other style
     */
    public void result(long hash, long other) {
        results = DeterministicHash.mix(results, usesAlternativeHashes ? other : hash);
        otherResults = DeterministicHash.mix(otherResults, usesAlternativeHashes ? hash : other);
    }

    /** Completes the digest of an entry after all its commands have run. */
    public void applied(LogEntry entry) {
        checksum.reset();
        checksum.update(entry.payload(), 0, entry.payload().length);
        index = entry.index();
        if (index - first >= entryHashes.length && entryHashes.length < MAX_REHASHED_ENTRIES) {
            entryHashes = grown(entryHashes);
            resultHashes = grown(resultHashes);
            alternativeHashes = grown(alternativeHashes);
        }
        int hashPosition = hashPosition(index);
        entryHashes[hashPosition] =
                DeterministicHash.mix(DeterministicHash.mix(index, entry.term()), checksum.getValue());
        resultHashes[hashPosition] = results;
        alternativeHashes[hashPosition] = otherResults;
        results = 0;
        otherResults = 0;
        value = next(value, index, resultHashes);
        storeDigest();
    }

    private void rehash(long entry) {
        value = next(value, entry, resultHashes);
        recent[slot(entry)] = value;
    }

    private long next(long before, long entry, long[] as) {
        return DeterministicHash.mix(
                DeterministicHash.mix(before, entryHashes[hashPosition(entry)]), as[hashPosition(entry)]);
    }

    private int hashPosition(long entry) {
        return (int) (entry & (entryHashes.length - 1));
    }

    /**
     * Whether another node's digest differs only because one state machine uses a command table and the other does not.
     *
     * @param entry the first index at which the digests differ
     * @param digest the other node's digest at that index
     */
    public boolean matchesAlternativeHashing(long entry, long digest) {
        return canRehash(entry) && next(at(entry - 1), entry, alternativeHashes) == digest;
    }

    private boolean canRehash(long entry) {
        return hasDigestAt(entry) && hasDigestAt(entry - 1) && index - entry < MAX_REHASHED_ENTRIES;
    }

    /** Switches to the alternative result hashes, and recomputes the digests from the given index on. */
    public void rehashFrom(long entry) {
        usesAlternativeHashes = !usesAlternativeHashes;
        value = at(entry - 1);
        for (long each = entry; each <= index; each++) {
            long other = alternativeHashes[hashPosition(each)];
            alternativeHashes[hashPosition(each)] = resultHashes[hashPosition(each)];
            resultHashes[hashPosition(each)] = other;
            rehash(each);
        }
    }

    private void storeDigest() {
        if (index - first >= recent.length && recent.length < MAX_KEPT_DIGESTS) {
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
    public long index() {
        return index;
    }

    /** Returns the digest of all entries up to {@link #index}. */
    public long value() {
        return value;
    }

    /** Returns the first index whose digest is still kept. */
    public long oldest() {
        return Math.max(first, index - recent.length + 1);
    }

    /** Whether the digest at the given index is kept. */
    public boolean hasDigestAt(long at) {
        return at >= oldest() && at <= index;
    }

    /** Returns the digest at the given index; 0 if that digest is not kept. */
    public long at(long entry) {
        return hasDigestAt(entry) ? recent[slot(entry)] : 0;
    }
}
