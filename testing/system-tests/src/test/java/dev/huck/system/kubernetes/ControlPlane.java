package dev.huck.system.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A real Kubernetes control plane in a network namespace, and the means to run commands in that namespace. */
@NullMarked
final class ControlPlane implements AutoCloseable {
    static final Path PROJECT = Path.of(System.getProperty("huck.home"));
    static final Path RESOURCES = PROJECT.resolve("testing/system-tests/src/test/resources/kubernetes");
    private static final ObjectMapper JSON = new ObjectMapper();

    record Result(boolean hasSucceeded, String output) {}

    final Path folder;
    private final Process script;
    private final Set<Process> running = new HashSet<>();
    private boolean isClosed;

    ControlPlane(Path folder) {
        this.folder = folder;
        script = launch(List.of("unshare", "--net", "--mount", RESOURCES + "/control-plane.sh"), log("control-plane"));
    }

    void awaitReady() {
        await().atMost(Duration.ofMinutes(4))
                .failFast("see the logs in " + folder, () -> !script.isAlive())
                .until(() -> Files.exists(folder.resolve("ready")));
    }

    Redirect log(String name) {
        return Redirect.appendTo(folder.resolve(name + ".log").toFile());
    }

    private synchronized Process launch(List<String> command, Redirect output) {
        assertFalse(isClosed, "the control plane has stopped");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        folder.toString(),
                        "KUBECONFIG",
                        folder + "/config",
                        "JAVA_HOME",
                        System.getProperty("java.home")));
        try {
            Process process = builder.start();
            running.removeIf(each -> !each.isAlive());
            running.add(process);
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Process start(List<String> command, Redirect output) {
        List<String> line = new ArrayList<>(
                List.of("nsenter", "--target", String.valueOf(script.pid()), "--net", "--mount", "--wd"));
        line.addAll(command);
        return launch(line, output);
    }

    Result attempt(String shellCommand) {
        Process process = start(List.of("bash", "-ec", shellCommand), Redirect.PIPE);
        try {
            String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            return new Result(process.onExit().join().exitValue() == 0, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String run(String shellCommand) {
        Result result = attempt(shellCommand);
        assertTrue(result.hasSucceeded(), () -> shellCommand + ": " + result.output());
        return result.output();
    }

    JsonNode get(String path) {
        return request(path, "");
    }

    /** Calls the API for the default namespace with curl, which needs far less processor time than kubectl. */
    JsonNode request(String path, String curlOptions) {
        return parse(run("curl -sS --cacert certs/apiserver.crt -H 'Authorization: Bearer test-token' " + curlOptions
                + " 'https://10.77.0.1:6443/api/v1/namespaces/default/" + path + "'"));
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void kill(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        running.forEach(ControlPlane::kill);
    }
}
