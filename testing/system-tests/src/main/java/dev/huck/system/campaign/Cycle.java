package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Clients at work, a fault among them, and the wait until the cluster is whole again while they go on. */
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
     * A cycle that has not begun.
     *
     * @param number new to the cluster
     * @param cause the fault
     * @param cluster all of it is there
     * @param seed of what clients and fault leave to chance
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
            violations.add("the cluster is not whole any more: " + e);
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
                violations.add(node.address() + " ended by itself:\n" + node.complained());
            }
        }
    }

    private void disturb() throws Exception {
        awaitWrite(System.nanoTime());
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MOST_WAIT_MILLIS)); // the fault's timing is the campaign's chance
        Inflicted fault = cause.inflict(random);
        TimeUnit.MILLISECONDS.sleep(fault.holdMillis());
        // While a majority is there it has to take writes before anything is healed.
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

    /** From the begin of the fault until a write that was sent behind it was acknowledged. */
    public long unavailableMillis() {
        return TimeUnit.NANOSECONDS.toMillis(unavailable);
    }

    public long longestGapMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestGap);
    }
}
