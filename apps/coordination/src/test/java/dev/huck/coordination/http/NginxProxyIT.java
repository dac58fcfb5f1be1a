package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs nginx with the manual's configuration in front of three nodes. */
@Tag("long")
class NginxProxyIT {
    private static final String NGINX = "/usr/sbin/nginx";
    private static final Path STREAM_MODULE = Path.of("/usr/lib/nginx/modules/ngx_stream_module.so");

    @TempDir
    Path folder;

    private final int respPort = Ports.free();
    private final int httpPort = Ports.free();
    private final String origin = "http://127.0.0.1:" + httpPort;
    private final String base = origin + "/huck";

    /** Starts nginx as one process, with the test's addresses, and with its files in the test's folder. */
    private BackgroundProgram startNginx(List<NodeProcess> nodes) throws Exception {
        String files = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path " + kind + ";")
                .collect(Collectors.joining(" "));
        String configuration = ManualPage.codeBlock("proxy.md", "A proxy in front")
                .replace("http {", "http { access_log off; " + files)
                .replace(":7480", ":" + respPort)
                .replace("listen 7480", "listen 127.0.0.1:" + respPort)
                .replace("listen 8080", "listen 127.0.0.1:" + httpPort);
        for (int i = 0; i < nodes.size(); i++) {
            configuration = configuration.replace(
                    "10.0.0." + (i + 1) + ":7481", nodes.get(i).address());
        }
        assertEquals(-1, configuration.indexOf("10.0.0."), configuration);
        Path file = Files.writeString(folder.resolve("nginx.conf"), configuration);
        return new BackgroundProgram(
                folder, NGINX, "-p", folder, "-c", file, "-g", "daemon off; master_process off; pid nginx.pid;");
    }

    @Test
    void manualsConfigurationServesBothProtocolsAlsoWithoutOneNode() throws Exception {
        RequiredPrograms.require(NGINX);
        if (!Files.exists(STREAM_MODULE)) {
            RequiredPrograms.skip("nginx's stream module is not installed");
        }
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder, "--standalone")
                        .launcher("coordinator")
                        .grow(3);
                BackgroundProgram nginx = startNginx(cluster.nodes())) {
            String ready = CurlProcess.retryUntil("200$", "-s", "-w", "%{http_code}", base + "/readyz");
            assertTrue(ready.endsWith("200"), nginx.output());
            checkPage();
            checkKeys();
            checkStreamAndLock(cluster.awaitLeader());
            checkBlockedCommand(cluster.awaitLeader());

            cluster.others(cluster.awaitLeader()).get(0).kill();
            for (int i = 0; i < 6; i++) {
                assertEquals("201", status("-X", "PUT", "-d", "value=v", base + "/api/keys/after/" + i));
                try (RespTestClient client = new RespTestClient(respPort)) {
                    assertInstanceOf(List.class, client.call("BLOB", "GET", "/after/" + i));
                }
            }
        }
    }

    private static String status(String... arguments) throws Exception {
        return CurlProcess.run(Stream.concat(Stream.of("-so", "/dev/null", "-w", "%{http_code}"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private void checkPage() throws Exception {
        assertTrue(CurlProcess.run("-s", base + "/node1/").contains("page/main.js"));
        assertEquals("200", status(base + "/node1/page/main.js"));
        // A browser sends its origin with every change.
        assertEquals("201", status("-H", "Origin: " + origin, "-d", "value=v", base + "/node1/api/keys/browser"));
    }

    private void checkKeys() throws Exception {
        assertEquals("201", status("-d", "value=v", base + "/api/keys/a%20b%3Fc%25d"));
        try (RespTestClient client = new RespTestClient(respPort)) {
            assertTrue(String.valueOf(client.call("LS", "/")).contains("/a b?c%d"));
        }
        Path form = Files.writeString(folder.resolve("form"), "value=" + "%3D".repeat(1 << 20));
        assertEquals("201", status("--data-binary", "@" + form, base + "/api/keys/large"));
    }

    private void checkStreamAndLock(NodeProcess leader) throws Exception {
        try (CurlProcess stream = new CurlProcess(folder, "-si", base + "/api/keys/watched?stream=true");
                CurlProcess lock = new CurlProcess(folder, "-s", base + "/api/locks/job")) {
            stream.await("text/event-stream", 1);
            leader.ask("BLOB", "PUT", "/watched", "unbuffered");
            stream.await("unbuffered", 1);
            lock.await("event: granted", 1);
        }
        Await.until("the lock to be released", () -> leader.ask("LOCK", "GET", "/job") == null);
    }

    private void checkBlockedCommand(NodeProcess leader) throws Exception {
        try (RespTestClient client = new RespTestClient(respPort)) {
            client.send("BARRIER", "AWAIT", "/start", 2);
            Await.until("the first party to wait", () -> leader.ask("BARRIER", "GET", "/start") != null);
            leader.ask("BARRIER", "AWAIT", "/start", 2);
            assertInstanceOf(Long.class, client.receive());
        }
    }
}
