package dev.huck.bench.peers;

import dev.huck.harness.ChildProcesses;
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

/** A {@link PeerNode}, as it is seen from outside. */
final class PeerProcess {
    private final Path errors;
    private final Process process;
    private final PrintWriter questions;
    private final BufferedReader answers;

    /** Starts it with the flags of this JVM, and waits until it runs. */
    PeerProcess(ChildProcesses children, Library library, Seat seat) throws IOException {
        Files.createDirectories(seat.folder());
        errors = seat.folder().resolve("err");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.add("-Dlogback.configurationFile=huck-bench-logback.xml"); // Some would log each command.
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), PeerNode.class.getName()));
        command.addAll(List.of(
                library.name(),
                "" + seat.number(),
                seat.folder().resolve("data").toString()));
        seat.ports().forEach(port -> command.add("" + port));
        process = children.start(new ProcessBuilder(command).redirectError(errors.toFile()));
        questions = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        answers = process.inputReader(StandardCharsets.UTF_8);
        answer();
    }

    String ask(String question) throws IOException {
        questions.println(question);
        return answer();
    }

    private String answer() throws IOException {
        String answer = answers.readLine();
        if (answer == null) {
            throw new IOException(
                    "a node has ended: " + Files.readString(errors).strip());
        }
        return answer;
    }

    /** What it has used so far; the system counts in hundredths of a second. */
    Duration processorTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    Process process() {
        return process;
    }
}
