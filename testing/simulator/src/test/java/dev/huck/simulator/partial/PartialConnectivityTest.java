package dev.huck.simulator.partial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Partial partitions: some links between nodes fail and others work. Checks the tables in
 * {@code tables/partial-connectivity.md}; {@code -Dhuck.tables=write} updates them.
 */
class PartialConnectivityTest {
    private static final Path DOCUMENT = Path.of("tables/partial-connectivity.md");
    private static final int SEEDS = 5;
    private static final long TEN_TIMEOUTS = 10 * VirtualTimeRaftCluster.TIMEOUT;

    /** A partial partition from the literature, with its old leader; nodes are numbered from 1. */
    private record PartitionScenario(String name, int nodes, int leader, String links, boolean staleHub) {}

    private static final List<PartitionScenario> SCENARIOS = List.of(
            new PartitionScenario("bridge: one node connects two halves", 5, 1, "1-2 1-3 2-3 3-4 3-5 4-5", false),
            new PartitionScenario("chained: three nodes in a row, with the leader at one end", 3, 1, "1-2 2-3", false),
            new PartitionScenario(
                    "quorum-loss: all nodes reach only one node, a follower", 5, 1, "1-3 2-3 3-4 3-5", false),
            new PartitionScenario(
                    "constrained-election: the same, but that node lacks an entry", 5, 1, "2-3 3-4 3-5", true),
            new PartitionScenario(
                    "Cloudflare: the leader and one follower can't reach each other", 3, 1, "1-3 2-3", false),
            new PartitionScenario(
                    "Howard: a triangle, with one more node attached to each of two corners",
                    5,
                    1,
                    "1-2 1-3 2-3 2-4 3-5",
                    false));

    /** The results of one scenario over all seeds. */
    private record ScenarioResult(int led, long slowest, int maxLeaderChanges) {
        String row() {
            return led + "/" + SEEDS + " | "
                    + (led == 0
                            ? "–"
                            : String.format(Locale.ROOT, "%.1f", (double) slowest / VirtualTimeRaftCluster.TIMEOUT))
                    + " | " + (led == 0 ? "–" : String.valueOf(maxLeaderChanges));
        }
    }

