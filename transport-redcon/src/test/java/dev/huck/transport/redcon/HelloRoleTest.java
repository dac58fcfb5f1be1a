package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks that the role in the reply to {@code HELLO} is the role that the engine reports. */
class HelloRoleTest {
    @Test
    void helloReportsReplicaOnANodeThatIsNotTheLeader() throws IOException {
        try (TransportFixture served = new TransportFixture()) {
            assertTrue(served.exchange("HELLO\r\n").contains("role\r\n$6\r\nmaster\r\n"));
            served.engine.leads = false;
            assertTrue(served.exchange("HELLO\r\n").contains("role\r\n$7\r\nreplica\r\n"));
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
