package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.MistakenBank.Mistake;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plants an ordinary mistake in a bank with fields or with tables, and runs it on real nodes with random restarts. Each run must end in
 * a refusal that names the place, or with equal states that have every acknowledged write and nothing of a failed one.
 */
class RandomMistakeTest {
    private static final int KINDS = 2 * Mistake.values().length;
    private static final int NODES = 3;

    @TempDir
    Path folder;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("huck.mistake.seeds", KINDS));
    }

    @ParameterizedTest
    @Tag("ci")
    @ValueSource(ints = {0, 3, 8, 16, 18, 24, 28})
    void someMistakesLoseNothing(int seed) throws IOException {
        run(seed);
    }

    @ParameterizedTest
    @Tag("long")
    @MethodSource("seeds")
    void noMistakeLosesData(int seed) throws IOException {
        run(seed);
    }

    @Test
    void fingerprintChangesWithTheCodeOfAWriteButNotWithLinesOrReads() throws IOException {
        String text =
                MistakenBank.with(Mistake.NULL_POINTER, false, new Random(0)).text();
        long original = fingerprintOf(text);
        assertEquals(original, fingerprintOf("// A comment.\n" + text.replace("(account, 0L)", "(account, 1L)")));
        assertNotEquals(original, fingerprintOf(text.replace("== 13", "== 14")));
    }

    private long fingerprintOf(String text) throws IOException {
        return SchemaAware.of(Programs.factory(Programs.compile(folder, "Bank", text), "Bank")
                        .get())
                .codeFingerprint();
    }

    @SuppressWarnings("EnumOrdinal") // any order of the constants will do
    private void run(int seed) throws IOException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        MistakenBank bank = MistakenBank.with(Mistake.values()[seed % KINDS / 2], seed % 2 == 1, random);
        Supplier<Machine> program = Programs.factory(Programs.compile(folder, "Bank", bank.text()), "Bank");
        if (bank.mustBeRefused()) {
            String refusal = String.valueOf(
                    assertThrows(HuckException.StartFailed.class, program::get).getMessage());
            assertTrue(refusal.contains(bank.place()), refusal);
            return;
        }
        try (TestCluster cluster = TestCluster.of(NODES, program).start()) {
            if (bank.mistake() == Mistake.NESTED_INDEX) {
                // The start can't see this mistake, so the test cluster must find it.
                String failure = String.valueOf(assertThrows(AssertionError.class, () -> payAndRestart(cluster, random))
                        .getMessage());
                assertTrue(failure.contains(bank.place()), failure);
                return;
            }
            String expected = payAndRestart(cluster, random);
            call(cluster.node(random.nextInt(NODES)), "balance", "misspelt");
            call(cluster.node(random.nextInt(NODES)), "balance", "misspelt");
            ProgramCluster.await(() -> !cluster.send("raft", "compare").isError());
            for (int number = 0; number < NODES; number++) {
                Node node = cluster.node(number);
                ProgramCluster.await(() -> !call(node, "report").isError());
                assertEquals(expected, call(node, "report").asString(), bank.mistake() + " on node " + number);
            }
        }
    }

    /** Returns the report that follows from the replies. */
    private static String payAndRestart(TestCluster cluster, Random random) {
        Map<String, Long> balances = new TreeMap<>();
        List<String> receipts = new ArrayList<>();
        for (int step = 0; step < 24; step++) {
            String from = "a" + random.nextInt(4);
            String to = "b" + random.nextInt(4);
            int amount = step % 8 == 3 ? MistakenBank.UNLUCKY_AMOUNT : 20 + random.nextInt(50);
            Result mark = cluster.send("pay", from, to, amount);
            if (mark.isError()) {
                assertEquals(MistakenBank.UNLUCKY_AMOUNT, amount, mark.toString());
            } else {
                balances.merge(from, (long) -amount, Long::sum);
                balances.merge(to, (long) amount, Long::sum);
                receipts.add(amount + mark.asString());
            }
            if (step % 8 == 6) {
                cluster.send("balance", from).orThrow();
                // The loss of the leader would leave the outcome of a write unknown.
                int follower = (cluster.leader() + 1 + random.nextInt(NODES - 1)) % NODES;
                if (random.nextBoolean()) {
                    cluster.kill(follower);
                }
                cluster.restart(follower);
                ProgramCluster.await(() -> cluster.node(follower).health().isReady());
            }
        }
        return balances + " " + receipts;
    }

    private static Result call(Node node, String name, Object... arguments) {
        try (Client client = node.client()) {
            return client.send(name, arguments).toCompletableFuture().join();
        }
    }
}