    private static ScenarioResult runScenario(int nodes, int leader, ConnectivityGraph links, boolean staleHub) {
        int led = 0;
        long slowest = 0;
        int maxLeaderChanges = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            VirtualTimeRaftCluster cores = new VirtualTimeRaftCluster(nodes, seed);
            cores.elect(leader);
            if (staleHub) {
                // Node 3 misses a write; then the leader is gone, and only node 3 reaches a majority.
                cores.links(ConnectivityGraph.of(nodes, "1-2 1-4 1-5 2-4 2-5 4-5"));
                cores.propose(leader);
                cores.run(VirtualTimeRaftCluster.TIMEOUT / 4);
            }
            cores.links(links);
            cores.leaderChanges();
            // A leader that has lost its majority may still consider itself leader, but it commits nothing.
            long took = cores.runUntilLed(TEN_TIMEOUTS);
            cores.leaderChanges();
            if (took >= 0) {
                cores.run(20 * VirtualTimeRaftCluster.TIMEOUT);
                if (cores.commits()) {
                    led++;
                    slowest = Math.max(slowest, took);
                    maxLeaderChanges = Math.max(maxLeaderChanges, cores.leaderChanges());
                }
            }
        }
        return new ScenarioResult(led, slowest, maxLeaderChanges);
    }

    private static boolean isAsPromised(ScenarioResult seen) {
        return seen.led == SEEDS && seen.slowest <= TEN_TIMEOUTS && seen.maxLeaderChanges <= 1;
    }

    @Test
    void partialPartitionsFromLiteratureBehaveAsDocumented() throws IOException {
        List<String> rows = new ArrayList<>();
        for (PartitionScenario scenario : SCENARIOS) {
            ScenarioResult seen = runScenario(
                    scenario.nodes,
                    scenario.leader - 1,
                    ConnectivityGraph.of(scenario.nodes, scenario.links),
                    scenario.staleHub);
            rows.add("| " + scenario.name + " | " + scenario.links + " | " + seen.row() + " |");
            assertTrue(scenario.staleHub || isAsPromised(seen), () -> scenario + ": " + seen);
            assertTrue(!scenario.staleHub || seen.led == 0, () -> "no exception any more: " + scenario + ": " + seen);
        }
        assertDocumented("literature", rows);
    }

    @Test
    @Tag("ci")
    void everyConnectedGraphOfFiveNodesBehavesAsDocumentedForEveryOldLeader() throws IOException {
        List<ConnectivityGraph> graphs = ConnectivityGraph.connected(5);
        assertEquals(21, graphs.size());
        List<String> rows = new ArrayList<>();
        List<String> broken = new ArrayList<>();
        for (ConnectivityGraph graph : graphs) {
            StringBuilder hubs = new StringBuilder();
            for (int node = 0; node < 5; node++) {
                hubs.append(graph.isQuorumConnected(node) ? " " + (node + 1) : "");
            }
            ScenarioResult worst = new ScenarioResult(SEEDS, 0, 0);
            for (int leader = 0; leader < 5; leader++) {
                ScenarioResult seen = runScenario(5, leader, graph, false);
                worst = new ScenarioResult(
                        Math.min(worst.led, seen.led),
                        Math.max(worst.slowest, seen.slowest),
                        Math.max(worst.maxLeaderChanges, seen.maxLeaderChanges));
                if (!hubs.isEmpty() && !isAsPromised(seen)) {
                    broken.add(graph + " led by " + (leader + 1) + ": " + seen);
                }
            }
            rows.add("| " + graph + " |" + (hubs.isEmpty() ? " none" : hubs) + " | " + worst.row() + " |");
        }
        assertEquals(List.of(), broken);
        assertDocumented("graphs", rows);
    }

    /** Compares the rows with the table between two marker comments in the document, or rewrites that table. */
    private static void assertDocumented(String table, List<String> rows) throws IOException {
        String begin = "<!-- " + table + " -->\n";
        String end = "<!-- end of " + table + " -->";
        String text = Files.readString(DOCUMENT);
        int from = text.indexOf(begin) + begin.length();
        int to = text.indexOf(end);
        assertTrue(from >= begin.length() && to >= from, "no table " + table);
        int body = text.indexOf("|\n", text.indexOf("|---", from)) + 2;
        String now = text.substring(0, body) + String.join("\n", rows) + "\n" + text.substring(to);
        if ("write".equals(System.getProperty("huck.tables"))) {
            Files.writeString(DOCUMENT, now);
        } else {
            assertEquals(now, text, "the table is out of date; -Dhuck.tables=write updates it");
        }
    }

    @Test
    void aNodeThatWasCutOffAndReturnsCausesNoElection() {
        for (int seed = 1; seed <= 100; seed++) {
            VirtualTimeRaftCluster cores = new VirtualTimeRaftCluster(5, seed);
            cores.elect(0);
            long term = cores.highestTerm();
            cores.links(ConnectivityGraph.of(5, "1-2 1-3 1-4 2-3 2-4 3-4"));
            cores.run(10 * VirtualTimeRaftCluster.TIMEOUT);
            cores.propose(0);
            cores.links(ConnectivityGraph.all(5));
            cores.leaderChanges();
            cores.run(10 * VirtualTimeRaftCluster.TIMEOUT);
            int at = seed;
            assertEquals(0, cores.leaderChanges(), () -> "seed " + at);
            assertEquals(term, cores.highestTerm(), () -> "seed " + at);
            assertEquals(0, cores.leader(), () -> "seed " + at);
        }
    }

    @Test
    void afterHealingThereIsALeaderWithinTenElectionTimeouts() {
        List<ConnectivityGraph> graphs = ConnectivityGraph.connected(5);
        long slowest = 0;
        int runs = 0;
        for (int seed = 1; seed <= 50; seed++) {
            VirtualTimeRaftCluster cores = new VirtualTimeRaftCluster(5, seed);
            cores.run(5 * VirtualTimeRaftCluster.TIMEOUT);
            cores.links(graphs.get(seed % graphs.size()));
            cores.run(5 * VirtualTimeRaftCluster.TIMEOUT);
            cores.links(ConnectivityGraph.of(5, "1-2 3-4"));
            cores.run((seed % 7) * VirtualTimeRaftCluster.TIMEOUT);
            cores.links(ConnectivityGraph.all(5));
            long took = cores.runUntilLed(TEN_TIMEOUTS);
            int at = seed;
            assertTrue(took >= 0, () -> "seed " + at + ": nobody leads");
            slowest = Math.max(slowest, took);
            runs++;
        }
        System.out.printf(
                Locale.ROOT,
                "healed %d times, a leader within %.2f election timeouts each time%n",
                runs,
                (double) slowest / VirtualTimeRaftCluster.TIMEOUT);
    }
}
