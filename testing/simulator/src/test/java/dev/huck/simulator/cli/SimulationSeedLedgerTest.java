package dev.huck.simulator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.sim.SimulationResult;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SimulationSeedLedgerTest {
    @TempDir
    private Path folder;

    private static SimulationSeedResults outcomes(long from, int count) {
        SimulationSeedResults outcomes = new SimulationSeedResults(from, count);
        for (long seed = from; seed < from + count; seed++) {
            outcomes.put(
                    seed, new SimulationResult(seed == 3 ? "broken" : null, 10, seed, 0, 0, 0, 0, Map.of(), Set.of()));
        }
        return outcomes;
    }

    private Path file() {
        return folder.resolve("ledger.txt");
    }

    @Test
    void reopenedLedgerContinuesAfterLastRecordedSeed() throws IOException {
        try (SimulationSeedLedger ledger = SimulationSeedLedger.open(file(), SimulationRunSpec.of(1))) {
            assertEquals(1, ledger.next(1));
            ledger.add(outcomes(1, 20), 1, 10, 0.1);
            ledger.add(outcomes(1, 20), 11, 10, 0.1);
        }
        try (SimulationSeedLedger ledger = SimulationSeedLedger.open(file(), SimulationRunSpec.of(1))) {
            assertEquals(21, ledger.next(1));
            assertEquals(100, ledger.next(100));
            assertEquals("20 seeds, 200 events, 1 violations in total", ledger.summary());
        }
        assertTrue(Files.readString(file()).contains(" failed=3 "), Files.readString(file()));
    }

    @Test
    void recordedSeedsAreNotChosenAsFresh() throws IOException {
        Iterator<Long> drawn = List.of(6L, 6L, 7L).iterator();
        RandomGenerator random = new RandomGenerator() {
            @Override
            public long nextLong() {
                throw new AssertionError("unbounded");
            }

            @Override
            public long nextLong(long bound) {
                return drawn.next();
            }
        };
        try (SimulationSeedLedger ledger = SimulationSeedLedger.open(file(), SimulationRunSpec.of(1))) {
            long first = ledger.fresh(random);
            ledger.add(outcomes(first, 1), first, 1, 0.1);
            assertEquals(first + SimulationSeedLedger.MAX_FRESH_SEEDS, ledger.fresh(random));
        }
    }

    @Test
    void runsWithDifferentOptionsAreCountedSeparately() throws IOException {
        try (SimulationSeedLedger ledger = SimulationSeedLedger.open(file(), SimulationRunSpec.of(1))) {
            ledger.add(outcomes(1, 10), 1, 10, 0.1);
        }
        try (SimulationSeedLedger ledger =
                SimulationSeedLedger.open(file(), SimulationRunSpec.of(1).withFaults(EnumSet.of(SimFaultKind.CRASH)))) {
            assertEquals(1, ledger.next(1));
        }
    }

    @Test
    void seedsOfTruncatedLedgerLineAreRunAgain() throws IOException {
        try (SimulationSeedLedger ledger = SimulationSeedLedger.open(file(), SimulationRunSpec.of(1))) {
            ledger.add(outcomes(1, 10), 1, 10, 0.1);
        }
        Files.writeString(file(), "from=11 seeds=10 viol", StandardOpenOption.APPEND);
        try (SimulationSeedLedger ledger = SimulationSeedLedger.open(file(), SimulationRunSpec.of(1))) {
            assertEquals(11, ledger.next(1));
            ledger.add(outcomes(11, 10), 11, 10, 0.1);
        }
        try (SimulationSeedLedger ledger = SimulationSeedLedger.open(file(), SimulationRunSpec.of(1))) {
            assertEquals(21, ledger.next(1));
        }
    }

    @Test
    void fileThatIsNotALedgerIsRefusedAndLeftUnchanged() throws IOException {
        Files.writeString(file(), "dear diary\n");
        assertThrows(IOException.class, () -> SimulationSeedLedger.open(file(), SimulationRunSpec.of(1)));
        assertEquals("dear diary\n", Files.readString(file()));
    }

    @Test
    void ledgerThatIsInUseIsRefused() throws IOException {
        try (SimulationSeedLedger ledger = SimulationSeedLedger.open(file(), SimulationRunSpec.of(1))) {
            assertEquals(1, ledger.next(1));
            assertThrows(IOException.class, () -> SimulationSeedLedger.open(file(), SimulationRunSpec.of(1)));
        }
    }
}
