package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.fail;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.ServiceLoader;

/**
 * Starts a process that changes a log store and reports each change, kills the process, and checks the store. The
 * changes depend only on the seed and the store's contents, so the test can compute them.
 */
public final class KilledWriter {
    private static final String DONE = "done";

    private final LogStoreProvider provider;
    private final Path directory;
    private final Durability durability;
    private final List<String> jvmOptions;
    private final long seed;

    /** An action of the test that may throw an I/O exception. */
    public interface Step {
        /**
         * Runs the action.
         *
         * @throws IOException if the store fails
         */
        void run() throws IOException;
    }

    /** Opens the store in this process. */
    public interface Opener {
        /**
         * Opens the store, and may close a store that was opened before.
         *
         * @param durability the durability level
         * @return the store
         * @throws IOException if that fails
         */
        LogStore open(Durability durability) throws IOException;
    }

    /**
     * Creates a writer; {@link #run} starts the process.
     *
     * @param provider the store's provider
     * @param directory the store's directory
     * @param durability the durability level
     * @param jvmOptions the JVM options that the store needs
     * @param seed the seed for the changes
     */
    public KilledWriter(
            LogStoreProvider provider, Path directory, Durability durability, List<String> jvmOptions, long seed) {
        this.provider = provider;
        this.directory = directory;
        this.durability = durability;
        this.jvmOptions = jvmOptions;
        this.seed = seed;
    }

    /**
     * Starts the process, kills it after some changes, and compares the store with the changes that the process
     * reported.
     *
     * @param opener opens the store in this process
     * @param closer closes the store again
     * @param changes the minimum number of changes
     * @param meanwhile runs while the process has the store open
     * @return the change that the process was making, or about to make, when it was killed: {@code Append},
     *     {@code TruncateSuffix}, {@code TruncatePrefix}, {@code Reset}, {@code Sync} or {@code Shrink}
     * @throws IOException if the store fails
     * @throws InterruptedException if this thread is interrupted; the process is killed then too
     */
    public String run(Opener opener, Step closer, int changes, Step meanwhile)
            throws IOException, InterruptedException {
        LogContents contents = LogContents.of(opener.open(durability));
        closer.run();
        int acknowledged = writeUntilKilled(changes, meanwhile);
        Random random = new Random(seed);
        for (int i = 0; i < acknowledged; i++) {
            LogChange.random(random, contents, LogChange.ChangeSize.ANY).applyTo(contents);
        }
        LogContents found = LogContents.of(opener.open(durability));
        LogChange unacknowledged = LogChange.random(random, contents, LogChange.ChangeSize.ANY);
        if (!contents.equals(found)
                && !AllowedCrashStates.intermediateStates(contents, unacknowledged)
                        .contains(found)) {
            fail("seed " + seed + ", killed after change " + acknowledged + " was reported, before '" + unacknowledged
                    + "' was: expected " + contents + ", found " + found);
        }
        return unacknowledged.getClass().getSimpleName();
    }

    private int writeUntilKilled(int changes, Step meanwhile) throws IOException, InterruptedException {
        Path errors = Files.createTempFile(directory.getParent(), "writer", ".err");
        Process process =
                new ProcessBuilder(command()).redirectError(errors.toFile()).start();
        int acknowledged = 0;
        try (BufferedReader out = process.inputReader(StandardCharsets.US_ASCII)) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                if (line.equals(DONE)) {
                    acknowledged++;
                }
                if (acknowledged == 1) {
                    meanwhile.run();
                }
                if (acknowledged == changes + 1) {
                    process.toHandle().destroyForcibly(); // Process.destroyForcibly would discard unread output
                }
            }
        } finally {
            process.destroyForcibly();
        }
        process.waitFor();
        if (acknowledged <= changes) {
            fail("the writer exited by itself after " + acknowledged + " changes: " + Files.readString(errors));
        }
        return acknowledged;
    }

    private List<String> command() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        String modulePath = System.getProperty("jdk.module.path");
        if (modulePath != null) {
            command.addAll(List.of("--module-path", modulePath, "--add-modules", "ALL-MODULE-PATH"));
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), KilledWriter.class.getName()));
        command.addAll(List.of(provider.name(), directory.toString(), durability.name(), Long.toString(seed)));
        return command;
    }

    /**
     * The main method of the writer process.
     *
     * @param arguments the store's name, its directory, the durability level, the seed
     * @throws IOException if the store fails
     */
    public static void main(String[] arguments) throws IOException {
        LogStoreProvider provider = ServiceLoader.load(LogStoreProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(found -> found.name().equals(arguments[0]))
                .findFirst()
                .orElseThrow();
        LogStore store = provider.open(Path.of(arguments[1]), Durability.valueOf(arguments[2]));
        LogContents contents = LogContents.of(store);
        Random random = new Random(Long.parseLong(arguments[3]));
        PrintStream out = System.out;
        while (!out.checkError()) { // Write until this process is killed or the test has ended.
            LogChange change = LogChange.random(random, contents, LogChange.ChangeSize.ANY);
            change.applyTo(store);
            change.applyTo(contents);
            out.println(DONE);
        }
    }
}
