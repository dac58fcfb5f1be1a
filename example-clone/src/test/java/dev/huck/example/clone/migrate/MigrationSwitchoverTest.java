package dev.huck.example.clone.migrate;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a switchover that fails after it has stopped the application's writes. Both servers are mocks, so that the
 * failure happens at exactly that moment.
 */
class MigrationSwitchoverTest {
    private static final String SET = "CONFIG SET min-replicas-to-write ";
    private static final String OK = "+OK";

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private volatile String version = "7.0.0";
    private volatile int replicas = 1;
    private volatile int replicasToWrite = 2;
    private volatile String printedBeforeTheStop = "";
    private volatile boolean isOpened;

    private volatile String failureAfterTheStop = "";
    private volatile boolean isSourceLost;
    private volatile boolean isEndRefused;
    private volatile boolean isOpenedAtTheStop;

    @Test
    void switchoverPrintsTheUndoCommandBeforeItStopsWrites() throws Exception {
        run();
        assertTrue(isOpened && isStopped());
        assertTrue(printedBeforeTheStop.contains(SET + 2), printedBeforeTheStop);
        assertFalse(printedBeforeTheStop.contains("warning"), printedBeforeTheStop);
    }

    @Test
    void operatorIsWarnedOfReplicasThatCouldBePromoted() throws Exception {
        replicas = 3;
        run();
        assertTrue(printedBeforeTheStop.contains("has 2 other replicas"), printedBeforeTheStop);
    }

    @Test
    void sourceAcceptsWritesAgainIfTheClusterCannotCatchUp() {
        failureAfterTheStop = "a command has failed";
        assertFailsWith("Nothing was switched");
        assertEquals(2, replicasToWrite);
    }

    @Test
    void operatorIsWarnedIfTheSourceMayStillRefuseWrites() {
        isSourceLost = true;
        assertFailsWith("may refuse writes: try again, or send it " + SET + 2);
    }

    @Test
    void sourceKeepsRefusingWritesIfTheClusterMayHaveBeenOpened() {
        isEndRefused = true;
        assertFailsWith("check that IMPORT STATUS");
        assertTrue(isStopped());
    }

    @Test
    void sourceKeepsRefusingWritesIfAnotherSwitchoverHasOpenedTheClusterMeanwhile() {
        isOpenedAtTheStop = true;
        assertFailsWith("has opened the cluster meanwhile");
        assertTrue(isStopped());
    }

    @Test
    void secondSwitchoverCompletesTheFirstAndRecoversTheOriginalSetting() throws Exception {
        isEndRefused = true;
        assertFailsWith("run --switch again");
        isEndRefused = false;
        run();
        assertTrue(isOpened && isStopped());
        assertTrue(printed.toString(US_ASCII).contains("or receives " + SET + 2 + "\n"));
    }

    @Test
    void failedSecondSwitchoverReportsThatWritesAreStillStopped() {
        isEndRefused = true;
        assertFailsWith("run --switch again");
        failureAfterTheStop = "a command has failed";
        assertFailsWith("An earlier --switch has stopped writes");
        assertTrue(isStopped());
    }

