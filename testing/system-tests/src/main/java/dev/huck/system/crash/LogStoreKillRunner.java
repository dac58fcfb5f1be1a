package dev.huck.system.crash;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.KilledWriter;
import dev.huck.system.campaign.FaultCycleRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Repeatedly kills a process that only modifies a log store, and checks the log after each kill. */
final class LogStoreKillRunner implements FaultCycleRunner<CrashCycleMetrics> {
    private static final int MAX_CHANGES = 60;

    private final String backend;
    private final Durability durability;
    private final Path folder;
    private final List<String> flags;
    private LogStore store;
    private long openNanos;
    private boolean healthy = true;

    /**
     * Prepares a run.
     *
     * @param backend the name of the log store
     * @param durability the durability level of the log store
     * @param folder the folder for the log
     * @param flags the JVM flags of the writing process
     */
    LogStoreKillRunner(String backend, Durability durability, Path folder, List<String> flags) {
        this.backend = backend;
        this.durability = durability;
        this.folder = folder;
        this.flags = flags;
    }

    @Override
    public void start() {}

    @Override
    public CrashCycleMetrics run(int number, long seed) throws Exception {
        long begin = System.nanoTime();
        Random random = new Random(seed);
        KilledWriter writer = new KilledWriter(
                LogStoreProcesses.provider(backend), folder.resolve("log"), durability, flags, random.nextLong());
        String killedIn = "";
        int violations = 0;
        try {
            killedIn = writer.run(this::open, this::closeStore, random.nextInt(MAX_CHANGES), () -> {});
        } catch (IOException | AssertionError e) {
            // The log is left untouched, as evidence of the violation.
            healthy = false;
            violations = 1;
            System.out.println("  " + e);
        }
        return new CrashCycleMetrics()
                .with("cycle", number)
                .with("lost", violations)
                .with(CrashCycleMetrics.VIOLATIONS, violations)
                .with("in-append", killedIn.equals("Append") ? 1 : 0)
                .with("in-truncation", killedIn.equals("TruncateSuffix") ? 1 : 0)
                .with("in-compaction", killedIn.equals("TruncatePrefix") || killedIn.equals("Shrink") ? 1 : 0)
                .with("in-snapshot", killedIn.equals("Reset") ? 1 : 0)
                .with("in-sync", killedIn.equals("Sync") ? 1 : 0)
                .with("open-ms", TimeUnit.NANOSECONDS.toMillis(openNanos))
                .with("cycle-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
    }

    private LogStore open(Durability level) throws IOException {
        closeStore();
        long begin = System.nanoTime();
        store = LogStoreProcesses.provider(backend).open(folder.resolve("log"), level);
        openNanos = System.nanoTime() - begin;
        return store;
    }

    private void closeStore() throws IOException {
        if (store != null) {
            store.close();
            store = null;
        }
    }

    @Override
    public boolean isHealthy() {
        return healthy;
    }

    @Override
    public List<String> changedKeys() {
        return List.of(); // Every cycle already starts by checking the whole log.
    }

    @Override
    public void close() throws IOException {
        closeStore();
    }
}
