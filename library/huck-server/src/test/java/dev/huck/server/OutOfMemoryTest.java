package dev.huck.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a node with a completely full heap stops, although it has no memory left for the shutdown. */
@Tag("ci")
class OutOfMemoryTest {
    private static final long TIMEOUT_SECONDS = 120;
    private static final String CAUSE = "[^\n]*(out of memory|heap space).*";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"Serial, fill", "G1, fill", "Serial, refill"})
    void serverExitsWithTheFailureCodeWhenTheHeapIsFull(String collector, String command) throws Exception {
        ProcessResult ended = run(collector, command, "server", "-p", "0", "-d", data());
        assertEquals(3, ended.code(), ended.printed());
        assertTrue(ended.printed().matches("(?s).*glutton: stopped: " + CAUSE), ended.printed());
    }

    @Test
    void embeddingProgramGetsTheOutOfMemoryCauseAndKeepsRunning() throws Exception {
        ProcessResult ended = run("Serial", "fill", "embedded", data());
        assertEquals(0, ended.code(), ended.printed());
        assertTrue(ended.printed().matches("(?s).*ended: " + CAUSE), ended.printed());
    }

    private record ProcessResult(int code, String printed) {}

    private String data() {
        return folder.resolve("data").toString();
    }

    private ProcessResult run(String collector, String command, String... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:+Use" + collector + "GC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath(),
                HeapFillingMachine.class.getName()));
        line.addAll(List.of(arguments));
        Path errors = folder.resolve("errors");
        Process process =
                new ProcessBuilder(line).redirectError(errors.toFile()).start();
        try (BufferedReader out = process.inputReader(UTF_8);
                Socket client = new Socket(InetAddress.getLoopbackAddress(), port(out))) {
            // The command is refused until the node has become leader, so repeat it.
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            do {
                send(client, command);
            } while (!process.waitFor(1, TimeUnit.SECONDS) && System.nanoTime() - end < 0);
            assertFalse(process.isAlive(), "the process hangs: " + Files.readString(errors));
            return new ProcessResult(
                    process.exitValue(), out.lines().collect(Collectors.joining("\n")) + Files.readString(errors));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    static int port(BufferedReader out) throws IOException {
        String line;
        do {
            line = Objects.requireNonNull(out.readLine(), "the node has not started");
        } while (!line.startsWith("listening on "));
        return Integer.parseInt(line.substring(line.lastIndexOf(':') + 1));
    }

    private static void send(Socket client, String command) {
        try {
            client.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
        } catch (IOException e) {
            // The node is stopping.
        }
    }

    static String classPath() {
        return Stream.of("jdk.module.path", "java.class.path")
                .map(System::getProperty)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(File.pathSeparator, "target/test-classes" + File.pathSeparator, ""));
    }
}
