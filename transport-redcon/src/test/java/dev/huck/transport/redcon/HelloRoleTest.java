package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the role in the reply to {@code HELLO} is the role that the engine reports, unless standalone. */
class HelloRoleTest {
    @Test
    void helloReportsReplicaOnANodeThatIsNotTheLeader() throws IOException {
        try (TransportFixture served = new TransportFixture()) {
            assertTrue(served.exchange("HELLO\r\n").contains("role\r\n$6\r\nmaster\r\n"));
            served.engine.leads = false;
            assertTrue(served.exchange("HELLO\r\n").contains("role\r\n$7\r\nreplica\r\n"));
        }
    }

    @ParameterizedTest
    @CsvSource({"false, GlideJS, 1", "false, rueidis, 1", "false, valkey-py, 0", "true, GlideJS, 0"})
    void nodeRecommendsStandaloneOnceToALibraryThatNeedsIt(boolean isStandalone, String library, int hints)
            throws IOException {
        try (TransportLogCapture log = new TransportLogCapture();
                TransportFixture served =
                        new TransportFixture(TransportFixture.options().standalone(isStandalone), true)) {
            for (int i = 0; i < 2; i++) {
                assertTrue(served.exchange("CLIENT SETINFO LIB-NAME " + library + "\r\n")
                        .startsWith("+OK"));
            }
            assertEquals(
                    hints,
                    log.at(Level.WARN).stream()
                            .filter(line -> line.contains("--standalone"))
                            .count());
        }
    }

    @Test
    void helloReportsMasterOnAStandaloneFollower() throws IOException {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().standalone(true), true)) {
            served.engine.leads = false;
            assertTrue(served.exchange("HELLO\r\n").contains("role\r\n$6\r\nmaster\r\n"));
        }
    }
}
