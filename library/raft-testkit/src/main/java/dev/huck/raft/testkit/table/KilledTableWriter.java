package dev.huck.raft.testkit.table;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process that writes the series of a {@link TableModel} and reports each synced batch, until it is killed. */
final class KilledTableWriter {
    private static final String SYNCED = "synced ";
    private static final int MAX_BATCHES = 20_000;

    private KilledTableWriter() {}

    /** Takes the provider's class, the store's folder and the seed. */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        TableStoreProvider provider = Class.forName(args[0])
                .asSubclass(TableStoreProvider.class)
                .getConstructor()
                .newInstance();
        try (TableStore.Factory factory = provider.newFactory(TableStoreContract.MEMORY_BYTES);
                TableStore store = factory.open(Path.of(args[1]))) {
            TableModel model = new TableModel(Long.parseLong(args[2]));
            for (int batch = 1; batch <= MAX_BATCHES; batch++) {
                model.writeNext(store, batch % 5 == 0);
                if (batch % 5 == 0) {
                    System.out.println(SYNCED + batch);
                }
            }
        }
    }

    /** Starts the process, kills it once it has synced some batches, and returns the last batch that it has reported. */
    static int run(TableStoreProvider provider, List<String> jvmOptions, Path folder, long seed, int batches)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        String path =
                System.getProperty("java.class.path") + File.pathSeparator + System.getProperty("jdk.module.path", "");
        command.addAll(List.of("-cp", path, KilledTableWriter.class.getName()));
        command.addAll(List.of(provider.getClass().getName(), folder.toString(), Long.toString(seed)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        StringBuilder otherOutput = new StringBuilder();
        int synced = 0;
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(SYNCED)) {
                    synced = Integer.parseInt(line.substring(SYNCED.length()));
                } else {
                    otherOutput.append(line).append('\n');
                }
                if (synced >= batches) {
                    // Unlike the process's own method, this one leaves the remaining output readable.
                    process.toHandle().destroyForcibly();
                }
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertTrue(synced >= batches, () -> "the writer has ended by itself:\n" + otherOutput);
        return synced;
    }

    /** Checks that a store has the series of a seed up to some batch, which is not before {@code synced}. */
    static void assertHasPrefix(TableStore store, long seed, int synced) throws IOException {
        List<String> found = TableModel.contents(store);
        TableModel model = new TableModel(seed);
        try (MemoryTableStore unused = new MemoryTableStore()) {
            for (int batch = 1; batch <= synced + 100; batch++) {
                model.writeNext(unused, true);
                if (batch >= synced && model.contents().equals(found)) {
                    return;
                }
            }
        }
        throw new AssertionError(
                "seed " + seed + ": the store has neither the state after batch " + synced + " nor a later one");
    }
}
