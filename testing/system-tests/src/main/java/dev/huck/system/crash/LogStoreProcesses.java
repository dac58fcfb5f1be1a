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

/** Starts JVMs that use only a log store, without a node. */
final class LogStoreProcesses {
    private static final int TRAINING_CHANGES = 100;

    private LogStoreProcesses() {}

    /** Returns the provider of the named log store. */
    static LogStoreProvider provider(String name) {
        return ServiceLoader.load(LogStoreProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(found -> found.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no log store '" + name + "'"));
    }

    /**
     * Returns JVM flags for a fast start. If the class archive is missing, first runs a process that creates it.
     *
     * @param folder the folder for the class archive
     * @param backend the name of the log store
     */
    static List<String> fastStartFlags(Path folder, String backend) throws Exception {
        // The log stores need the module flags with which this JVM was started.
        List<String> quick = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("--"))
                .collect(Collectors.toCollection(ArrayList::new));
        quick.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xlog:disable"));
        Path archive = folder.resolve(
                        "store-" + backend + "-" + Runtime.version().feature() + ".jsa")
                .toAbsolutePath();
        if (!Files.exists(archive)) {
            List<String> trainingFlags = new ArrayList<>(quick);
            trainingFlags.add("-XX:ArchiveClassesAtExit=" + archive);
            Path scratch = Files.createTempDirectory(folder, "scratch");
            Process process = start(
                    trainingFlags,
                    KilledWriter.class,
                    backend,
                    scratch.resolve("log").toString(),
                    "HIGH",
                    "1");
            try (BufferedReader out = process.inputReader(StandardCharsets.US_ASCII)) {
                for (int i = 0; i < TRAINING_CHANGES && out.readLine() != null; i++) {
                    // The writer exits when its standard output is closed.
                }
            }
            process.waitFor();
        }
        quick.add("-XX:SharedArchiveFile=" + archive);
        return quick;
    }

    /** Starts a main class in a new JVM with this JVM's class path. */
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
