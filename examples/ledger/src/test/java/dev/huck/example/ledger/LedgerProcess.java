package dev.huck.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One instance of the application, which keeps its ports over restarts. */
final class LedgerProcess {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final int httpPort = Ports.free();
    private final String address = "127.0.0.1:" + Ports.free();
    private BackgroundProgram program;

    String address() {
        return address;
    }

    void start(Path jar, Path clusterFolder, List<String> properties) throws IOException {
        Path folder = Files.createDirectories(clusterFolder.resolve("node-" + httpPort));
        List<Object> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "-jar",
                jar,
                "--server.port=" + httpPort,
                "--huck.node.address=" + address,
                "--huck.node.directory=" + folder.resolve("data")));
        command.addAll(properties);
        program = new BackgroundProgram(folder, command.toArray());
    }

    void awaitReady() throws Exception {
        program.awaitText("Started LedgerApplication");
        Await.until(
                "readiness", () -> send(request("/actuator/health/readiness")).statusCode() == 200);
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                .timeout(Await.TIMEOUT);
    }

    static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    String get(String path) throws Exception {
        HttpResponse<String> response = send(request(path));
        assertEquals(200, response.statusCode(), path + ": " + response.body());
        return response.body();
    }

    /** Sends SIGTERM, and expects a graceful stop. */
    void stop() throws Exception {
        program.process().destroy();
        String output = program.assertExits(143, "Graceful shutdown complete");
        assertFalse(output.contains(" ERROR "), output);
    }

    void kill() {
        if (program != null) {
            program.close();
        }
    }
}
