package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** One cycle of a campaign: starts clients, injects a fault, and waits under load until the cluster has recovered. */
public final class Cycle {
    private static final int CLIENTS = 6;
    private static final int MOST_WAIT_MILLIS = 300;

    private final int number;
    private final Inflicted.Cause cause;
    private final ClusterProcesses cluster;
    private final Random random;
    private final int size;
    private final History history = new History();
    private final List<String> violations = new ArrayList<>();
    private boolean whole;
    private long unavailable;
    private long longestGap;

    /**
     * Prepares a cycle.
     *
     * @param number the cycle's number, which prefixes its keys and must not have been used on this cluster
     * @param cause injects the fault
     * @param cluster a cluster whose nodes are all running
     * @param seed the seed for the random choices of the clients and the fault
     */
    public Cycle(int number, Inflicted.Cause cause, ClusterProcesses cluster, long seed) {
        this.number = number;
        this.cause = cause;
        this.cluster = cluster;
        this.random = new Random(seed);
        this.size = cluster.nodes().size();
    }

    public void run() throws Exception {
        List<Client> clients = new ArrayList<>();
        Keys keys = new Keys("c" + number + ":");
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new Client(i, keys, cluster::nodes, history, random.nextLong()));
        }
        try {
            disturb();
            whole = true;
        } catch (AssertionError | ExecutionException e) {
            violations.add("the cluster did not recover: " + e);
        } finally {
            clients.forEach(Client::stop);
            for (Client client : clients) {
                client.join();
            }
        }
        for (Client client : clients) {
            if (client.failure() != null) {
                violations.add("a client failed: " + client.failure());
            }
        }
        for (NodeProcess node : cluster.nodes()) {
            if (!node.isAlive()) {
                whole = false;
                violations.add(node.address() + " exited unexpectedly:\n" + node.complained());
            }
        }
    }

    private void disturb() throws Exception {
        awaitWrite(System.nanoTime());
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MOST_WAIT_MILLIS)); // randomizes the time of the fault
        Inflicted fault = cause.inflict(random);
        TimeUnit.MILLISECONDS.sleep(fault.holdMillis());
        // If a majority of the nodes is still available, the cluster must accept writes before the fault is healed.
        if (fault.served()) {
            unavailable = awaitWrite(fault.complete()) - fault.begun();
            fault.healing().heal();
        } else {
            fault.healing().heal();
            unavailable = awaitWrite(fault.complete()) - fault.begun();
        }
        cluster.awaitVoters(size);
        cluster.awaitCaughtUp();
        awaitWrite(System.nanoTime());
        longestGap = history.longestGapSince(fault.begun());
    }

    private long awaitWrite(long since) throws Exception {
        return ClusterProcesses.await("an acknowledged write", () -> {
            long returned = history.firstWriteSince(since);
            return returned == Long.MAX_VALUE ? null : returned;
        });
    }

    public History history() {
        return history;
    }

    public List<String> violations() {
        return violations;
    }

    public boolean isWhole() {
        return whole;
    }

    /** Returns the time from the start of the fault until a write sent after the fault was acknowledged. */
    public long unavailableMillis() {
        return TimeUnit.NANOSECONDS.toMillis(unavailable);
    }

    public long longestGapMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestGap);
    }
}
