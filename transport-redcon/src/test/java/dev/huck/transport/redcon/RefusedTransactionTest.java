package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.transport.redcon.client.RefusedTransaction;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that, if the engine has no {@code MULTI}, no command of a transaction is executed and the client gets errors.
 */
class RefusedTransactionTest {
    private static final String UNKNOWN = "-ERR unknown command 'MULTI', with args beginning with: \r\n";
    private static final String NOT_DONE = "-" + RefusedTransaction.NOT_DONE + "\r\n";
    private static final String ABORTED = "-EXECABORT Transaction discarded because of previous errors.\r\n";

    private TransportFixture served;

    @BeforeEach
    void open() throws IOException {
        served = new TransportFixture();
    }

    @AfterEach
    void close() throws IOException {
        served.close();
    }

    @Test
    void refusedTransactionExecutesNothingAndLaterCommandsRun() throws IOException {
        assertEquals(
                "+PONG\r\n" + UNKNOWN + NOT_DONE.repeat(3) + ABORTED + "$1\r\nb\r\n",
                served.exchange("PING\r\nMULTI\r\nECHO a\r\nCLIENT SETNAME x\r\nMULTI\r\nEXEC\r\nECHO b\r\n"));
        assertEquals(List.of("ping", "multi", "echo"), served.engine.executed);
    }

    @Test
    void unpipelinedTransactionIsAlsoRefused() throws IOException {
        RawSocketClient client = served.connect();
        assertEquals(UNKNOWN, client.ask("MULTI\r\n", UNKNOWN.length()));
        assertEquals(NOT_DONE, client.ask("ECHO a\r\n", NOT_DONE.length()));
        assertEquals("+PONG\r\n", served.exchange("PING\r\n"), "others are served");
        assertEquals("+OK\r\n", client.ask("DISCARD\r\n", 5));
        assertEquals("$1\r\nb\r\n", client.ask("ECHO b\r\n", 7));
    }

    @Test
    void resetAndQuitEndARefusedTransaction() throws IOException {
        assertEquals(
                UNKNOWN + "+RESET\r\n+PONG\r\n" + UNKNOWN + "+OK\r\n",
                served.exchange("MULTI\r\nRESET\r\nPING\r\nMULTI\r\nQUIT\r\nPING\r\n"));
    }

    @Test
    void execWithArgumentsDoesNotEndARefusedTransaction() throws IOException {
        assertEquals(UNKNOWN + NOT_DONE.repeat(2), served.exchange("MULTI\r\nEXEC now\r\nPING\r\n"));
    }

    @Test
    void multiWithArgumentsBeginsNoTransaction() throws IOException {
        served.exchange("MULTI x\r\nPING\r\n");
        assertEquals(List.of("multi", "ping"), served.engine.executed);
    }

    @Test
    void transactionIsNotRefusedIfTheEngineSupportsMulti() throws IOException {
        served.engine.known.add("multi");
        served.exchange("MULTI\r\nPING\r\nEXEC\r\n");
        assertEquals(List.of("multi", "ping", "exec"), served.engine.executed);
    }

    @Test
    void clientReplyOffAlsoMutesARefusedTransaction() throws IOException {
        assertEquals(
                "+OK\r\n+PONG\r\n",
                served.exchange("CLIENT REPLY OFF\r\nMULTI\r\nPING\r\nEXEC\r\nCLIENT REPLY ON\r\nPING\r\n"));
    }

    /** Without the timeout, a client that noticed the refusal and sends no EXEC would be refused forever. */
    @Test
    void unfinishedRefusedTransactionTimesOutLikeAPartialCommand() throws IOException {
        // Use an unthreaded engine: a threaded engine might answer only after the timeout.
        try (TransportFixture impatient =
                new TransportFixture(TransportFixture.options().partialCommandTimeout(Duration.ofMillis(500)), false)) {
            RawSocketClient client = impatient.connect();
            assertEquals(UNKNOWN, client.send("MULTI\r\n").readToEnd());
            RawSocketClient other = impatient.connect();
            assertEquals(UNKNOWN + ABORTED, other.ask("MULTI\r\nEXEC\r\n", (UNKNOWN + ABORTED).length()));
            other.socket.setSoTimeout(1000);
            org.junit.jupiter.api.Assertions.assertThrows(
                    java.net.SocketTimeoutException.class,
                    () -> other.read(1),
                    "a client that ended its transaction must stay connected");
        }
    }
}
