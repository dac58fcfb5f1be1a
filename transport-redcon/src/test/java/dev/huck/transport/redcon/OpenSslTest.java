package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.Options;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests TLS against {@code openssl} and {@code redis-cli}, with certificates that are created by the manual's commands.
 */
@Timeout(120)
@EnabledIf("areInstalled")
class OpenSslTest {
    private static final Pattern COMMANDS = Pattern.compile("```sh\n(openssl req -x509.*?)```", Pattern.DOTALL);

    @TempDir
    static Path directory;

    private static Options.Builder node;

    static boolean areInstalled() throws Exception {
        boolean found = run("openssl version && redis-cli --tls --version").contains("OpenSSL 3");
        if (!found) {
            System.out.println("SKIPPED OpenSslTest: openssl 3 or redis-cli with TLS is not installed");
        }
        return found;
    }

    @BeforeAll
    static void followTheManual() throws Exception {
        Matcher commands = COMMANDS.matcher(
                Files.readString(Path.of(System.getProperty("huck.home"), "docs/operations/security.md")));
        assertTrue(commands.find());
        String output = run(commands.group(1).replace("10.0.0.1", "127.0.0.1"));
        node = TransportFixture.options()
                .tlsCert(directory.resolve("a.crt"))
                .tlsKey(directory.resolve("a.key"))
                .tlsCa(directory.resolve("ca.crt"));
        assertTrue(Files.exists(directory.resolve("a.crt")), output);
    }

    @Test
    void redisCliIsServedOverTls() throws Exception {
        try (TransportFixture served = new TransportFixture(node, true)) {
            assertEquals("PONG\n", run(redisCli(served, "--tls --cacert ca.crt PING")));
            assertEquals(
                    "PONG\nhi\n", run("printf 'PING\\nECHO hi\\n' | " + redisCli(served, "--tls --cacert ca.crt")));
        }
    }

    @Test
    void commandsPipedThroughOpenSslAreAnswered() throws Exception {
        try (TransportFixture served = new TransportFixture(node, true)) {
            String client = " | openssl s_client -quiet -connect " + served.transport.address() + " -CAfile ca.crt";
            for (String version : new String[] {" -tls1_3", " -tls1_2"}) {
                String output = run("printf 'PING\\r\\nQUIT\\r\\n'" + client + version);
                assertTrue(output.contains("+PONG\r\n+OK\r\n"), output);
            }
        }
    }

    /**
     * OpenSSL reports an error if a connection ends without close_notify, because the stream may have been truncated.
     */
    @Test
    void stoppingNodeSendsTlsCloseNotify() throws Exception {
        BufferedReader said;
        try (TransportFixture served = new TransportFixture(node, true)) {
            String command = "openssl s_client -quiet -CAfile ca.crt -connect " + served.transport.address();
            Process client = new ProcessBuilder(command.split(" "))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            client.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
            client.getOutputStream().flush();
            said = client.inputReader(US_ASCII);
            // Skip the certificate details that openssl prints before the reply.
            for (String line = said.readLine(); !"+PONG".equals(line); line = said.readLine()) {
                assertNotNull(line, "no reply");
            }
        }
        assertEquals(List.of(), said.lines().toList());
    }

    @Test
    void clientRejectingTheNodesCertificateIsLoggedWithThatCertificate() throws Exception {
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture served = new TransportFixture(node, true)) {
            String output = run(redisCli(served, "--tls PING"));
            assertTrue(output.contains("certificate verify failed"), output);
            await().until(() -> !logged.at(Level.WARN).isEmpty());
            String warning = logged.at(Level.WARN).get(0);
            assertTrue(
                    warning.contains("it refuses this node's certificate of CN=a for a.example, 127.0.0.1"), warning);
        }
    }

    @Test
    void redisCliShowsAUsefulErrorForATlsMismatch() throws Exception {
        try (TransportFixture secured = new TransportFixture(node, true);
                TransportFixture plain = new TransportFixture()) {
            String output = run(redisCli(secured, "PING"));
            assertTrue(output.contains("this port speaks only TLS (redis-cli: --tls"), output);
            output = run(redisCli(plain, "--tls --cacert ca.crt PING"));
            assertTrue(output.contains("wrong version number"), output);
        }
    }

    private static String redisCli(TransportFixture served, String more) {
        return "redis-cli -h 127.0.0.1 -p " + served.transport.address().replaceFirst(".*:", "") + " " + more;
    }

    /** Runs shell commands and returns their standard output and standard error. */
    private static String run(String commands) throws IOException, InterruptedException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", commands).redirectErrorStream(true);
        if (directory != null) {
            shell.directory(directory.toFile());
        }
        Process process = shell.start();
        String output =
                new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.ISO_8859_1);
        process.waitFor(1, TimeUnit.MINUTES);
        return output;
    }
}