    @Test
    void switchoverAfterACompletedOneLeavesTheSourceRefusingWrites() throws Exception {
        run();
        assertFailsWith("point the application to the cluster");
        assertTrue(isStopped());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"5.0.14", "6.0.9", "6.0.16", "6.1.240", "6.2.6", "6.3.4", "6.9.240", "255.255.255", "x", ""})
    void sourceWhoseScriptsMayIgnoreTheFenceIsLeftAloneAndNeedsFinish(String reported) throws Exception {
        version = reported;
        assertFailsWith("Stop all clients that write, then use --finish");
        assertFalse(isStopped());
        run(MigrationSwitchover::finish);
        assertTrue(isOpened);
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.0.17", "6.0.20", "6.2.7", "6.2.14", "7.2.4", "8.10.0", "10.0.0"})
    void sourceWhoseScriptsObeyTheFenceIsSwitched(String reported) throws Exception {
        version = reported;
        run();
        assertTrue(isOpened && isStopped());
    }

    @Test
    void oneOldMasterPreventsTheFenceAtAllMasters() throws Exception {
        try (ServerSocket recent = listen(this::source);
                ServerSocket old = listen(command -> source(command).replace(version, "6.2.6"))) {
            SourceMasters masters =
                    new SourceMasters(List.of(new SourceRedis(at(recent)), new SourceRedis(at(old))), null);
            String message = assertThrows(
                            MigrationException.class,
                            switchover(masters, List.of(new MigrationTargetClient(List.of(at(recent)), line -> {})))
                                    ::run)
                    .getMessage();
            assertTrue(message.contains(at(old) + ", which reports version 6.2.6"), message);
            assertFalse(isStopped());
        }
    }

    @Test
    void fenceOfHuckIsSetVerifiedAndRemovedInEachShard() throws Exception {
        Map<String, String> movedTo = new ConcurrentHashMap<>();
        try (ServerSocket home = listen(command -> group("home", command, movedTo));
                ServerSocket shard = listen(command -> group("shard", command, movedTo))) {
            SourceFence fence = new HuckFence(Stream.of(home, shard)
                    .map(socket -> new MigrationTargetClient(List.of(at(socket)), line -> {}))
                    .toList());
            fence.set("new");
            assertEquals(Map.of("home", "new", "shard", "new"), movedTo);
            assertTrue(fence.remove());
            assertEquals(Map.of(), movedTo);
            assertThrows(MigrationException.class, () -> fence.set("ignored"));
        }
    }

    @Test
    void fenceOfHuckWaitsUntilNoElementCanBePushedBack() throws Exception {
        Map<String, String> movedTo = new ConcurrentHashMap<>();
        AtomicInteger unconfirmed = new AtomicInteger(3);
        try (ServerSocket home = listen(command -> command.equals("INFO stats")
                ? "+unconfirmed_pops:" + unconfirmed.decrementAndGet()
                : group("home", command, movedTo))) {
            SourceFence fence = new HuckFence(List.of(new MigrationTargetClient(List.of(at(home)), line -> {})));
            fence.set("new");
            assertEquals(0, unconfirmed.get());
            assertFalse(fence.refusesReads(), "the status of Huck 1.0 lacks that field");
        }
    }

    /** Answers as a group that passes no command on, and that forgets the fence to the place {@code ignored}. */
    private static String group(String name, String command, Map<String, String> movedTo) {
        if (command.equals("REPLICATION FENCE new")) {
            movedTo.put(name, "new");
        } else if (command.equals("REPLICATION UNFENCE")) {
            movedTo.remove(name);
        } else if (command.equals("REPLICATION STATUS")) {
            return "*10\r\n+id\r\n+\r\n+offset\r\n:0\r\n+earlier-ids\r\n*0\r\n+moved-to\r\n+%s\r\n+is-standby\r\n:0"
                    .formatted(movedTo.getOrDefault(name, ""));
        }
        return OK;
    }

    private void assertFailsWith(String text) {
        boolean wasOpened = isOpened;
        String message = assertThrows(MigrationException.class, this::run).getMessage();
        assertTrue(message.contains(text), message);
        assertEquals(wasOpened, isOpened);
    }

    private interface Mode {
        void run(MigrationSwitchover switchover) throws InterruptedException;
    }

    private MigrationSwitchover switchover(SourceMasters source, List<MigrationTargetClient> groups) {
        return new MigrationSwitchover(
                source,
                groups,
                EnumSet.allOf(Omission.class),
                new MigrationProgressPrinter(new PrintStream(printed, true, US_ASCII)));
    }

    private void run() throws Exception {
        run(MigrationSwitchover::run);
    }

    private void run(Mode mode) throws Exception {
        try (ServerSocket source = listen(this::source);
                ServerSocket node = listen(this::node)) {
            MigrationTargetClient cluster = new MigrationTargetClient(List.of(at(node)), line -> {});
            mode.run(switchover(SourceMasters.find(new SourceRedis(at(source))), List.of(cluster)));
        }
    }

    private boolean isStopped() {
        return replicasToWrite > 2;
    }

    private String source(String command) {
        if (isSourceLost && isStopped()) {
            return null;
        } else if (command.startsWith(SET)) {
            printedBeforeTheStop = printed.toString(US_ASCII);
            replicasToWrite = Integer.parseInt(command.substring(SET.length()));
            return OK;
        }
        return command.startsWith("INFO")
                ? "+role:master\nconnected_slaves:" + replicas + (version.isEmpty() ? "" : "\nredis_version:" + version)
                : "*2\r\n+setting\r\n+" + replicasToWrite;
    }

    private String node(String command) {
        if (command.equals("IMPORT STATUS")) {
            return "*10\r\n+run\r\n+%s\r\n+step\r\n:1\r\n+note\r\n+history 0 0\r\n+failure\r\n+%s\r\n+data\r\n:1"
                    .formatted(
                            isOpened || (isOpenedAtTheStop && isStopped()) ? "" : "id",
                            isStopped() ? failureAfterTheStop : "");
        } else if (command.startsWith("IMPORT END")) {
            isOpened = !isEndRefused;
            return isOpened ? OK : "-ERR refused";
        }
        return OK;
    }

    static ServerEndpoint at(ServerSocket socket) {
        return new ServerEndpoint(socket.getInetAddress().getHostAddress(), socket.getLocalPort(), null, null, null);
    }

    /** Starts a mock server with a thread for each connection. A null reply closes the connection. */
    static ServerSocket listen(UnaryOperator<String> replies) throws IOException {
        ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        startDaemon(() -> {
            while (!server.isClosed()) {
                try {
                    Socket client = server.accept();
                    startDaemon(() -> serveAndClose(client, replies));
                } catch (IOException e) {
                    // The test has closed the server socket.
                }
            }
        });
        return server;
    }

    private static void startDaemon(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        thread.start();
    }

    private static void serveAndClose(Socket client, UnaryOperator<String> replies) {
        try (client) {
            serve(client, replies);
        } catch (IOException e) {
            // The client has left.
        }
    }

    private static void serve(Socket client, UnaryOperator<String> replies) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
        for (String count = in.readLine(); count != null; count = in.readLine()) {
            List<String> words = new ArrayList<>();
            while (words.size() < Integer.parseInt(count.substring(1))) {
                in.readLine(); // skip the line with the argument's length
                words.add(in.readLine());
            }
            words.set(0, words.get(0).toUpperCase(Locale.ROOT));
            String reply = replies.apply(String.join(" ", words));
            if (reply == null) {
                return;
            }
            client.getOutputStream().write((reply + "\r\n").getBytes(US_ASCII));
        }
    }
}
