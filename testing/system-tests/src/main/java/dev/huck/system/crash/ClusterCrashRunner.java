package dev.huck.system.crash;

import dev.huck.harness.StateComparisons;
import dev.huck.raft.api.Durability;
import dev.huck.system.campaign.FaultCycle;
import dev.huck.system.campaign.FaultCycleRunner;
import dev.huck.system.campaign.FinalValueChecker;
import dev.huck.system.campaign.HistoryChecker;
import dev.huck.system.campaign.InjectedFault;
import dev.huck.system.campaign.OperationHistory;
import dev.huck.system.campaign.RecordedOperation;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Repeatedly crashes the nodes or disks of a cluster under load, and checks the history after each crash. */
final class ClusterCrashRunner implements FaultCycleRunner<CrashCycleMetrics> {
    /**
     * The longest loss allowed at medium durability: the log is synced every second, and on a busy machine a sync may
     * take another second.
     */
    private static final long MEDIUM_WINDOW_MILLIS = 2_000;

    private final List<CrashKind> kinds;
    private final Durability durability;
    private final int size;
    private final int loadMillis;
    private final Path folder;
    private final PowerFailureCluster cluster;
    private final FinalValueChecker finalValues = new FinalValueChecker();
    private boolean healthy = true;
    private InjectedFault lastFault;

    /**
     * Prepares a run without starting any node.
     *
     * @param kinds the faults to inject, in rotation
     * @param durability decides whether acknowledged writes may be lost when all nodes lose power
     * @param size the number of nodes
     * @param loadMillis how long clients write before each fault
     * @param folder the folder for histories with violations
     * @param cluster a cluster that has no nodes yet
     */
    ClusterCrashRunner(
            List<CrashKind> kinds,
            Durability durability,
            int size,
            int loadMillis,
            Path folder,
            PowerFailureCluster cluster) {
        this.kinds = List.copyOf(kinds);
        this.durability = durability;
        this.size = size;
        this.loadMillis = loadMillis;
        this.folder = folder;
        this.cluster = cluster;
    }

    @Override
    public void start() throws Exception {
        cluster.start(size);
    }

    @Override
    public boolean isHealthy() {
        return healthy;
    }

    @Override
    public CrashCycleMetrics run(int number, long seed) throws Exception {
        long begin = System.nanoTime();
        CrashKind kind = kinds.get((number - 1) % kinds.size());
        CrashFaultInjector faults = new CrashFaultInjector(cluster, (number - 1) / kinds.size() + 1);
        InjectedFault.Injector cause = random -> {
            TimeUnit.MILLISECONDS.sleep(loadMillis);
            lastFault = faults.inject(kind, random);
            return lastFault;
        };
        FaultCycle cycle = new FaultCycle(number, cause, cluster.nodes(), seed);
        cycle.run();
        healthy = cycle.isHealthy();
        OperationHistory history = cycle.history();
        List<String> violations = new ArrayList<>(cycle.violations());
        violations.addAll(faults.violations());
        long lost = 0;
        long window = 0;
        if (healthy) {
            finalValues.recordFinalReads(cluster.nodes(), history);
            if (kind == CrashKind.POWER_ALL && durability != Durability.HIGH) {
                WriteLossWindow missing =
                        WriteLossWindow.of(history.calls(), lastFault.startNanos(), lastFault.effectiveNanos());
                violations.addAll(missing.violations());
                lost = missing.lost();
                window = missing.millis();
                if (durability == Durability.MEDIUM && window > MEDIUM_WINDOW_MILLIS) {
                    violations.add("lost at medium: a write acknowledged " + window + " ms before the power cut");
                }
            } else {
                HistoryChecker.CheckResult findings = HistoryChecker.check(history.calls());
                violations.addAll(findings.violations());
                lost = findings.lost();
            }
        }
        if (!violations.isEmpty()) {
            Path kept = folder.resolve("histories").resolve(kind.label() + "-" + number + ".tsv");
            history.write(kept);
            violations.forEach(violation -> System.out.println("  " + violation));
            System.out.println("  history: " + kept);
        }
        List<RecordedOperation> calls = history.calls();
        return new CrashCycleMetrics()
                .with("cycle", number)
                .with("operations", calls.size())
                .with("acknowledged", count(calls, RecordedOperation::isAcknowledgedWrite))
                .with("unknown", count(calls, call -> call.outcome() == Completion.UNKNOWN))
                .with("lost", lost)
                .with(CrashCycleMetrics.VIOLATIONS, violations.size())
                .with("lost-window-ms", window)
                .with("unavailable-ms", cycle.unavailableMillis())
                .with("cycle-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
    }

    private static long count(List<RecordedOperation> calls, java.util.function.Predicate<RecordedOperation> which) {
        return calls.stream().filter(which).count();
    }

    @Override
    public List<String> changedKeys() throws Exception {
        return kinds.contains(CrashKind.POWER_ALL) && durability != Durability.HIGH
                ? List.of()
                : finalValues.changedKeys(cluster.nodes());
    }

    @Override
    public List<String> divergences() throws IOException {
        return StateComparisons.alarms(cluster.nodes());
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
