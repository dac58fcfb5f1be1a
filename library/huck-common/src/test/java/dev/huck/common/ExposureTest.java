package dev.huck.common;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ExposureTest {
    private static final HostPort ELSEWHERE = new HostPort("10.0.0.1", 7481);
    private static final String PASSWORD = "set a password for clients (--auth-file)";
    private static final String PEERS =
            "give all nodes a secret (--peer-secret-file) or certificates of an authority of your"
                    + " own (--tls-cert, --tls-key, --tls-ca)";

    @Test
    void nonLoopbackAddressRequiresClientAndPeerAuthentication() {
        refused(Options.builder(), PASSWORD + ", and " + PEERS);
        refused(Options.builder().password("p"), PEERS);
        refused(Options.builder().peerSecret("s"), PASSWORD);
        allowed(Options.builder().password("p").peerSecret("s"));
        allowed(Options.builder().password("p").peerSecret("s").peerSecretBefore("t"));
        allowed(Options.builder().insecure(true));
    }

    @Test
    void optionalPeerSecretDoesNotCountAsAuthentication() {
        refused(Options.builder().password("p").peerSecret("s").peerSecretBefore("none"), PEERS);
    }

    /** Anybody can get a certificate from the authorities that Java trusts by default. */
    @Test
    void certificatesAuthenticatePeersOnlyWithAPrivateCa() {
        Options.Builder certified =
                Options.builder().password("p").tlsCert(Path.of("c")).tlsKey(Path.of("k"));
        refused(certified, PEERS);
        allowed(certified.tlsCa(Path.of("a")));
    }

    private static void allowed(Options.Builder options) {
        assertDoesNotThrow(() -> Exposure.check(options.build(), ELSEWHERE));
    }

    private static void refused(Options.Builder options, String missing) {
        HuckException refusal =
                assertThrows(HuckException.StartFailed.class, () -> Exposure.check(options.build(), ELSEWHERE));
        assertEquals(
                "ERR refusing to listen on 10.0.0.1:7481 without authentication: anyone who can reach the port could"
                        + " read and change everything; " + missing + "; or listen on loopback, or use --insecure",
                refusal.getMessage());
    }
}
