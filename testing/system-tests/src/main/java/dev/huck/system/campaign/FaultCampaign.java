package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Injects one fault after another into a cluster of real processes while clients write and read. */
final class FaultCampaign implements FaultCycleRunner<FaultCycleResult> {
    /** The minimum duration of a pause or partition; longer than the maximum election timeout. */
    private static final int HOLD_MILLIS = 1_500;

    /** The fault waits up to this long, so that it meets the first move at any step. */
    private static final int MAX_MOVE_MILLIS = 1_500;

    private final long seed;
    private final DataLayout layout;
    private final int size;
    private final List<CampaignFaultKind> faults;
    private final Path folder;
    private final PartitionableNetwork network;
    private final ClusterProcesses cluster;
    private final FinalValueChecker finalValues = new FinalValueChecker();

    private boolean healthy = true;

    FaultCampaign(
            long seed,
            int size,
            DataLayout layout,
            Set<CampaignFaultKind> faults,
            Path folder,
            PartitionableNetwork network,
            String engine,
            String backend,
            String jvm) {
        this.seed = seed;
        this.size = size;
        this.layout = layout;
        this.faults = List.copyOf(faults);
        this.folder = folder;
        this.network = network;
        List<String> options = new ArrayList<>(
                List.of("--engine", engine, "--consistency", "high", "--durability", "high", "--follower-reads"));
        if (engine.equals("raft")) {
            options.addAll(List.of("--backend", backend, "--check-invariants"));
        } else if (layout.hasManyGroups()) {
            // Ratis allocates an off-heap buffer of more than this size for each replica.
            options.addAll(List.of("--max-command", "1mb"));
        }
        options.addAll(layout.nodeOptions());
        this.cluster = new ClusterProcesses(folder.resolve("nodes"), network, options.toArray(String[]::new));
        cluster.jvm(jvm);
    }

    @Override
    public void start() throws Exception {
        cluster.growOneByOne(size);
        if (layout.hasManyGroups()) {
            ReplicaMover.createGroups(cluster, layout);
        }
    }

    /** Returns the fault of a cycle. Every kind of fault occurs once before any kind is repeated. */
    CampaignFaultKind fault(int cycle) {
        int round = (cycle - 1) / faults.size();
        List<CampaignFaultKind> order = new ArrayList<>(faults);
        Collections.shuffle(order, new Random(seed + round));
        return order.get((cycle - 1) % faults.size());
    }

    @Override
    public FaultCycleResult run(int number, long cycleSeed) throws Exception {
        long begin = System.nanoTime();
        CampaignFaultKind kind = fault(number);
        FaultCycle cycle = new FaultCycle(number, random -> inject(kind, random), cluster, cycleSeed, layout);
        if (kind == CampaignFaultKind.PAUSE_MAJORITY) {
            cycle.expectNoReadsDuringFault();
        }
        ReplicaMover mover = layout.hasManyGroups() ? new ReplicaMover(cluster, ~cycleSeed) : null;
        try {
            cycle.run();
        } finally {
            if (mover != null) {
                mover.stop();
            }
        }
        healthy = cycle.isHealthy() && (mover == null || mover.awaitSettled());
        List<String> violations = new ArrayList<>(cycle.violations());
        if (mover != null) {
            violations.addAll(mover.violations());
        }
        OperationHistory history = cycle.history();
        if (healthy) {
            finalValues.recordFinalReads(cluster, history);
        }
        HistoryChecker.CheckResult findings = HistoryChecker.check(history.calls());
        violations.addAll(findings.violations());
        if (!violations.isEmpty()) {
            Path kept = folder.resolve("histories").resolve("cycle-" + number + ".tsv");
            history.write(kept);
            violations.forEach(violation -> System.out.println("  " + violation));
            System.out.println("  history: " + kept);
        }
        List<RecordedOperation> calls = history.calls();
        return new FaultCycleResult(
                number,
                cycleSeed,
                kind,
                calls.size(),
                calls.stream().filter(RecordedOperation::isAcknowledgedWrite).count(),
                calls.stream()
                        .filter(call -> call.outcome() == Completion.UNKNOWN)
                        .count(),
                findings.lost(),
                findings.stale(),
                violations.size(),
                cycle.unavailableMillis(),
                cycle.longestGapMillis(),
                (System.nanoTime() - begin) / 1e9,
                mover == null ? 0 : mover.moves());
    }

    private InjectedFault inject(CampaignFaultKind kind, Random random) throws Exception {
        if (layout.hasManyGroups()) {
            TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_MOVE_MILLIS));
        }
        InjectedFault fault = new FaultInjector(cluster, network, random, HOLD_MILLIS).inject(kind);
        boolean mayStopGroup = layout.hasManyGroups() && kind.affectsLargestMinority();
        return mayStopGroup
                ? new InjectedFault(
                        fault.startNanos(), fault.effectiveNanos(), fault.holdMillis(), false, fault.healer())
                : fault;
    }

    @Override
    public boolean isHealthy() {
        return healthy;
    }

    @Override
    public List<String> changedKeys() throws Exception {
        return finalValues.changedKeys(cluster);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        network.close();
    }
}
