package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs every curl command from the READMEs of Tansu and raft-kv against a follower. */
@Tag("long")
class CurlExamplesIT {
    @TempDir
    private static Path folder;

    private static CoordinatorCluster nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = new CoordinatorCluster(folder);
    }

    @AfterAll
    static void stop() {
        if (nodes != null) {
            nodes.close();
        }
    }

    private static String follower(String path) throws Exception {
        return nodes.url(false, path);
    }

    /** Runs {@code curl -i -s}, and returns the status and the body. */
    private static String ask(String... arguments) throws Exception {
        String[] all = new String[arguments.length + 2];
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        all[0] = "-i";
        all[1] = "-s";
        String answer = CurlProcess.run(all);
        assertTrue(answer.startsWith("HTTP/1.1 "), answer);
        return answer.substring(9, 13) + answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    private static String status(String... arguments) throws Exception {
        return ask(arguments).substring(0, 3);
    }

    private static List<String> events(String stream) {
        return List.of(stream.substring(stream.indexOf("\r\n\r\n") + 4).split("\n\n")).stream()
                .filter(block -> block.contains("data: "))
                .map(block -> block.replace("\n", " "))
                .collect(Collectors.toList());
    }

    private static String event(int id, String name, String key, String metadata, String values) {
        return "id: " + id + " event: " + name + " data: {\"category\":\"user\",\"key\":\"" + key
                + "\",\"metadata\":{\"tansu\":{" + metadata + "}}," + values + "}";
    }

    @Test
    void keysAndChangeEventsMatchTansuReadme() throws Exception {
        String hello = follower("/api/keys/hello");
        String json = "Content-Type: application/json";
        try (CurlProcess stream = new CurlProcess(folder, "-i", "-s", hello + "?stream=true&children=true")) {
            int first = Integer.parseInt(stream.await("\n\n", 1).replaceAll("(?s).*\nid: (\\d+)\n\n.*", "$1"));
            assertEquals("201", status(hello, "-d", "value=world"));
            assertEquals("201", status("-X", "PUT", hello + "/joe", "-d", "value=mike"));
            assertEquals("200", status("-H", json, hello, "--data-binary", "{\"stuff\": true}"));
            assertEquals("200 {\"stuff\": true}", ask(hello));
            assertEquals("200", status("-X", "DELETE", hello));
            assertEquals("404", status(hello));
            assertEquals("201", status("-H", json, "-H", "ttl: 1", hello, "--data-binary", "{\"ephemeral\": true}"));
            stream.await("\"ttl\":0", 1);
            assertEquals("201", status("-X", "PUT", hello + "?prevExist=false", "-d", "value=jack"));
            assertEquals("409", status("-X", "PUT", hello + "?prevExist=false", "-d", "value=jack"));
            assertEquals("200", status("-X", "PUT", hello + "?prevValue=jack", "-d", "value=quentin"));
            assertEquals("409", status("-X", "DELETE", hello + "?prevValue=jack"));
            assertEquals("200", status("-X", "DELETE", hello + "?prevValue=quentin"));

            String text = "\"content_type\":\"text/plain\",";
            String stuff = "\"content_type\":\"application/json\",";
            assertEquals(
                    String.join(
                            "\n",
                            event(1, "create", "/hello", text + about(1, 1, ""), "\"value\":\"world\""),
                            event(2, "create", "/hello/joe", text + below(2, 2, ""), "\"value\":\"mike\""),
                            event(
                                    3,
                                    "set",
                                    "/hello",
                                    stuff + about(1, 3, ""),
                                    "\"previous\":\"world\",\"value\":{\"stuff\":true}"),
                            event(
                                    4,
                                    "delete",
                                    "/hello/joe",
                                    text + below(2, 2, ",\"txn\":[4,5]"),
                                    "\"value\":\"mike\""),
                            event(5, "delete", "/hello", stuff + about(1, 3, ""), "\"value\":{\"stuff\":true}"),
                            event(
                                    6,
                                    "create",
                                    "/hello",
                                    stuff + "\"created\":6,\"parent\":\"/\",\"ttl\":1,\"updated\":6",
                                    "\"value\":{\"ephemeral\":true}"),
                            event(
                                    7,
                                    "delete",
                                    "/hello",
                                    stuff + "\"created\":6,\"parent\":\"/\",\"ttl\":0,\"updated\":6",
                                    "\"value\":{\"ephemeral\":true}"),
                            event(8, "set", "/hello", text + about(8, 8, ",\"type\":\"cas\""), "\"value\":\"jack\""),
                            event(
                                    9,
                                    "set",
                                    "/hello",
                                    text + about(8, 9, ",\"type\":\"cas\""),
                                    "\"previous\":\"jack\",\"value\":\"quentin\""),
                            event(10, "delete", "/hello", text + about(8, 9, ""), "\"value\":\"quentin\"")),
                    numberedFromOne(events(stream.await("\nid: " + (first + 10) + "\n", 1)), first));
        }
    }

    private static String about(int created, int updated, String more) {
        return "\"created\":" + created + ",\"parent\":\"/\",\"updated\":" + updated + more;
    }

    private static String below(int created, int updated, String more) {
        return "\"created\":" + created + ",\"parent\":\"/hello\",\"updated\":" + updated + more;
    }

    /** Renumbers the events as if the tree had no changes before the first of them. */
    private static String numberedFromOne(List<String> events, int first) {
        return Pattern.compile("(id: |\"created\":|\"updated\":|\\[|,)(\\d+)(?=[ ,}\\]])")
                .matcher(String.join("\n", events))
                .replaceAll(found -> found.group(1) + (Integer.parseInt(found.group(2)) - first));
    }

    /** A client that resumes a stream on another node misses no change and receives none twice. */
    @Test
    void streamResumesOnAnotherNode() throws Exception {
        String path = "/api/keys/walk";
        String last;
        try (CurlProcess stream = new CurlProcess(folder, "-i", "-s", nodes.url(0, path + "?stream=true"))) {
            stream.await("\n\n", 1);
            status(nodes.url(1, path), "-d", "value=a");
            last = stream.await("\"value\":\"a\"", 1).replaceAll("(?s).*\nid: (\\d+)\nevent.*", "$1");
        }
        status(nodes.url(2, path), "-d", "value=b");
        try (CurlProcess stream = new CurlProcess(
                folder, "-i", "-s", "-H", "Last-Event-ID: " + last, nodes.url(1, path + "?stream=true"))) {
            stream.await("\"value\":\"b\"", 1);
            status(nodes.url(0, path), "-d", "value=c");
            List<String> events = events(stream.await("\"value\":\"c\"", 1));
            assertEquals(2, events.size(), events.toString());
        }
        String later = path + "?stream=true&after=" + (Integer.parseInt(last) + 1_000_000);
        assertEquals("410", status(nodes.url(1, later)), "a change number that this cluster never reached");
        String gone = ask("-H", "Last-Event-ID: 999999999", nodes.url(1, path + "?stream=true"));
        assertTrue(gone.startsWith("200 retry: 10000\n\nevent: gone\ndata: {"), gone);
    }

    /** The test writes far more data than a connection buffers for its client. */
    @Test
    void pausedClientDelaysNoOtherClientAndMissesNoChange() throws Exception {
        Path value = Files.writeString(folder.resolve("value"), "x".repeat(100_000));
        String big = follower("/api/keys/big");
        try (CurlProcess silent = new CurlProcess(folder, "-s", big + "?stream=true&children=true");
                CurlProcess other = new CurlProcess(folder, "-s", big + "?stream=true&children=true")) {
            silent.await("\n\n", 1);
            other.await("\n\n", 1);
            silent.pause(true);
            String type = "Content-Type: text/plain";
            CurlProcess.run("-s", "-o", "/dev/null", "-H", type, "--data-binary", "@" + value, big + "/[1-150]");
            other.await("event: create", 150);
            assertTrue(
                    silent.printed().split("event: create", -1).length < 100,
                    "the paused client should have fallen behind");
            silent.pause(false);
            List<String> keys = Pattern.compile("\"key\":\"/big/(\\d+)\"")
                    .matcher(silent.await("\"key\":\"/big/150\"", 1))
                    .results()
                    .map(key -> key.group(1))
                    .toList();
            assertEquals(
                    IntStream.rangeClosed(1, 150).mapToObj(Integer::toString).toList(), keys);
        }
    }

    @Test
    void locksBehaveAsInTansuReadme() throws Exception {
        String lock = follower("/api/locks/abc");
        try (CurlProcess first = new CurlProcess(folder, "-i", "-s", lock)) {
            String granted = first.await("event: granted\ndata: {\"token\":", 1);
            assertTrue(granted.contains("\r\nkey: "), granted);
            try (CurlProcess second = new CurlProcess(folder, "-i", "-s", lock)) {
                second.await("event: not_granted\ndata: {\"locked_by\":", 1);
                try (CurlProcess third = new CurlProcess(folder, "-i", "-s", lock)) {
                    third.await("event: not_granted", 1);
                    first.interrupt();
                    second.await("event: granted", 1);
                    second.await("event: ping", 1);
                    assertFalse(third.printed().contains("event: granted"));
                    second.interrupt();
                    third.await("event: granted", 1);
                }
            }
        }
    }

    @Test
    void pausedLeaderIsReplacedAndCatchesUpAsInTansuReadme() throws Exception {
        int paused = nodes.leader();
        nodes.pause(paused, true);
        int other = (paused + 1) % 3;
        try {
            CurlProcess.retryUntil("\"role\":\"leader\"", "-m", "1", "-s", nodes.url(true, "/api/info"));
            for (int i = 0; i <= 100; i++) {
                String set = "value=" + i;
                // A write fails while there is no leader, so retry it as a user would.
                String answer = CurlProcess.retryUntil(
                        "\"value\":\"" + i + "\"", "-s", nodes.url(other, "/api/keys/pqr"), "-d", set);
                assertTrue(answer.startsWith("{\"value\":\"" + i + "\""), answer);
            }
        } finally {
            nodes.pause(paused, false);
        }
        assertEquals(
                "follower",
                CurlProcess.retryUntil("follower", "-s", nodes.url(paused, "/api/info"))
                        .replaceAll("(?s).*\"role\":\"(\\w+)\".*", "$1"));
        assertEquals("100", CurlProcess.retryUntil("^100$", "-s", nodes.url(paused, "/api/keys/pqr")));
    }

    @Test
    void openApiDocumentDescribesEveryEndpoint() throws Exception {
        String document = ask(nodes.url(0, "/api/openapi.json"));
        String there = ask(nodes.url(0, "/nothing"));
        assertTrue(there.startsWith("404 there is nothing here; try "), there);
        for (String path : there.substring(there.indexOf('/')).strip().split(", ")) {
            String described = path.equals("/api/swagger.json")
                    ? "/api/openapi.json"
                    : path.replace("namespaces/*", "namespaces/{name}").replace("*", "{path}");
            boolean isThePages = path.equals("/") || path.startsWith("/page/");
            assertTrue(isThePages || document.contains("\"" + described), path);
        }
    }

    @Test
    void raftKvEndpointsBehaveAsInItsReadme() throws Exception {
        String key = follower("/keys/some-key/");
        assertEquals("200 {\"value\":\"\"}", ask(key));
        String json = "Content-Type: application/json";
        assertEquals("200 {\"value\":\"some-value\"}", ask(key, "-H", json, "-d", "{\"value\": \"some-value\"}"));
        assertEquals("400", status(key, "-H", json, "-d", "{\"value\": \"some-"));
        for (int i = 0; i < 3; i++) {
            assertEquals("200 {\"value\":\"some-value\"}", ask(nodes.url(i, "/keys/some-key/")));
        }
        String join = follower("/cluster/join/");
        assertEquals("400", status(join, "-d", "{"));
        assertEquals("200 {}", ask(join, "-H", json, "-d", "{\"address\": \"" + nodes.address(0) + "\"}"));
    }
}
