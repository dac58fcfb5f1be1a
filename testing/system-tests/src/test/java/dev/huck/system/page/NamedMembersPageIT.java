package dev.huck.system.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.service.http.page.HeadlessBrowser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the status page of members that have host names, zones and a password, with and without TLS. */
@Tag("long")
class NamedMembersPageIT {
    private static final String PASSWORD = "a-long-password";

    @TempDir
    Path folder;

    private List<String> tlsOptions() throws Exception {
        RequiredPrograms.require("openssl");
        Path certificate = folder.resolve("node.crt");
        Path key = folder.resolve("node.key");
        String command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=huck"
                + " -addext subjectAltName=DNS:a.huck.test,DNS:b.huck.test,DNS:c.huck.test";
        List<Object> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("-keyout", key, "-out", certificate));
        try (BackgroundProgram openssl = new BackgroundProgram(folder, words.toArray())) {
            openssl.assertExits(0, "");
        }
        return List.of("--tls-cert=" + certificate, "--tls-key=" + key, "--tls-ca=" + certificate);
    }

    /** Starts the members a, b and c, each in a zone of its own, and returns their addresses. */
    private List<String> start(ClusterProcesses cluster, List<String> more) throws Exception {
        Path hosts =
                Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost a.huck.test b.huck.test c.huck.test\n");
        cluster.jvm(NodeProcess.FAST_START_JVM_FLAGS + " -Djdk.net.hosts.file=" + hosts);
        List<String> addresses = new ArrayList<>();
        for (String id : List.of("a", "b", "c")) {
            List<String> options = new ArrayList<>(List.of("-n", id, "--zone", "eu-" + id, "--auth", PASSWORD));
            options.addAll(more);
            options.addAll(addresses.isEmpty() ? List.of() : List.of("-j", addresses.get(0)));
            NodeProcess node = cluster.prepare(options);
            addresses.add(id + ".huck.test:" + node.port());
            node.launch("--advertise", addresses.get(addresses.size() - 1));
            HeadlessBrowser.await(id + " to listen", () -> node.stdout().contains("listening on"));
        }
        return addresses;
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void pageActsShowsDataAndFailsOverToAnotherMember(String scheme) throws Exception {
        assumeTrue(HeadlessBrowser.isInstalled(), "chromium or chromedriver is not installed");
        try (ClusterProcesses cluster = new ClusterProcesses(folder);
                HeadlessBrowser browser = new HeadlessBrowser(
                        "--no-proxy-server",
                        "--host-resolver-rules=MAP *.huck.test 127.0.0.1",
                        "--ignore-certificate-errors")) {
            List<String> addresses = start(cluster, scheme.equals("https") ? tlsOptions() : List.of());
            browser.open(scheme + "://" + addresses.get(1) + "/");
            browser.logIn("default", PASSWORD);
            browser.awaitText("#detail", "all 3 members are responding");
            browser.reload(); // A page may read only the members that it was loaded with.
            browser.awaitText("#members", "Zone eu-c");
            HeadlessBrowser.await(
                    "three voters", () -> browser.text("#problems").isEmpty());
            browser.saveScreenshots("clone-cluster-" + scheme);
            browser.choose("#charted option", "c");
            browser.awaitText("#measured", "of c");
            browser.awaitText("#charts", "Throughput");
            browser.choose("[aria-label='Manage b']", "Manage");
            browser.choose("#choices button", "Take a snapshot");
            browser.awaitText("#outcome", "Done");
            browser.choose("#change button", "Close");
            browser.choose("#tabs a", "Data");
            browser.awaitText("#age", "Live");

            cluster.nodes().get(1).kill();
            browser.awaitText("#notice", "is not responding. Showing the status from");
            browser.awaitText("#unread", addresses.get(1) + " is not responding");
            browser.choose("#tabs a", "Cluster");
            browser.awaitText("#detail", "b is not responding, so zone eu-b is down");
            browser.saveScreenshots("clone-zone-down-" + scheme);
            assertEquals(List.of(), browser.consoleErrors());
        }
    }
}
