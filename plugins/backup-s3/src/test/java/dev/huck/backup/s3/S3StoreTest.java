package dev.huck.backup.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.huck.raft.api.spi.BackupStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the store against a server that gives prepared replies. */
class S3StoreTest {
    private final Queue<String> replies = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private final S3Store store = new S3Store("bucket");
    private HttpServer server;
    private Map<String, String> properties;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                        + exchange.getRequestBody().readAllBytes().length);
                authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
                String reply = Objects.requireNonNullElse(replies.poll(), "403");
                byte[] body = reply.substring(3).getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(
                        Integer.parseInt(reply.substring(0, 3)), body.length == 0 ? -1 : body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
        properties = Map.of(
                "aws.endpointUrlS3",
                "http://127.0.0.1:" + server.getAddress().getPort(),
                "aws.accessKeyId",
                "test",
                "aws.secretAccessKey",
                "test",
                "aws.disableEc2Metadata",
                "true");
        properties.forEach(System::setProperty);
    }

    @AfterEach
    void stop() {
        server.stop(0);
        properties.keySet().forEach(System::clearProperty);
    }

    @Test
    void throttledUploadIsRepeatedWhole() throws IOException {
        replies.addAll(List.of("503<Error><Code>SlowDown</Code></Error>", "200"));
        assertFalse(store.write("a", 300_000, (at, count) -> new byte[count]));
        assertEquals(Collections.nCopies(2, "PUT /bucket/a 300000"), requests);
        replies.add("200");
        assertTrue(store.write("b", 1, (at, count) -> new byte[count]));
    }

    @Test
    void onlyATemporaryFailureAdvisesTryingAgain() {
        String refused =
                assertThrows(IOException.class, () -> store.read("a", 0, 1)).getMessage();
        assertFalse(refused.contains("try again"), refused);
        replies.addAll(Collections.nCopies(20, "503"));
        String busy =
                assertThrows(IOException.class, () -> store.read("a", 0, 1)).getMessage();
        assertTrue(busy.endsWith("try again later"), busy);
    }

    @Test
    void refusedPartAbortsTheUpload() {
        replies.add("200<InitiateMultipartUploadResult><UploadId>7</UploadId></InitiateMultipartUploadResult>");
        assertThrows(IOException.class, () -> store.write("a", 17 << 20, (at, count) -> new byte[count]));
        assertEquals("DELETE /bucket/a?uploadId=7 0", requests.get(requests.size() - 1));
    }

    @Test
    void listingFollowsAnEmptyPage() throws IOException {
        replies.add(
                "200<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>2</NextContinuationToken></ListBucketResult>");
        replies.add("200<ListBucketResult><CommonPrefixes><Prefix>a/b/</Prefix></CommonPrefixes></ListBucketResult>");
        assertEquals(List.of(BackupStore.Item.folder("b")), store.list("a"));
    }

    /** The manual gives this way for a profile with single sign-on. */
    @Test
    void profileCanNameAProgramThatPrintsTheCredentials(@TempDir Path folder) throws IOException {
        Path printed = Files.writeString(
                folder.resolve("credentials.json"),
                "{\"Version\": 1, \"AccessKeyId\": \"printed\", \"SecretAccessKey\": \"secret\"}");
        Path config = Files.writeString(folder.resolve("config"), "[default]\ncredential_process = cat " + printed);
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        System.setProperty("aws.configFile", config.toString());
        try {
            replies.add("200");
            assertTrue(store.write("a", 1, (at, count) -> new byte[count]));
        } finally {
            System.clearProperty("aws.configFile");
        }
        assertTrue(authorizations.get(0).contains("Credential=printed/"), authorizations.toString());
    }

    @Test
    void largeObjectsStayWithinTheLimitsForParts() {
        long size = 5L << 40;
        assertTrue(S3Upload.partBytes(size) * 10_000 >= size && S3Upload.partBytes(size) <= 5L << 30);
    }

    @Test
    void urlsAreCheckedWithoutARequest() {
        assertEquals(
                "s3://bucket/a/b",
                BackupStore.locate(BackupStore.path("S3://bucket/a//b/"))
                        .orElseThrow()
                        .toString());
        for (String url :
                List.of("s3://", "s3://host:9000/a", "s3://id:key@bucket", "s3://bucket/../a", "gs://bucket")) {
            assertThrows(IllegalArgumentException.class, () -> BackupStore.path(url), url);
        }
        assertEquals(List.of(), requests);
    }
}
