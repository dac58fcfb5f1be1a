package dev.huck.system.crash;

import static dev.huck.system.tables.TableServer.DISK;
import static dev.huck.system.tables.TableServer.HEAP;
import static dev.huck.system.tables.TableServer.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.client.HuckClient;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.StateComparisons;
import dev.huck.harness.TestScale;
import dev.huck.system.campaign.InjectedFault;
import dev.huck.system.tables.BackgroundCalls;
import dev.huck.system.tables.Bank;
import dev.huck.system.tables.Documents;
import dev.huck.system.tables.TableServer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a bank keeps its sum and all acknowledged transfers when its nodes lose power. */
@Tag("long")
class BankPowerFailureIT {
    private static final int ROUNDS = TestScale.of("huck.it.cycles", 1, 3);

    /** Frequent commits and no log tail, so that replaying the log can't hide a commit that a store has lost. */
    private static final List<String> OPTIONS = List.of("--snapshot-every", "64kb", "--log-tail", "0");

    @TempDir
    Path folder;

    private final AtomicLong lastId = new AtomicLong();
    private final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();

    @Test
    void bankOnMixedStoresLosesNothing() throws Exception {
        check(List.of(DISK, HEAP, DISK), CrashKind.POWER_ALL, CrashKind.POWER_MINORITY, CrashKind.POWER_ALL);
    }

    /** No replica can hide a loss. */
    @Test
    void singleNodeOnDiskLosesNothing() throws Exception {
        check(List.of(DISK), CrashKind.POWER_ALL, CrashKind.KILL, CrashKind.POWER_ALL);
    }

    private void check(List<String> stores, CrashKind... kinds) throws Exception {
        String missing = HuckCrash.unavailableReason(List.of(kinds));
        if (missing != null) {
            RequiredPrograms.skip(missing);
        }
        try (PowerFailureCluster cluster = new PowerFailureCluster(folder, "", OPTIONS)) {
            ClusterProcesses nodes = cluster.nodes();
            Iterator<String> store = stores.iterator();
            nodes.customizeWith(
                    node -> node.program(TableServer.program(Bank.class, 128)).withOption(STORE, store.next()));
            cluster.start(stores.size());
            Random random = new Random(1);
            try (HuckClient client = BackgroundCalls.connect(nodes, "default")) {
                Bank bank = client.as(Bank.class, BackgroundCalls.TIMEOUT);
                try (BackgroundCalls calls = new BackgroundCalls(8, () -> transfer(bank))) {
                    for (int i = 0; i < ROUNDS * kinds.length; i++) {
                        calls.awaitMore(500 + random.nextInt(500));
                        InjectedFault fault =
                                new CrashFaultInjector(cluster, 1).inject(kinds[i % kinds.length], random);
                        fault.healer().heal();
                    }
                    calls.awaitMore(100);
                }
            }
            nodes.awaitCaughtUp();
            for (NodeProcess node : nodes.nodes()) {
                assertHasAllTransfers(node);
                assertFalse(node.stderr().contains("are damaged"), node.stderr());
            }
            StateComparisons.assertNoAlarm(nodes);
        }
    }

    private void transfer(Bank bank) {
        long id = lastId.incrementAndGet();
        Random random = new Random(id);
        int from = random.nextInt(Bank.ACCOUNTS);
        bank.transfer(id, from, random.nextInt(Bank.ACCOUNTS), 1 + random.nextInt(1_000), Documents.text(id, 200));
        acknowledged.add(id);
        if (id % 10 == 0) {
            assertEquals(0, bank.sum());
        }
    }

    private void assertHasAllTransfers(NodeProcess node) throws Exception {
        try (RespTestClient client = new RespTestClient(node.port())) {
            assertEquals("OK", client.call("RAFT", "READ", "LOW"));
            List<Long> ids = List.copyOf(acknowledged);
            List<Object> replies = client.pipeline(
                    ids.stream().map(id -> new Object[] {"HAS", id}).toList());
            for (int i = 0; i < ids.size(); i++) {
                assertEquals(1L, replies.get(i), "transfer " + ids.get(i) + " on " + node.address());
            }
            assertEquals(0L, client.call("SUM"));
            assertEquals(0L, client.call("WRONGBALANCES"));
        }
    }
}
