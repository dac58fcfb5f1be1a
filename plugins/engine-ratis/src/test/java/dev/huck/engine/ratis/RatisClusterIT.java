package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.NodeProcess;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a cluster of three server processes with the Ratis engine, started as a user would start them. Most tests run
 * the ticket server.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("long")
class RatisClusterIT {
    private static final long TIMEOUT_NANOS =
            TimeUnit.SECONDS.toNanos(Integer.getInteger("huck.patience.seconds", 100));
    private static final int TICKETS = 60;
    /** Long election timeouts, for tests whose outcome an election on an overloaded computer would change. */
    private static final List<String> LONG_ELECTION_TIMEOUTS =
            List.of("--election-timeout-min", "4s", "--election-timeout-max", "5s");

    @TempDir
    Path folder;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    private List<String> timeouts = List.of();
    /** A long timeout, so that no command ends with an unknown outcome and takes a second ticket when it is retried. */
    private String requestTimeout = "100s";

    private String program = "dev.huck.example.tickets.Tickets";

    @AfterEach
    void stop() {
        nodes.forEach(NodeProcess::close);
    }

    /** Starts or restarts a node without waiting for it. */
    private void start(int number, String... more) throws IOException {
        if (number == nodes.size()) {
            List<String> options = new ArrayList<>(List.of("-n", "" + number));
            options.addAll(List.of("--join-timeout", "100s", "--request-timeout", requestTimeout));
            options.addAll(timeouts);
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            nodes.add(new NodeProcess(folder.resolve("node" + number), ports.get(number), options)
                    .program(
                            List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath(), program)));
        }
        nodes.get(number).launch(more);
    }

    /**
     * Returns this test's class path as absolute paths. Huck's own engine and its log stores are left out, as in a
     * program that depends only on engine-ratis, and excludes raft-core.
     */
    private static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(path -> Path.of(path).toAbsolutePath().toString())
                .filter(path -> !path.matches(".*/(raft-core|log-segment|log-lmdb|log-chronicle)/.*"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private void startThree(String... options) throws Exception {
        for (int number = 0; number < 3; number++) {
            ports.add(FreeRatisPorts.next());
            Stream<String> join = number == 0 ? Stream.of() : Stream.of("-j", ":" + ports.get(0));
            start(number, Stream.concat(join, Stream.of(options)).toArray(String[]::new));
        }
        await(0, "RAFT SERVER LIST", list -> list.split("voter true", -1).length == 4);
        // The member list shows a node before its change is complete. A no-op change waits for the completion.
        await(0, "RAFT PROMOTE 0", "+OK"::equals);
        for (int number = 0; number < 3; number++) {
            // Any write would do here.
            await(number, "RAFT SESSION OPEN", reply -> reply.matches(":?\\d+|-READONLY.*"));
        }
        assertEquals("engine ratis", sendCommand(0, "RAFT INFO engine"));
    }

    /** Sends a command and returns the reply on one line, without RESP lengths; empty if the node does not answer. */
    private String sendCommand(int number, String command) {
        try (Socket client = new Socket("127.0.0.1", ports.get(number))) {
            client.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NANOS));
            client.getOutputStream().write((command + "\r\nQUIT\r\n").getBytes(StandardCharsets.UTF_8));
            String replies = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return replies.replaceAll("\\+OK\r\n$", "")
                    .replaceAll("[$*]\\d+\r\n", "")
                    .replace("\r\n", " ")
                    .strip();
        } catch (IOException e) {
            return "";
        }
    }

    private String await(int number, String command, Predicate<String> wanted) throws Exception {
        long end = System.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            String reply = sendCommand(number, command);
            if (wanted.test(reply)) {
                return reply;
            }
            assertTrue(
                    System.nanoTime() < end,
                    () -> command + " at " + number + " still returns '" + reply + "'\n" + errorOutput(number));
            Thread.sleep(50);
        }
    }

    private String errorOutput(int number) {
        try {
            return nodes.get(number).stderr();
        } catch (IOException e) {
            return e.toString();
        }
    }

    /**
     * Transfers leadership, with retries: Ratis refuses a transfer until the last membership change is committed, which
     * the member list does not show.
     */
    private void transfer(int from, int to) throws Exception {
        await(from, "RAFT TRANSFER 127.0.0.1:" + ports.get(to), "+OK"::equals);
    }

    /** Transfers leadership to a node and sends a command, repeatedly, until the command has the expected reply. */
    private void awaitWhileLeading(int leader, int asked, String command, String reply) throws Exception {
        long end = System.nanoTime() + TIMEOUT_NANOS;
        String last;
        do {
            transfer(leader, leader);
            last = sendCommand(asked, command);
        } while (!last.equals(reply) && System.nanoTime() < end);
        assertEquals(reply, last);
    }

    private int leader(int asked) throws Exception {
        return number(await(asked, "RAFT LEADER", reply -> reply.startsWith("127.0.0.1:")));
    }

    private int number(String address) {
        return ports.indexOf(Integer.parseInt(address.substring(address.indexOf(':') + 1)));
    }

    @Test
    void everyTicketIsIssuedOnceAlthoughTheLeaderIsKilled() throws Exception {
        startThree();
        int killed = leader(0);
        int other = (killed + 1) % 3;
        String session = await(other, "RAFT SESSION OPEN", reply -> reply.matches(":?\\d+"))
                .replace(":", "");
        for (int ticket = 1; ticket <= TICKETS; ticket++) {
            if (ticket == TICKETS / 2) {
                nodes.get(killed).kill();
            }
            // Whatever the reply to the first attempt was, a retry in the session returns the first attempt's result.
            String command = "RAFT SESSION DO " + session + " " + ticket + " " + ticket + " TICKET";
            int at = ticket % 2 == 0 ? other : (killed + 2) % 3;
            assertEquals(":" + ticket, await(at, command, reply -> reply.startsWith(":")));
            assertEquals(":" + ticket, await(other, command, reply -> reply.startsWith(":")));
        }
        start(killed);
        assertEquals(":" + (TICKETS + 1), await(killed, "TICKET", reply -> reply.startsWith(":")));
    }

    @Test
    void leaderAnswersNoReadWhileItsFollowersArePaused() throws Exception {
        program = BlockingTakeServer.class.getName();
        timeouts = LONG_ELECTION_TIMEOUTS;
        requestTimeout = "2s";
        startThree();
        int leader = leader(0);
        String count = await(leader, "PEEK", reply -> reply.startsWith(":"));
        List<NodeProcess> followers = List.of(nodes.get((leader + 1) % 3), nodes.get((leader + 2) % 3));
        for (NodeProcess follower : followers) {
            follower.pause();
        }
        String unconfirmed = sendCommand(leader, "PEEK");
        for (NodeProcess follower : followers) {
            follower.resume();
        }
        assertTrue(unconfirmed.startsWith("-CLUSTERDOWN "), unconfirmed);
        assertEquals(count, await(leader, "PEEK", reply -> reply.startsWith(":")));
    }

    /** A request to the paused member would outlast the test, as the request timeout is longer. */
    @Test
    void leadershipIsTransferredWhileAnyOtherMemberIsPaused() throws Exception {
        requestTimeout = "10m";
        startThree();
        for (int paused = 0; paused < 3; paused++) {
            int from = (paused + 1) % 3;
            int to = (paused + 2) % 3;
            awaitWhileLeading(from, from, "RAFT INFO state", "state Leader");
            nodes.get(paused).pause();
            transfer(from, to);
            await(to, "RAFT INFO state", "state Leader"::equals);
            nodes.get(paused).resume();
        }
    }

    @Test
    void removedMemberIsAddedAgainAndCatchesUpFromASnapshot() throws Exception {
        startThree();
        int leader = leader(0);
        int leaving = (leader + 1) % 3;
        int staying = (leader + 2) % 3;
        // After an election, an earlier attempt may have removed the member without reporting success.
        await(leader, "RAFT SERVER REMOVE " + leaving, reply -> reply.equals("1") || reply.equals("-peer is unknown"));
        await(staying, "RAFT SERVER LIST", list -> list.split("voter true", -1).length == 3);
        nodes.get(leaving).kill();
        for (int ticket = 1; ticket <= 10; ticket++) {
            assertEquals(":" + ticket, await(staying, "TICKET", reply -> reply.startsWith(":")));
        }
        awaitWhileLeading(staying, leader, "RAFT LEADER", "127.0.0.1:" + ports.get(staying));
        for (int node : List.of(leader, staying)) {
            await(node, "RAFT SNAPSHOT NOW", reply -> reply.startsWith("id "));
        }
        assertEquals(":11", await(staying, "TICKET", reply -> reply.startsWith(":")));
        Files.move(nodes.get(leaving).data(), folder.resolve("lost"));
        start(leaving);
        await(staying, "RAFT SERVER ADD " + leaving + " :" + ports.get(leaving), "1"::equals);
        await(leaving, "RAFT SERVER LIST", list -> list.split("voter true", -1).length == 4);
        assertEquals(":12", await(leaving, "TICKET", reply -> reply.startsWith(":")));
        String snapshots = sendCommand(leaving, "RAFT SNAPSHOT LIST");
        assertTrue(snapshots.startsWith("id "), "it joined without one: " + snapshots);
    }

    @Test
    void ticketWalkThroughGivesTheUsualRepliesBeforeAndAfterLeaderIsKilled() throws Exception {
        startThree("--engine", "ratis");
        int killed = leader(0);
        walkThrough(killed, 1);
        nodes.get(killed).kill();
        int other = (killed + 1) % 3;
        int leader = number(await(other, "RAFT LEADER", reply -> reply.startsWith("127.") && number(reply) != killed));
        walkThrough(leader, 2);
        // With --redirect moved, a node that does not lead names the leader.
        start(killed, "--redirect", "moved");
        await(killed, "TICKET", reply -> reply.startsWith("-MOVED") || reply.startsWith(":"));
        awaitWhileLeading(leader, killed, "TICKET", "-MOVED 0 127.0.0.1:" + ports.get(leader));
        for (String lacking :
                List.of("RAFTSHRINKLOG", "RAFT MOVE " + killed + " 127.0.0.1:1", "RAFT PROMOTE " + killed + " IF 1")) {
            String reply = await(leader, lacking, any -> !any.startsWith("-CLUSTERDOWN"));
            assertTrue(reply.startsWith("-ERR not with this engine"), lacking + ": " + reply);
        }
    }

    /** Runs the commands from Uhaha's README and checks their replies. */
    private void walkThrough(int leader, int ticket) throws Exception {
        assertEquals(":" + ticket, await(leader, "TICKET", reply -> reply.startsWith(":")));
        await(leader, "MACHINE", reply -> reply.matches("now \\d+ uptime \\d+ boottime \\d+"));
        awaitWhileLeading(leader, leader, "RAFT INFO state", "state Leader");
        await(leader, "RAFT SERVER REMOVE x", "-peer is unknown"::equals);
        assertTrue(sendCommand(leader, "RAFT SNAPSHOT NOW").matches("id \\d+-\\d+ size \\d+ timestamp \\d+"));
        assertTrue(sendCommand(leader, "RAFT SNAPSHOT FILE x").startsWith("-ERR no snapshot has the id 'x'"));
        await(leader, "BARRIER", "+OK"::equals);
    }

    @Test
    void clientsAreRedirectedAfterLeadershipTransferAndWhenTheirNodeStops() throws Exception {
        timeouts = LONG_ELECTION_TIMEOUTS;
        startThree("--redirect", "sentinel");
        int first = leader(0);
        int second = (first + 1) % 3;
        try (Socket client = new Socket("127.0.0.1", ports.get(first))) {
            BufferedReader replies = sendOn(client, "TICKET");
            assertEquals(":1", replies.readLine());
            transfer(first, second);
            assertNull(replies.readLine(), "a client of Sentinel has to ask for the leader again");
        }
        await(first, "TICKET", reply -> reply.startsWith("-READONLY"));
        try (Socket client = new Socket("127.0.0.1", ports.get(first))) {
            Iterator<String> lines = sendOn(
                            client, "HELLO 3\r\nCLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type external-ip")
                    .lines()
                    .iterator();
            skipTo("+OK", lines);
            nodes.get(first).signal("TERM");
            skipTo("MOVING", lines);
            skipTo("127.0.0.1:" + ports.get(second), lines);
        }
    }

    @Test
    void blockedCommandOfKilledFollowerPopsNothingAndOthersStayBlocked() throws Exception {
        program = BlockingTakeServer.class.getName();
        timeouts = LONG_ELECTION_TIMEOUTS;
        startThree();
        int leader = leader(0);
        int killed = (leader + 1) % 3;
        int other = (leader + 2) % 3;
        try (Socket first = new Socket("127.0.0.1", ports.get(killed));
                Socket second = new Socket("127.0.0.1", ports.get(other))) {
            sendOn(first, "TAKE");
            awaitBlockedCommands(leader, 1);
            BufferedReader replies = sendOn(second, "TAKE");
            awaitBlockedCommands(leader, 2);
            nodes.get(killed).kill();
            awaitBlockedCommands(leader, 1);
            assertEquals("+OK", sendCommand(other, "PUT"));
            assertEquals("+OK", replies.readLine());
        }
    }

    @Test
    void blockingCommandCommittedAfterItsTimeoutPopsNothing() throws Exception {
        program = BlockingTakeServer.class.getName();
        timeouts = LONG_ELECTION_TIMEOUTS;
        requestTimeout = "1s";
        startThree();
        int leader = leader(0);
        List<NodeProcess> followers = List.of(nodes.get((leader + 1) % 3), nodes.get((leader + 2) % 3));
        for (NodeProcess follower : followers) {
            follower.pause();
        }
        String reply = sendCommand(leader, "TAKE");
        for (NodeProcess follower : followers) {
            follower.resume();
        }
        assertTrue(reply.matches("-(UNKNOWN|CLUSTERDOWN) .*"), reply);
        await(leader, "PUT", "+OK"::equals);
        await(leader, "COUNT", things -> things.matches(":[1-9].*"));
    }

    private void awaitBlockedCommands(int node, int commands) throws Exception {
        await(node, "INFO raft", info -> info.contains(" raft_waiting_commands:" + commands + " "));
    }

    private static BufferedReader sendOn(Socket client, String commands) throws IOException {
        client.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NANOS));
        client.getOutputStream().write((commands + "\r\n").getBytes(StandardCharsets.UTF_8));
        return new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
    }

    private static void skipTo(String wanted, Iterator<String> lines) {
        do {
            assertTrue(lines.hasNext(), "the connection ended without " + wanted);
        } while (!lines.next().endsWith(wanted));
    }
}
