package dev.huck.bench.peers;

import com.google.gson.Gson;
import dev.huck.harness.ChildProcesses;
import dev.huck.harness.ProcessSignals;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts a {@link PeerProcessMain} as a child process and sends it requests. */
final class BenchmarkedNodeProcess {
    private final Path errors;
    private final Process process;
    private final PrintWriter requests;
    private final BufferedReader answers;

    /** Starts the node's process with the flags of this JVM, and waits until the node is open. */
    BenchmarkedNodeProcess(ChildProcesses children, BenchmarkedNodeConfig config) throws IOException {
        Files.createDirectories(config.folder());
        errors = config.folder().resolve("err");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmFlags());
        // Some libraries would otherwise log every command.
        command.add("-Dlogback.configurationFile=huck-bench-logback.xml");
        command.addAll(List.of("-cp", config.setup().classPath(), PeerProcessMain.class.getName()));
        command.addAll(List.of(
                new Gson().toJson(config.setup()),
                "" + config.number(),
                config.folder().resolve("data").toString(),
                config.sharedMemoryFolder().toString()));
        config.allPorts().forEach(port -> command.add("" + port));
        process = children.start(new ProcessBuilder(command).redirectError(errors.toFile()));
        requests = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        answers = process.inputReader(StandardCharsets.UTF_8);
        readAnswer();
    }

    static List<String> jvmFlags() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments();
    }

    long pid() {
        return process.pid();
    }

    void pause() throws IOException {
        if (process.isAlive()) {
            ProcessSignals.pause(process);
        }
    }

    void resume() throws IOException {
        if (process.isAlive()) {
            ProcessSignals.resume(process);
        }
    }

    String ask(String request) throws IOException {
        requests.println(request);
        return readAnswer();
    }

    private String readAnswer() throws IOException {
        String answer = answers.readLine();
        if (answer == null) {
            throw new IOException(
                    "a node's process has exited: " + Files.readString(errors).strip());
        }
        return answer;
    }

    /**
     * Returns the CPU time that the process has used so far; the operating system counts it in hundredths of a second.
     */
    Duration cpuTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
