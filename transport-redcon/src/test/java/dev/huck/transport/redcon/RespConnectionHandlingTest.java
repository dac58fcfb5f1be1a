package dev.huck.transport.redcon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.transport.redcon.io.LargeMessageExecutor;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RespConnectionHandlingTest {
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
    void arrayAndInlineCommandsAreAnswered() throws IOException {
        RawSocketClient wire = served.connect();
        assertEquals("+PONG\r\n", wire.ask("*1\r\n$4\r\nPING\r\n", 7));
        assertEquals("$3\r\na b\r\n", wire.ask("echo \"a b\"\r\n", 9));
    }

    @Test
    void pipelineIsAnsweredInOrder() throws IOException {
        StringBuilder commands = new StringBuilder();
        StringBuilder replies = new StringBuilder();
        for (int i = 0; i < 20_000; i++) {
            String text = "m" + i;
            commands.append("*2\r\n$4\r\nECHO\r\n$" + text.length() + "\r\n" + text + "\r\n");
            replies.append("$" + text.length() + "\r\n" + text + "\r\n");
        }
        RawSocketClient wire = served.connect();
        Thread sender = new Thread(() -> {
            try {
                wire.send(commands.toString());
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        sender.start();
        assertEquals(replies.toString(), wire.read(replies.length()));
    }

    @Test
    void transportCommandsAreAnsweredInPipelineOrder() throws IOException {
        RawSocketClient wire = served.connect();
        String replies = "+PONG\r\n+OK\r\n$1\r\nx\r\n$1\r\nn\r\n+PONG\r\n";
        assertEquals(
                replies,
                wire.ask("PING\r\nCLIENT SETNAME n\r\nECHO x\r\nCLIENT GETNAME\r\nPING\r\n", replies.length()));
    }

    /** The command's buffer is allocated on another thread, and nothing is read meanwhile. */
    @Test
    void largeCommandArrivesCompleteAndInOrder() throws IOException {
        String value = "0123456789abcdefg".repeat(2 * LargeMessageExecutor.LARGE_BYTES / 17);
        String bulk = "$" + value.length() + "\r\n" + value + "\r\n";
        String commands = "PING a\r\n*2\r\n$4\r\nECHO\r\n" + bulk + "PING b\r\n";
        String replies = "$1\r\na\r\n" + bulk + "$1\r\nb\r\n";
        // The test avoids assertEquals, whose failure message would contain the whole value.
        assertTrue(replies.equals(served.connect().ask(commands, replies.length())));
        // A half-closed client is read to the end, even while a buffer is being allocated for it.
        assertEquals(
                "-ERR wrong number of arguments for 'echo' command\r\n+PONG\r\n",
                served.exchange("*3\r\n$4\r\nECHO\r\n$1\r\na\r\n" + bulk + "PING\r\n"));
    }

    @Test
    void commandsOfOneSocketReadFormOneBatch() throws IOException {
        RawSocketClient wire = served.connect();
        assertEquals("+PONG\r\n".repeat(50), wire.ask("PING\r\n".repeat(50), 350));
        assertEquals(List.of(50), served.engine.batches);
    }

    @Test
    void helloSwitchesTheProtocolAtItsPositionInThePipeline() throws IOException {
        RawSocketClient wire = served.connect();
        String resp2 = "*10\r\n+fine\r\n-ERR no\r\n:-7\r\n$4\r\ntext\r\n$-1\r\n*-1\r\n*2\r\n$1\r\nk\r\n*1\r\n:1\r\n"
                + "$3\r\n2.5\r\n:1\r\n$5\r\nhello\r\n";
        String resp3 = "*10\r\n+fine\r\n-ERR no\r\n:-7\r\n$4\r\ntext\r\n_\r\n_\r\n%1\r\n$1\r\nk\r\n~1\r\n:1\r\n"
                + ",2.5\r\n#t\r\n=9\r\ntxt:hello\r\n";
        String expected = resp2 + hello("%7", 3) + resp3 + hello("*14", 2) + resp2;
        assertEquals(expected, wire.ask("TYPES\r\nHELLO 3\r\nTYPES\r\nHELLO 2\r\nTYPES\r\n", expected.length()));
    }

    @Test
    void engineSeesTheClientsNameAndProtocolVersion() throws IOException {
        RawSocketClient wire = served.connect();
        wire.ask("PING\r\n", 7);
        ClientConnection connection = served.engine.sessions.get(0).connection;
        assertEquals("", connection.name());
        assertEquals(2, connection.protocol());
        String greeting = hello("%7", 3);
        assertEquals(greeting, wire.ask("HELLO 3 SETNAME worker\r\n", greeting.length()));
        assertEquals("worker", connection.name());
        assertEquals(3, connection.protocol());
    }

    private static String hello(String header, int protocol) {
        return header + "\r\n$6\r\nserver\r\n$5\r\nredis\r\n$7\r\nversion\r\n$5\r\n7.2.0\r\n$5\r\nproto\r\n:" + protocol
                + "\r\n$2\r\nid\r\n:1\r\n$4\r\nmode\r\n$10\r\nstandalone\r\n$4\r\nrole\r\n$6\r\nmaster\r\n"
                + "$7\r\nmodules\r\n*0\r\n";
    }

    @Test
    void quitIsAnsweredAndLaterCommandsAreNotExecuted() throws IOException {
        assertEquals(
                "+PONG\r\n+OK\r\n",
                served.connect().send("PING\r\nQUIT\r\nECHO x\r\n").readToEnd());
        assertEquals(List.of("ping"), served.engine.executed);
    }

    @Test
    void protocolErrorFollowsEarlierRepliesAndClosesTheConnection() throws IOException {
        assertEquals(
                "+PONG\r\n-ERR Protocol error: invalid multibulk length\r\n",
                served.connect().send("PING\r\n*x\r\nPING\r\n").readToEnd());
        assertEquals(List.of("ping"), served.engine.executed);
    }

    /** Repeated, because the last replies and the end of the connection race on two threads. */
    @RepeatedTest(200)
    void halfClosedClientStillGetsItsReplies() throws IOException {
        assertEquals("+PONG\r\n".repeat(1000), served.exchange("PING\r\n".repeat(1000)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST / HTTP/1.1\r\nHost: x\r\n\r\nECHO x\r\n",
                "GET / HTTP/1.1\r\nHost: x\r\n\r\nECHO x\r\n",
                "OPTIONS * HTTP/1.1\r\n\r\nECHO x\r\n",
                "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\nECHO x\r\n",
                "Host: x\r\nECHO x\r\n",
                "*0\r\npost\r\nECHO x\r\n",
            })
    void httpRequestClosesTheConnectionWithoutExecutingCommands(String request) throws IOException {
        assertEquals("", served.connect().send(request).readToEnd());
        assertEquals(List.of(), served.engine.executed);
    }

    @Test
    void commandNamedPostIsNotMistakenForHttp() throws IOException {
        served.exchange("*2\r\n$4\r\nPOST\r\n$5\r\nhello\r\n");
        assertEquals(List.of("post"), served.engine.executed);
    }

    @Test
    void arraysAreNeverMistakenForHttpButALaterLineIs() throws IOException {
        served.exchange("*1\r\n$4\r\nPOST\r\n" + "*2\r\n$4\r\nPOST\r\n$2\r\n/a\r\n"
                + "*3\r\n$3\r\nPUT\r\n$1\r\na\r\n$8\r\nHTTP/1.1\r\n");
        assertEquals(List.of("post", "post", "put"), served.engine.executed);

        served.connect().send("*1\r\n$4\r\nPING\r\nPOST / HTTP/1.1\r\nLATE\r\n").readToEnd();
        assertFalse(served.engine.executed.contains("late"));
    }

    @Test
    void repliesCanBeSkippedAndSwitchedOff() throws IOException {
        assertEquals(
                "$1\r\n2\r\n+OK\r\n$1\r\n5\r\n+RESET\r\n$1\r\n7\r\n",
                served.exchange("CLIENT REPLY SKIP\r\nECHO 1\r\nECHO 2\r\nCLIENT REPLY OFF\r\nECHO 3\r\n"
                        + "CLIENT REPLY SKIP\r\nECHO 4\r\nCLIENT REPLY ON\r\nECHO 5\r\n"
                        + "CLIENT REPLY OFF\r\nECHO 6\r\nRESET\r\nECHO 7\r\n"));
    }

    @Test
    void clientListShowsAClientUntilItDisconnects() throws IOException {
        RawSocketClient one = served.connect();
        one.ask("CLIENT SETNAME first\r\n", 5);
        one.ask("CLIENT SETINFO LIB-NAME tester\r\n", 5);
        RawSocketClient other = served.connect();
        String local = "127.0.0.1:" + one.socket.getLocalPort();
        other.send("CLIENT LIST\r\n").line();
        String line = other.line();
        assertTrue(line.startsWith("id=1 addr=" + local + " laddr=" + served.transport.address() + " fd="), line);
        assertTrue(line.contains(" name=first "), line);
        assertTrue(line.endsWith("cmd=client|setinfo user=default redir=-1 resp=2 lib-name=tester lib-ver="), line);
        one.close();
        await().until(() ->
                served.exchange("CLIENT LIST ID 1\r\n").equals("$0\r\n\r\n") && served.engine.sessions.get(0).closed);
    }

    @Test
    void clientCanKillAnotherClient() throws IOException {
        RawSocketClient victim = served.connect();
        victim.ask("PING\r\n", 7);
        assertEquals(":1\r\n", served.exchange("CLIENT KILL ID 1\r\n"));
        assertEquals("", victim.readToEnd());
    }

    @Test
    void clientThatDoesNotReadCanBeKilled() throws IOException {
        RawSocketClient victim = served.connect();
        victim.ask("PING\r\n", 7); // This PING ensures that the victim gets client id 1.
        victim.send("ZEROS 20000000\r\n");
        await().until(() -> served.exchange("CLIENT LIST ID 1\r\n").matches("(?s).* omem=[1-9].*"));
        assertEquals(":1\r\n", served.exchange("CLIENT KILL ID 1\r\n"));
        await().until(() -> served.engine.sessions.get(0).closed);
    }

    @Test
    void clientThatKillsItselfGetsAReply() throws IOException {
        RawSocketClient wire = served.connect();
        assertEquals(
                ":1\r\n", wire.send("CLIENT KILL ID 1 SKIPME no\r\nPING\r\n").readToEnd());
    }

    @Test
    void maintenanceNotificationsAreAcceptedSoThatClientsPrintNoWarning() throws IOException {
        assertEquals("+OK\r\n", served.exchange("CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type internal-ip\r\n"));
    }

    @Test
    void transportListsItsOwnCommands() {
        assertEquals(
                List.of("auth", "client", "hello", "quit", "reset", "select"),
                served.transport.commands().stream()
                        .map(spec -> spec.name())
                        .filter(name -> !name.startsWith("client|"))
                        .sorted()
                        .toList());
    }

    @Test
    void clientHelpListsEverySubcommand() throws IOException {
        String help = served.exchange("CLIENT HELP\r\n");
        served.transport.commands().stream()
                .map(spec -> spec.name())
                .filter(name -> name.startsWith("client|"))
                .map(name -> name.substring("client|".length()).toUpperCase(Locale.ROOT))
                .forEach(word -> assertTrue(help.contains("+" + word), word + " in " + help));
    }

    @Test
    void engineCanPauseAndResumeReading() throws IOException {
        RawSocketClient wire = served.connect();
        wire.ask("PING\r\n", 7);
        served.engine.sessions.get(0).connection.setReading(false);
        // A round trip on a later connection ensures that the event loop has processed the pause.
        RawSocketClient other = served.connect();
        other.ask("PING\r\n", 7);
        wire.send("ECHO late\r\n");
        other.ask("PING\r\n", 7);
        assertEquals(List.of("ping", "ping", "ping"), served.engine.executed);
        served.engine.sessions.get(0).connection.setReading(true);
        assertEquals("$4\r\nlate\r\n", wire.read(10));
    }

    @Test
    void connectionClosedByTheEngineSendsItsFlushedReplies() throws IOException {
        RawSocketClient wire = served.connect();
        wire.ask("PING\r\n", 7);
        var connection = served.engine.sessions.get(0).connection;
        connection.replies().error("UNKNOWN leader lost");
        connection.flush();
        connection.close();
        assertEquals("-UNKNOWN leader lost\r\n", wire.readToEnd());
    }

    @Test
    void stoppedClientsAreNotReadButStillGetReplies() throws IOException {
        RawSocketClient wire = served.connect();
        wire.ask("PING\r\n", 7);
        served.transport.stopClients();
        assertEquals("", served.connect().send("PING\r\n").readToEnd());
        var connection = served.engine.sessions.get(0).connection;
        wire.send("PING\r\n");
        connection.replies().simple("last words");
        connection.flush();
        assertEquals("+last words\r\n", wire.read(13));
        served.transport.close();
        assertEquals("", wire.readToEnd());
        assertEquals(List.of("ping"), served.engine.executed);
    }

    @Test
    void clientUnpauseResumesCommandsInOrder() throws IOException {
        RawSocketClient admin = served.connect();
        RawSocketClient client = served.connect();
        assertEquals("+OK\r\n", admin.ask("CLIENT PAUSE 100000\r\n", 5));
        client.send("PING\r\nECHO a\r\n");
        client.send("CLIENT GETNAME\r\nQUIT\r\n");
        assertEquals("+OK\r\n", admin.ask("CLIENT UNPAUSE\r\n", 5));
        assertEquals("+PONG\r\n$1\r\na\r\n$-1\r\n+OK\r\n", client.readToEnd());
    }

    @Test
    void clientPauseDelaysAllCommandsForItsDuration() throws IOException {
        long begun = System.nanoTime();
        assertEquals("+OK\r\n+PONG\r\n", served.connect().ask("CLIENT PAUSE 300\r\nPING\r\n", 12));
        assertTrue(System.nanoTime() - begun >= 300_000_000);
    }

    @Test
    void clientPauseWriteDelaysOnlyWrites() throws IOException {
        RawSocketClient admin = served.connect();
        RawSocketClient client = served.connect();
        long begun = System.nanoTime();
        assertEquals("+OK\r\n+OK\r\n", admin.ask("CLIENT PAUSE 500 WRITE\r\nCLIENT PAUSE 1 WRITE\r\n", 10));
        client.send("PING\r\nSET a b\r\nPING\r\n");
        assertEquals("+PONG\r\n", client.read(7));
        assertTrue(client.read(5).startsWith("-ERR "), "this engine knows no SET");
        assertTrue(System.nanoTime() - begun >= 500_000_000, "a shorter pause must not end the longer pause");
    }
}
