package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Checks that a cluster's status and {@code RAFT CANSTOP} tell the truth. */
final class StatusChecker {
    /** So many keys have a slot in every shard of a mix. */
    static final int KEYS_FOR_ALL_SHARDS = 24;

    private static final int TIMEOUT_MILLIS = 5_000;
    /** A value that does not fit into a small packet. */
    private static final String VALUE = "v".repeat(2_000);

    private final ClusterProcesses cluster;
    private final MixJournal journal;

    StatusChecker(ClusterProcesses cluster, MixJournal journal) {
        this.cluster = cluster;
        this.journal = journal;
    }

    /** Waits until the witness reports a problem with all these words. */
    void expectProblem(NodeProcess witness, String... words) throws Exception {
        List<String> wanted = List.of(words);
        expect(witness, "no problem with " + wanted, health -> {
            if (health.problems() == null) {
                journal.violation("RAFT HEALTH has no field problems");
                return true;
            }
            return health.mentions(wanted);
        });
    }

    void expectDown(NodeProcess witness, NodeProcess victim) throws Exception {
        expect(witness, victim.address() + " as up", health -> health.down().contains(victim.address()));
    }

    private void expect(NodeProcess witness, String otherwise, Predicate<ReportedHealth> isTrue) throws Exception {
        try {
            Polling.until("the status at " + witness.address() + " shows " + otherwise, () -> {
                ReportedHealth health = ReportedHealth.of(witness);
                if (!isTrue.test(health)) {
                    return health.toString();
                }
                journal.note(health.toString());
                return null;
            });
        } catch (AssertionError e) {
            journal.violation(e.getMessage());
        }
    }

    /** Waits until every node is ready and reports nothing wrong. */
    void awaitClean() throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            MixCluster.awaitReady(node);
            Polling.until("the status of the healed cluster at " + node.address() + " is not clean", () -> {
                ReportedHealth health = ReportedHealth.of(node);
                return health.isClean() ? null : health.toString();
            });
        }
    }

    /** Waits until a node of a healthy cluster may stop. */
    static void awaitMayStop(NodeProcess node) throws Exception {
        Polling.until(node.address() + " may not stop, though all nodes run,", () -> {
            Object reply = node.ask("RAFT", "CANSTOP");
            return "OK".equals(reply) ? null : "" + reply;
        });
    }

    /**
     * Stops a node if it says that it may, checks that the others then accept writes, and starts it again.
     *
     * @param unreachable the nodes that answer no client
     */
    void stopIfAllowed(NodeProcess node, List<NodeProcess> unreachable) throws Exception {
        Object reply = node.ask("RAFT", "CANSTOP");
        journal.note("RAFT CANSTOP at " + node.address() + ": " + reply);
        if (!"OK".equals(reply)) {
            return;
        }
        node.markStderr("stopped");
        node.terminate();
        List<NodeProcess> others = new ArrayList<>(cluster.alive());
        others.removeAll(unreachable);
        try {
            awaitWritable(others, "CANSTOP said OK at " + node.address() + ", but without that node writes fail");
        } catch (AssertionError e) {
            journal.violation(e.getMessage());
        }
        node.start();
    }

    /** Waits until every shard has acknowledged a write at one of these nodes. */
    static void awaitWritable(List<NodeProcess> nodes, String failure) throws Exception {
        List<String> keys = new ArrayList<>(IntStream.range(0, KEYS_FOR_ALL_SHARDS)
                .mapToObj(i -> "probe:" + i)
                .toList());
        Polling.until(failure, () -> {
            Object reply = null;
            for (NodeProcess node : nodes) {
                try (RespTestClient wire = new RespTestClient(node.host(), node.port(), TIMEOUT_MILLIS)) {
                    while (!keys.isEmpty()) {
                        reply = wire.call("SET", keys.get(0), VALUE);
                        if (!"OK".equals(reply)) {
                            break;
                        }
                        keys.remove(0);
                    }
                } catch (IOException e) {
                    reply = e;
                }
            }
            return keys.isEmpty() ? null : "" + reply;
        });
    }
}
