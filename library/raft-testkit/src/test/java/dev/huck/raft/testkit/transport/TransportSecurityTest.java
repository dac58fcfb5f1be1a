package dev.huck.raft.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.TransportSecurity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the transport contract does not see of {@link TransportSecurity}. It is here because it needs certificates. */
@Tag("ci")
class TransportSecurityTest {
    private static TransportSecurity withSecret() {
        return TransportSecurity.of(
                Options.builder().peerSecret("the-secret-of-this-cluster").build());
    }

    /** Runs an exchange between two nodes, and returns what the first has sent. */
    private static byte[] exchange(boolean isFirstConnecting, boolean isSecondConnecting) throws IOException {
        PipedOutputStream toFirst = new PipedOutputStream();
        InputStream first = new PipedInputStream(toFirst);
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        try (PipedOutputStream toSecond = new PipedOutputStream() {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                sent.write(bytes, offset, length);
                super.write(bytes, offset, length);
            }
        }) {
            InputStream second = new PipedInputStream(toSecond);
            new Thread(new FutureTask<>(() -> {
                        try (toFirst) {
                            withSecret().authenticatePeer(second, toFirst, isSecondConnecting);
                            return true;
                        }
                    }))
                    .start();
            withSecret().authenticatePeer(first, toSecond, isFirstConnecting);
        }
        return sent.toByteArray();
    }

    @Test
    void aRecordedProofIsRefusedAndGetsNoProofInReturn() throws IOException {
        InputStream recorded = new ByteArrayInputStream(exchange(true, false));
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        assertThrows(IOException.class, () -> withSecret().authenticatePeer(recorded, answer, false));
        assertEquals(32, answer.size(), "only the challenge may be sent");
    }

    @Test
    void theProofOfAConnectingNodeDoesNotConvinceAnotherConnectingNode() {
        assertThrows(IOException.class, () -> exchange(true, true));
    }

    @Test
    void aRenewedCertificateIsUsedOnceItsKeyIsThere(@TempDir Path folder) throws IOException, GeneralSecurityException {
        TestAuthority authority = new TestAuthority(folder);
        TestAuthority.Identity files = authority.issue(1);
        TestAuthority.Identity renewed = authority.issue(1);
        Options options = Options.builder()
                .tlsCert(files.certificate())
                .tlsKey(files.key())
                .build();
        TransportSecurity security = TransportSecurity.of(options);
        SSLContext first = security.tls().orElseThrow();
        assertSame(first, security.tls().orElseThrow());

        Files.write(files.certificate(), Files.readAllBytes(renewed.certificate()));
        assertSame(first, security.tls().orElseThrow());
        String refusal =
                String.valueOf(assertThrows(HuckException.StartFailed.class, () -> TransportSecurity.of(options))
                        .getMessage());
        assertTrue(refusal.contains("does not belong to the first certificate"), refusal);

        Files.write(files.key(), Files.readAllBytes(renewed.key()));
        assertNotSame(first, security.tls().orElseThrow());
    }
}
