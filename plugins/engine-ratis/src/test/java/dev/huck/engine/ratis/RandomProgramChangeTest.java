package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.LedgerSource.Change;
import dev.huck.engine.ratis.RandomUpgrade.Outcome;
import dev.huck.engine.ratis.RandomUpgrade.Procedure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes a service at random, and upgrades real nodes to it. Each run must end with equal states in which every write has the
 * effect with which it was acknowledged, or with a node or a status that says why not. A seed determines the change, the
 * procedure and the writes, but not the timing. Only Huck's own engine compares states.
 */
class RandomProgramChangeTest {
    /** A run mostly waits for elections. */
    private static final int CONCURRENT_RUNS = 4;

    @TempDir
    Path folder;

    @Test
    @Tag("ci")
    void eachProcedureKeepsTheAcknowledgedWritesOrSaysWhyNot() throws Exception {
        run(0, 10);
    }

    @Test
    @Tag("long")
    @Timeout(Integer.MAX_VALUE) // Each wait has its own timeout, and the number of seeds is open.
    void manyChangesKeepTheAcknowledgedWritesOrSayWhyNot() throws Exception {
        run(Integer.getInteger("huck.change.first", 10), Integer.getInteger("huck.change.seeds", 140));
    }

    private void run(int first, int count) throws Exception {
        ClassLoader original = Programs.compile(folder, "Ledger", LedgerSource.ORIGINAL.text());
        List<Callable<Outcome>> runs = IntStream.range(first, first + count)
                .<Callable<Outcome>>mapToObj(seed -> () -> run(seed, original))
                .toList();
        Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_RUNS);
        try {
            assertAll(threads.invokeAll(runs).stream().map(run -> () -> outcomes.merge(run.get(), 1, Integer::sum)));
        } finally {
            threads.shutdownNow();
            System.out.println(outcomes);
        }
        // Without these, the test could pass because its changes or its writes do nothing.
        for (Outcome outcome :
                List.of(Outcome.HARMLESS, Outcome.HISTORY_KEPT, Outcome.NODE_STOPPED, Outcome.DIFFERENCE_SHOWN)) {
            assertTrue(count < 10 || outcomes.getOrDefault(outcome, 0) > count / 50, "too few runs end as " + outcome);
        }
    }

    /** Any 70 successive seeds combine each procedure with each size and each kind of change. */
    @SuppressWarnings("EnumOrdinal") // any order of the constants will do
    private Outcome run(int seed, ClassLoader original) throws IOException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Procedure procedure = Procedure.values()[seed % Procedure.values().length];
        int size = seed % 2 == 0 ? 1 : 3;
        LedgerSource source = LedgerSource.changed(Change.values()[seed % Change.values().length], random);
        String run = "seed %d, %s of %d, %s %s".formatted(seed, procedure, size, source.change(), source.description());
        ClassLoader changed = Programs.compile(folder, "Ledger", source.text());
        try {
            Outcome outcome = new RandomUpgrade(
                            Files.createTempDirectory(folder, "run"), random, size, original, changed)
                    .run(procedure, source.change().isHarmless());
            System.out.println(run + ": " + outcome);
            return outcome;
        } catch (AssertionError | RuntimeException e) {
            System.out.println(run + ": " + e);
            throw new AssertionError(run, e);
        }
    }
}
