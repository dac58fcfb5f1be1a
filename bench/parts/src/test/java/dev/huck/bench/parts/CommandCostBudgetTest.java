package dev.huck.bench.parts;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.load.protocol.RespSetGetProtocol;
import dev.huck.bench.parts.CountingCluster.Batch;
import dev.huck.bench.parts.CountingCluster.Cost;
import dev.huck.bench.report.ReportTable;
import dev.huck.harness.Await;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fails when a command costs more than its budget. Costs are counted, not timed, and are written to {@code
 * target/command-costs.md}. Tests run without the optimizing compiler, so no escape analysis makes the bytes depend on
 * what has been compiled.
 */
@Tag("long")
class CommandCostBudgetTest {
    private enum Via {
        EMBEDDED,
        RESP
    }

    /** The most that three nodes and the client may spend together: bytes for a command, the rest for a batch. */
    private record Budget(Via via, String command, int batch, int bytes, double syncs, double handOvers) {}

    /**
     * Bytes and syncs have about 15 % more than the measured cost. Hand-overs have more room, because a producer hands a
     * batch over whenever it finds the event loop awake. Lower a budget when the cost falls.
     */
    private static final List<Budget> BUDGETS = List.of(
            new Budget(Via.EMBEDDED, "SET", 1, 37_000, 3.4, 14),
            new Budget(Via.EMBEDDED, "SET", 64, 2_900, 3.4, 14),
            new Budget(Via.EMBEDDED, "GET", 1, 19_800, 0, 4),
            new Budget(Via.EMBEDDED, "GET", 64, 1_410, 0, 4),
            new Budget(Via.RESP, "SET", 1, 37_000, 3.4, 12),
            new Budget(Via.RESP, "SET", 64, 2_760, 3.4, 12),
            new Budget(Via.RESP, "GET", 1, 19_400, 0, 3),
            new Budget(Via.RESP, "GET", 64, 1_010, 0, 3));

    private static final String VALUE = "v".repeat(100);

    @TempDir
    private Path folder;

    @Test
    void warmCommandsStayWithinTheirBudgets() throws Exception {
        ReportTable table = new ReportTable(
                "via", "command", "batch", "bytes per command", "syncs per batch", "hand-overs per batch");
        List<Executable> checks = new ArrayList<>();
        try (CountingCluster cluster = new CountingCluster(folder);
                Client client = cluster.leader().client();
                Socket socket = connect(cluster.leader().address())) {
            for (Budget budget : BUDGETS) { // The SETs come first, and write the keys that the GETs read.
                Cost cost = cluster.measure(
                        budget.via == Via.EMBEDDED ? embedded(cluster, client, budget) : overResp(socket, budget));
                double bytes = cost.bytes() / budget.batch;
                String[] row = {
                    budget.via.name(),
                    budget.command,
                    "" + budget.batch,
                    String.format(Locale.ROOT, "%.0f of %d", bytes, budget.bytes),
                    String.format(Locale.ROOT, "%.1f of %.1f", cost.syncs(), budget.syncs),
                    String.format(Locale.ROOT, "%.1f of %.1f", cost.handOvers(), budget.handOvers)
                };
                table.row(row);
                checks.add(() -> assertTrue(
                        bytes <= budget.bytes && cost.syncs() <= budget.syncs && cost.handOvers() <= budget.handOvers,
                        "over the budget of bytes, syncs or hand-overs: " + Arrays.toString(row)));
            }
        }
        Files.writeString(Path.of("target", "command-costs.md"), table.markdown());
        assertAll(checks);
    }

    private static Batch embedded(CountingCluster cluster, Client client, Budget budget) {
        Command[] commands = IntStream.range(0, budget.batch)
                .mapToObj(i -> isWrite(budget) ? Command.of("SET", key(i), VALUE) : Command.of("GET", key(i)))
                .toArray(Command[]::new);
        Result expected = isWrite(budget) ? new Result.Simple("OK") : new Result.Bulk(VALUE.getBytes(US_ASCII));
        CompletableFuture<?>[] replies = new CompletableFuture<?>[commands.length];
        Batch send = () -> {
            for (int i = 0; i < commands.length; i++) {
                replies[i] = client.send(commands[i]).toCompletableFuture();
            }
        };
        return () -> {
            if (commands.length == 1) {
                send.run();
            } else {
                cluster.whileLeaderIsPaused(send);
            }
            for (CompletableFuture<?> reply : replies) {
                assertEquals(expected, reply.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            }
        };
    }

    /** The whole pipeline is one write to the socket, so the node receives it at once. */
    private static Batch overResp(Socket socket, Budget budget) throws IOException {
        ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
        for (int i = 0; i < budget.batch; i++) {
            pipeline.writeBytes(
                    isWrite(budget)
                            ? RespSetGetProtocol.encode("SET", key(i), VALUE)
                            : RespSetGetProtocol.encode("GET", key(i)));
        }
        byte[] request = pipeline.toByteArray();
        String reply = isWrite(budget) ? "+OK\r\n" : "$" + VALUE.length() + "\r\n" + VALUE + "\r\n";
        byte[] expected = reply.repeat(budget.batch).getBytes(US_ASCII);
        byte[] received = new byte[expected.length];
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return () -> {
            socket.getOutputStream().write(request);
            in.readFully(received);
            assertArrayEquals(expected, received);
        };
    }

    private static Socket connect(String address) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
        return socket;
    }

    private static boolean isWrite(Budget budget) {
        return budget.command.equals("SET");
    }

    private static String key(int number) {
        return RespSetGetProtocol.key(VALUE.length(), number);
    }
}
