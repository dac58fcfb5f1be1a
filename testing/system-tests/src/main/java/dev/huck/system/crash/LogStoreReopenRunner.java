package dev.huck.system.crash;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.system.campaign.FaultCycleRunner;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures how long a process takes to open a log of a million entries after the previous process was killed. */
final class LogStoreReopenRunner implements FaultCycleRunner<CrashCycleMetrics> {
    private static final int ENTRIES = 1_000_000;
    private static final int BATCH = 1_000;
    private static final int PAYLOAD_BYTES = 100;

    private final String backend;
    private final String durability;
    private final Path log;
    private final List<String> flags;
    private long lastIndex;

    /**
     * Prepares a run without creating the log.
     *
     * @param backend the name of the log store
     * @param durability the durability level of the log store
     * @param folder the folder for the log
     * @param flags the JVM flags of the child processes
     */
    LogStoreReopenRunner(String backend, Durability durability, Path folder, List<String> flags) {
        this.backend = backend;
        this.durability = durability.name();
        this.log = folder.resolve("log");
        this.flags = flags;
    }

    @Override
    public void start() throws IOException {
        try (LogStore store = LogStoreProcesses.provider(backend).open(log, Durability.LOW)) {
            while (lastIndex < ENTRIES) {
                List<LogEntry> batch = new ArrayList<>();
                for (int i = 0; i < BATCH; i++) {
                    batch.add(new LogEntry(++lastIndex, 1, new byte[PAYLOAD_BYTES]));
                }
                store.append(batch);
            }
            store.sync();
        }
    }

    /**
     * The child process: opens the log, appends an entry, prints the opening time and the previous last index, and
     * waits to be killed.
     */
    public static void main(String[] arguments) throws Exception {
        long begin = System.nanoTime();
        LogStore store =
                LogStoreProcesses.provider(arguments[0]).open(Path.of(arguments[1]), Durability.valueOf(arguments[2]));
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        long lastIndex = store.last().index();
        store.append(List.of(new LogEntry(lastIndex + 1, 1, new byte[PAYLOAD_BYTES])));
        System.out.println(millis + " " + lastIndex);
        Thread.sleep(Long.MAX_VALUE);
    }

    @Override
    public CrashCycleMetrics run(int number, long seed) throws Exception {
        long begin = System.nanoTime();
        Process process =
                LogStoreProcesses.start(flags, LogStoreReopenRunner.class, backend, log.toString(), durability);
        String output;
        try (BufferedReader out = process.inputReader(StandardCharsets.US_ASCII)) {
            output = out.readLine();
        } finally {
            process.destroyForcibly().waitFor();
        }
        if (output == null) {
            throw new IOException("the log can't be opened again: " + log);
        }
        String[] words = output.split(" ");
        long missing = lastIndex - Long.parseLong(words[1]);
        if (missing != 0) {
            System.out.println("  the last entry should be " + lastIndex + ", and is " + words[1]);
        }
        lastIndex = Long.parseLong(words[1]) + 1;
        return new CrashCycleMetrics()
                .with("cycle", number)
                .with("lost", missing)
                .with(CrashCycleMetrics.VIOLATIONS, missing == 0 ? 0 : 1)
                .with("open-ms", Long.parseLong(words[0]))
                .with("cycle-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
    }

    @Override
    public boolean isHealthy() {
        return true;
    }

    @Override
    public List<String> changedKeys() {
        return List.of();
    }

    @Override
    public void close() {}
}
