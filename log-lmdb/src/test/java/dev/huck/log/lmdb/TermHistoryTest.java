package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TermHistoryTest {
    /**
     * Checks random sequences of appends and truncations. For entries that precede the term history, any term is
     * permitted.
     */
    @Test
    void historyPermitsExactlyOneTermForEachKnownEntry() {
        for (int seed = 1; seed <= 100; seed++) {
            Random random = new Random(seed);
            List<Long> log = new ArrayList<>(); // The term of each entry, from index 1 on.
            TermHistory terms = TermHistory.NONE;
            long highest = 0;
            for (int step = 0; step < 100; step++) {
                if (random.nextInt(3) == 0 && !log.isEmpty()) {
                    int from = 1 + random.nextInt(log.size());
                    log.subList(from - 1, log.size()).clear();
                    terms = terms.truncatedFrom(from);
                } else {
                    List<LogEntry> added = new ArrayList<>();
                    long term = log.isEmpty() ? 1 : log.get(log.size() - 1);
                    for (int i = random.nextInt(9); i >= 0; i--) {
                        term += random.nextInt(4) / 3;
                        log.add(term);
                        added.add(new LogEntry(log.size(), term, new byte[0]));
                    }
                    terms = terms.with(added);
                    highest = Math.max(highest, term);
                }
                String where = "seed " + seed + ", step " + step;
                check(log, terms, where);
                assertTrue(log.isEmpty() || highest > TermHistory.MAX_TERMS || terms.isKnown(1), where);
            }
        }
    }

    private static void check(List<Long> log, TermHistory terms, String where) {
        assertTrue(terms.termStarts().size() <= TermHistory.MAX_TERMS, where);
        for (int index = 1; index <= log.size(); index++) {
            long term = log.get(index - 1);
            assertTrue(terms.permits(index, term), where);
            assertEquals(!terms.isKnown(index), terms.permits(index, term + 1), where);
        }
    }
}
