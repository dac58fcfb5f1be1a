package dev.huck.system.crash;

import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.testkit.log.KilledWriter;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Collectors;

/** Processes that use a log store and nothing else. */
final class StoreProcess {
    private static final int CHANGES_TO_LEARN_FROM = 100;

    private StoreProcess() {}

    /** The log store of that name. */
    static LogStoreProvider provider(String name) {
        return ServiceLoader.load(LogStoreProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(found -> found.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no log store '" + name + "'"));
    }

    /**
     * Flags with which such a process starts quickly; lets one write the classes' archive first.
     *
     * @param folder for the archive
     * @param backend the store's name
     */
    static List<String> quick(Path folder, String backend) throws Exception {
        // What this program was started with: the stores need it.
        List<String> quick = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("--"))
                .collect(Collectors.toCollection(ArrayList::new));
        quick.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xlog:disable"));
        Path archive = folder.resolve(
                        "store-" + backend + "-" + Runtime.version().feature() + ".jsa")
                .toAbsolutePath();
        if (!Files.exists(archive)) {
            List<String> learning = new ArrayList<>(quick);
            learning.add("-XX:ArchiveClassesAtExit=" + archive);
            Path scratch = Files.createTempDirectory(folder, "scratch");
            Process process = start(
                    learning,
                    KilledWriter.class,
                    backend,
                    scratch.resolve("log").toString(),
                    "HIGH",
                    "1");
            try (BufferedReader out = process.inputReader(StandardCharsets.US_ASCII)) {
                for (int i = 0; i < CHANGES_TO_LEARN_FROM && out.readLine() != null; i++) {
                    // It ends when nobody listens any more.
                }
            }
            process.waitFor();
        }
        quick.add("-XX:SharedArchiveFile=" + archive);
        return quick;
    }

    /** Starts a program of this class path. */
    static Process start(List<String> flags, Class<?> program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
