package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** One cycle of a campaign: starts clients, injects a fault, and waits under load until the cluster has recovered. */
public final class FaultCycle {
    private static final int CLIENTS = 6;
    private static final int MAX_FAULT_DELAY_MILLIS = 300;

    private final int number;
    private final InjectedFault.Injector injector;
    private final ClusterProcesses cluster;
    private final Random random;
    private final int size;
    private final OperationHistory history = new OperationHistory();
    private final List<String> violations = new ArrayList<>();
    private boolean healthy;
    private long unavailable;
    private long longestGap;

    /**
     * Prepares a cycle.
     *
     * @param number the cycle's number, which prefixes its keys and must not have been used on this cluster
     * @param injector injects the fault
     * @param cluster a cluster whose nodes are all running
     * @param seed the seed for the random choices of the clients and the fault
     */
    public FaultCycle(int number, InjectedFault.Injector injector, ClusterProcesses cluster, long seed) {
        this.number = number;
        this.injector = injector;
        this.cluster = cluster;
        this.random = new Random(seed);
        this.size = cluster.nodes().size();
    }

    public void run() throws Exception {
        List<WorkloadClient> clients = new ArrayList<>();
        WorkloadGenerator keys = new WorkloadGenerator("c" + number + ":");
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new WorkloadClient(i, keys, cluster::nodes, history, random.nextLong()));
        }
        try {
            injectAndRecover();
            healthy = true;
        } catch (AssertionError | ExecutionException e) {
            violations.add("the cluster did not recover: " + e);
        } finally {
            clients.forEach(WorkloadClient::stop);
            for (WorkloadClient client : clients) {
                client.join();
            }
        }
        for (WorkloadClient client : clients) {
            if (client.failure() != null) {
                violations.add("a client failed: " + client.failure());
            }
        }
        for (NodeProcess node : cluster.nodes()) {
            if (!node.isAlive()) {
                healthy = false;
                violations.add(node.address() + " exited unexpectedly:\n" + node.stderr());
            }
        }
    }

    private void injectAndRecover() throws Exception {
        awaitWrite(System.nanoTime());
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_FAULT_DELAY_MILLIS)); // randomizes the time of the fault
        InjectedFault fault = injector.inject(random);
        TimeUnit.MILLISECONDS.sleep(fault.holdMillis());
        // If a majority of the nodes is still available, the cluster must accept writes before the fault is healed.
        if (fault.majorityAvailable()) {
            unavailable = awaitWrite(fault.effectiveNanos()) - fault.startNanos();
            fault.healer().heal();
        } else {
            fault.healer().heal();
            unavailable = awaitWrite(fault.effectiveNanos()) - fault.startNanos();
        }
        cluster.awaitVoters(size);
        cluster.awaitCaughtUp();
        awaitWrite(System.nanoTime());
        longestGap = history.longestGapSince(fault.startNanos());
    }

    private long awaitWrite(long since) throws Exception {
        return ClusterProcesses.await("an acknowledged write", () -> {
            long returned = history.firstWriteSince(since);
            return returned == Long.MAX_VALUE ? null : returned;
        });
    }

    public OperationHistory history() {
        return history;
    }

    public List<String> violations() {
        return violations;
    }

    public boolean isHealthy() {
        return healthy;
    }

    /** Returns the time from the start of the fault until a write sent after the fault was acknowledged. */
    public long unavailableMillis() {
        return TimeUnit.NANOSECONDS.toMillis(unavailable);
    }

    public long longestGapMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestGap);
    }
}
