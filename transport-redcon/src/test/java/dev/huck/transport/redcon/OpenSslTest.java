package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests TLS against {@code openssl} and {@code redis-cli}, with certificates that are created by the manual's commands.
 */
@Timeout(120)
@EnabledIf("areInstalled")
@Tag("ci")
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

    /** Python 3.13 and later verify certificates in this way by default. */
    @Test
    void certificatesOfTheManualPassStrictVerification() throws Exception {
        assertEquals("a.crt: OK\n", run("openssl verify -x509_strict -CAfile ca.crt a.crt"));
    }

    @ParameterizedTest
    @CsvSource({
        "genrsa -traditional 2048,         RSA",
        "ecparam -genkey -name prime256v1, EC",
        "ecparam -genkey -name secp521r1,  EC",
    })
    void keysInPkcs1AndSec1AreServed(String generate, String label) throws Exception {
        run("openssl " + generate + " > b.key && openssl req -x509 -key b.key -subj /CN=b -out b.crt");
        assertTrue(Files.readString(directory.resolve("b.key")).contains("BEGIN " + label + " PRIVATE KEY"));
        try (TransportFixture served = new TransportFixture(files("b.crt", "b.key"), true)) {
            assertEquals("PONG\n", run(redisCli(served, "--tls --cacert b.crt PING")));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "genrsa -traditional 2048,                                does not belong to the first certificate",
        "ecparam -genkey -name prime256v1,                        does not belong to the first certificate",
        "ecparam -genkey -name secp384r1,                         does not belong to the first certificate",
        "ec -in a.key -aes128 -passout pass:word,                 is protected by a password",
        "pkey -in a.key -outform DER,                             DER and PKCS #12",
        "pkcs12 -export -inkey a.key -in a.crt -passout pass:word, DER and PKCS #12",
    })
    void errorForAnUnusableKeyNamesTheCause(String generate, String cause) throws Exception {
        run("openssl " + generate + " > unusable.key");
        Options options = files("a.crt", "unusable.key").build();
        String error =
                String.valueOf(assertThrows(HuckException.StartFailed.class, () -> new RedconProvider().open(options))
                        .getMessage());
        assertTrue(error.contains(cause) && error.contains("unusable.key"), error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void keyAndCertificateInOneFileSavedOnWindowsAreServed(String charset) throws Exception {
        String both = "\uFEFF" + run("cat a.key a.crt").replace("\n", "\r\n");
        Files.writeString(directory.resolve("both.pem"), both, Charset.forName(charset));
        try (TransportFixture served = new TransportFixture(files("both.pem", "both.pem"), true)) {
            assertEquals("PONG\n", run(redisCli(served, "--tls --cacert ca.crt PING")));
        }
    }

    private static Options.Builder files(String certificate, String key) {
        return TransportFixture.options()
                .tlsCert(directory.resolve(certificate))
                .tlsKey(directory.resolve(key));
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
