package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Runs fault cycles on one cluster, and checks the history of each. */
final class CheckedCycles {
    private final ClusterProcesses cluster;
    private final Path folder;
    private final Consumer<String> report;
    private final FinalValueChecker finalValues = new FinalValueChecker();
    private boolean healthy = true;

    /**
     * @param folder where histories with violations are kept
     * @param report gets each violation, and then the path of the history
     */
    CheckedCycles(ClusterProcesses cluster, Path folder, Consumer<String> report) {
        this.cluster = cluster;
        this.folder = folder;
        this.report = report;
    }

    FaultCycleResult run(int number, long cycleSeed, CampaignFaultKind kind, FaultCycle cycle, boolean movesReplicas)
            throws Exception {
        long begin = System.nanoTime();
        if (kind == CampaignFaultKind.PAUSE_MAJORITY) {
            cycle.expectNoReadsDuringFault();
        }
        ReplicaMover mover = movesReplicas ? new ReplicaMover(cluster, ~cycleSeed) : null;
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
        // A cluster that has not recovered gets no final reads, which need not be said for each key.
        findings.violations().stream()
                .filter(violation -> healthy || !violation.endsWith(HistoryChecker.NO_FINAL_READ))
                .forEach(violations::add);
        if (!violations.isEmpty()) {
            Path kept = folder.resolve("histories").resolve("cycle-" + number + ".tsv");
            history.write(kept);
            violations.forEach(report);
            report.accept("history: " + kept);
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

    /** Whether the cluster recovered from the last fault. */
    boolean isHealthy() {
        return healthy;
    }

    /** Returns the keys whose values have changed since the end of the cycle that wrote them. */
    List<String> changedKeys() throws Exception {
        return finalValues.changedKeys(cluster);
    }
}
