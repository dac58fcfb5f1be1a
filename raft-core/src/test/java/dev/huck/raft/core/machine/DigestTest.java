package dev.huck.raft.core.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.entry.Entries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which recent digests are kept and can be rehashed as the buffers grow. */
class DigestTest {
    private static final int RECOUNTED = 1 << 14;

    private static Digest applied(long from, long to, boolean otherForm) {
        Digest digest = new Digest();
        digest.begin(from, 7);
        for (long index = from + 1; index <= to; index++) {
            digest.result(otherForm ? ~index : index, otherForm ? index : ~index);
            digest.applied(new LogEntry(index, 1, Entries.noop(index)));
        }
        return digest;
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 1023, 1024, 1025, 5_000, RECOUNTED - 1, RECOUNTED})
    void allSinceTheFirstDifferenceCanBeCountedInTheOtherForm(int entries) {
        long before = 12_345;
        Digest one = applied(before, before + entries, false);
        Digest other = applied(before, before + entries, true);

        assertTrue(one.isOtherForm(before + 1, other.at(before + 1)));
        one.recountFrom(before + 1);

        for (long index = before; index <= before + entries; index++) {
            assertEquals(other.at(index), one.at(index), "entry " + index);
        }
    }

    @Test
    void whatIsTooLongAgoIsNotCountedAgain() {
        Digest one = applied(0, RECOUNTED + 1, false);
        Digest other = applied(0, RECOUNTED + 1, true);

        assertFalse(one.isOtherForm(1, other.at(1)));
    }

    @Test
    void whatWasAppliedBeforeASnapshotWasTakenOverIsNotKnown() {
        Digest digest = applied(0, 3_000, false);
        digest.begin(10_000, 5);

        assertFalse(digest.knows(3_000));
        assertEquals(5, digest.at(10_000));
    }
}
