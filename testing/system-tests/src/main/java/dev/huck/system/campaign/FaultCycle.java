package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.system.campaign.RecordedOperation.CommandType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** One cycle of a campaign: starts clients, injects a fault, and waits under load until the cluster has recovered. */
public final class FaultCycle {
    private static final int CLIENTS = 6;
    private static final int CLIENTS_PER_SELECTED_GROUP = 4;
    private static final int MAX_FAULT_DELAY_MILLIS = 300;

    private final List<String> prefixes;
    private final List<WorkloadGenerator> keys;
    private final int clientCount;
    private final InjectedFault.Injector injector;
    private final ClusterProcesses cluster;
    private final Random random;
    private final int size;
    private final OperationHistory history = new OperationHistory();
    private final List<String> violations = new ArrayList<>();
    private WorkloadClient.Profile profile = WorkloadClient.Profile.FAST;
    private boolean expectsNoReads;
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
        this(number, injector, cluster, seed, DataLayout.ONE_GROUP);
    }

    /** Prepares a cycle in which every group that clients select must accept writes. */
    FaultCycle(int number, InjectedFault.Injector injector, ClusterProcesses cluster, long seed, DataLayout layout) {
        this.prefixes = layout.keyPrefixes();
        this.keys = prefixes.stream()
                .map(prefix -> new WorkloadGenerator(prefix + "c" + number + ":"))
                .toList();
        this.clientCount = Math.max(CLIENTS, CLIENTS_PER_SELECTED_GROUP * keys.size());
        this.injector = injector;
        this.cluster = cluster;
        this.random = new Random(seed);
        this.size = cluster.nodes().size();
    }

    /**
     * Makes it a violation to answer a read during the fault, which must stop a majority. The clients stop writing
     * before the fault, because an engine may reuse an earlier confirmation for as long as its commit index is unchanged.
     */
    void expectNoReadsDuringFault() {
        expectsNoReads = true;
    }

    FaultCycle withClients(WorkloadClient.Profile other) {
        profile = other;
        return this;
    }

    public void run() throws Exception {
        List<WorkloadClient> clients = new ArrayList<>();
        for (int i = 0; i < clientCount; i++) {
            WorkloadGenerator own = keys.get(i * keys.size() / clientCount);
            clients.add(new WorkloadClient(i, own, cluster::nodes, history, profile, random.nextLong()));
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
        // The sleep randomizes the time of the fault.
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_FAULT_DELAY_MILLIS));
        if (expectsNoReads) {
            keys.forEach(each -> each.setReadsOnly(true));
            awaitReadByEveryClient(); // Now no write is in progress.
            awaitReadByEveryClient(); // Now a read has followed the last write.
        }
        InjectedFault fault = injector.inject(random);
        TimeUnit.MILLISECONDS.sleep(fault.holdMillis());
        if (expectsNoReads) {
            checkNoReadSince(fault.effectiveNanos());
            keys.forEach(each -> each.setReadsOnly(false));
        }
        // If a majority of the nodes is still available, the cluster must accept writes before the fault is healed.
        if (fault.majorityAvailable()) {
            unavailable = awaitWrite(fault.effectiveNanos()) - fault.startNanos();
            fault.healer().heal();
        } else {
            fault.healer().heal();
            unavailable = awaitWrite(fault.effectiveNanos()) - fault.startNanos();
        }
        cluster.awaitMembers(size);
        cluster.awaitCaughtUp();
        awaitWrite(System.nanoTime());
        longestGap = history.longestGapSince(fault.startNanos());
    }

    private List<RecordedOperation> answeredReadsSince(long since) {
        return history.calls().stream()
                .filter(call -> call.kind() == CommandType.GET && call.called() > since)
                .toList();
    }

    private void awaitReadByEveryClient() throws Exception {
        long since = System.nanoTime();
        ClusterProcesses.await("a read by every client", () -> {
            long readers = answeredReadsSince(since).stream()
                    .map(RecordedOperation::client)
                    .distinct()
                    .count();
            return readers == clientCount ? readers : null;
        });
    }

    private void checkNoReadSince(long since) {
        List<RecordedOperation> reads = answeredReadsSince(since);
        if (!reads.isEmpty()) {
            violations.add(reads.size() + " reads were answered without a majority, the first by "
                    + reads.get(0).node() + ": they would be stale if the majority had elected another leader");
        }
    }

    /** Returns when the last of the groups acknowledged its first write that was sent since the given time. */
    private long awaitWrite(long since) throws Exception {
        long last = Long.MIN_VALUE;
        for (String prefix : prefixes) {
            last = Math.max(last, ClusterProcesses.await(("an acknowledged write " + prefix).strip(), () -> {
                long returned = history.firstWriteSince(since, prefix);
                return returned == Long.MAX_VALUE ? null : returned;
            }));
        }
        return last;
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
