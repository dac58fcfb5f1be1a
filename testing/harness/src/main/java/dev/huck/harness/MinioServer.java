package dev.huck.harness;

import dev.huck.raft.api.spi.BackupStore;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/** A MinIO server with one bucket. Until it is closed, this JVM and the programs that it launches use it for {@code s3://} URLs. */
public final class MinioServer implements AutoCloseable {
    private static final String USER = "huck-test";
    private static final String PASSWORD = "huck-test-password";
    private static final Pattern REQUESTS =
            Pattern.compile("(?m)^minio_api_requests_total\\{name=\"(\\w+)\".*} (\\S+)$");
    private static volatile Map<String, String> variables = Map.of();

    private final Path folder;
    private final String address = "127.0.0.1:" + Ports.free();
    /** Unique, because a JVM keeps its client of a bucket. */
    private final String bucket = "huck-" + UUID.randomUUID();

    private final Map<String, String> properties = Map.of(
            "aws.endpointUrl",
            "http://" + address,
            "aws.endpointUrlS3",
            "http://" + address,
            "aws.accessKeyId",
            USER,
            "aws.secretAccessKey",
            PASSWORD,
            "aws.region",
            "us-east-1",
            "aws.disableEc2Metadata",
            "true");
    private Process process;

    /** Starts the server, or skips the test if it is not installed. */
    public MinioServer(Path folder) throws IOException {
        RequiredPrograms.require("minio");
        this.folder = folder;
        Files.createDirectories(folder.resolve("data").resolve(bucket));
        process = launch();
        properties.forEach(System::setProperty);
        useVariables(Map.of(
                "AWS_ENDPOINT_URL",
                "http://" + address,
                "AWS_ACCESS_KEY_ID",
                USER,
                "AWS_SECRET_ACCESS_KEY",
                PASSWORD,
                "AWS_EC2_METADATA_DISABLED",
                "true"));
    }

    private static void useVariables(Map<String, String> others) {
        variables = others;
    }

    static void configure(Map<String, String> environment) {
        if (!variables.isEmpty()) {
            environment.keySet().removeIf(name -> name.startsWith("AWS_"));
            environment.putAll(variables);
        }
    }

    private Process launch() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        "minio", "server", "--quiet", "--certs-dir", "certs", "--address", address, "data")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("minio.txt").toFile());
        builder.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        USER,
                        "MINIO_ROOT_PASSWORD",
                        PASSWORD,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_PROMETHEUS_AUTH_TYPE",
                        "public"));
        Process started = builder.start();
        try {
            Await.retrying("the start of MinIO", () -> get("/minio/health/cluster"));
        } catch (IOException | RuntimeException | AssertionError e) {
            started.destroyForcibly();
            throw e;
        }
        return started;
    }

    private String get(String path) throws IOException {
        try (InputStream in = URI.create("http://" + address + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public Path backups() {
        return BackupStore.path("s3://" + bucket + "/backups");
    }

    /** Returns how many requests of each kind the server has answered since its start. */
    public Map<String, Long> requests() throws IOException {
        Map<String, Long> counts = new TreeMap<>();
        REQUESTS.matcher(get("/minio/metrics/v3/api/requests"))
                .results()
                .forEach(line -> counts.put(line.group(1), (long) Double.parseDouble(line.group(2))));
        return counts;
    }

    public void pause() throws IOException {
        ProcessSignals.pause(process);
    }

    public void resume() throws IOException {
        ProcessSignals.resume(process);
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    public void restart() throws IOException {
        process = launch();
    }

    @Override
    public void close() {
        kill();
        properties.keySet().forEach(System::clearProperty);
        useVariables(Map.of());
    }
}
