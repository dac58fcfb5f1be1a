package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProtectedEntriesTest {
    /** The entries 1 to 5 have the terms 1, 1, 3, 3, 3. */
    private static final CommittedTerms RECORDED = new CommittedTerms(List.of(at(0, 0), at(2, 1), at(5, 3)));

    private static LogPosition at(long index, long term) {
        return new LogPosition(index, term);
    }

    private static long protectedIndex(DataLossCause loss, long... terms) {
        RaftStateLoader loader = new RaftStateLoader(
                1,
                new HardState(9, 0),
                LogPosition.START,
                Configuration.EMPTY,
                0,
                LogPosition.START,
                ConsensusLimits.DEFAULT);
        loader.markRecovering(loss);
        for (int i = 0; i < terms.length; i++) {
            loader.load(new LogEntry(i + 1, terms[i], LogEntryCodec.noop(0)));
        }
        loader.protectCommitted(RECORDED);
        return loader.committedBeforeStart();
    }

    @Test
    void recordedEntriesAreProtectedAsFarAsTheLogHasThem() {
        assertEquals(5, protectedIndex(DataLossCause.NONE, 1, 1, 3, 3, 3, 3));
        assertEquals(4, protectedIndex(DataLossCause.NONE, 1, 1, 3, 3));
        assertEquals(2, protectedIndex(DataLossCause.NONE, 1, 1, 2, 2, 2));
        assertEquals(2, protectedIndex(DataLossCause.NONE, 1, 1, 1));
    }

    @Test
    void nodeThatHasLostPowerBelowDurabilityHighFollowsItsLeader() {
        assertEquals(0, protectedIndex(DataLossCause.POWER, 1, 1, 3, 3, 3));
    }

    @Test
    void termsContradictOnlyEntriesThatCannotBeInTheirLog() {
        for (LogPosition possible : List.of(at(1, 1), at(2, 1), at(3, 3), at(5, 3), at(9, 3), at(6, 4))) {
            assertFalse(RECORDED.contradicts(possible), possible::toString);
        }
        for (LogPosition other : List.of(at(3, 1), at(3, 2), at(2, 3), at(5, 4), at(6, 2), at(9, 1))) {
            assertTrue(RECORDED.contradicts(other), other::toString);
        }
    }

    @Test
    void onlyTheNewestTermsAreRemembered() {
        CommittedTerms terms = CommittedTerms.UNKNOWN;
        for (int term = 1; term <= CommittedTerms.MAX_TERMS + 2; term++) {
            terms = terms.endingAt(at(10L * term, term));
        }
        assertEquals(at(30, 3), terms.ends().get(0));
        assertFalse(terms.contradicts(at(25, 2)));
        assertTrue(terms.contradicts(at(30, 2)));
        assertTrue(terms.contradicts(at(25, 4)));
    }
}
