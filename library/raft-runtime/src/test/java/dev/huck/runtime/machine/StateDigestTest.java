package dev.huck.runtime.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which recent digests are kept and can be rehashed as the buffers grow. */
class StateDigestTest {
    private static final int MAX_REHASHED_ENTRIES = 1 << 14;

    private static StateDigest applied(long from, long to, boolean otherForm) {
        StateDigest digest = new StateDigest();
        digest.begin(from, 7);
        for (long index = from + 1; index <= to; index++) {
            digest.result(otherForm ? ~index : index, otherForm ? index : ~index);
            digest.applied(new LogEntry(index, 1, LogEntryCodec.noop(index)));
        }
        return digest;
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 1023, 1024, 1025, 5_000, MAX_REHASHED_ENTRIES - 1, MAX_REHASHED_ENTRIES})
    void recentEntriesCanBeRehashedWithAlternativeResultHashes(int entries) {
        long before = 12_345;
        StateDigest one = applied(before, before + entries, false);
        StateDigest other = applied(before, before + entries, true);

        assertTrue(one.matchesAlternativeHashing(before + 1, other.at(before + 1)));
        one.rehashFrom(before + 1);

        for (long index = before; index <= before + entries; index++) {
            assertEquals(other.at(index), one.at(index), "entry " + index);
        }
    }

    @Test
    void entriesOutsideRehashWindowCannotBeRehashed() {
        StateDigest one = applied(0, MAX_REHASHED_ENTRIES + 1, false);
        StateDigest other = applied(0, MAX_REHASHED_ENTRIES + 1, true);

        assertFalse(one.matchesAlternativeHashing(1, other.at(1)));
    }

    @Test
    void digestsBeforeRestoredSnapshotAreUnknown() {
        StateDigest digest = applied(0, 3_000, false);
        digest.begin(10_000, 5);

        assertFalse(digest.hasDigestAt(3_000));
        assertEquals(5, digest.at(10_000));
    }
}
