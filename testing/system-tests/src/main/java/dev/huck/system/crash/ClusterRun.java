package dev.huck.system.crash;

import dev.huck.raft.api.Durability;
import dev.huck.system.campaign.Call;
import dev.huck.system.campaign.Call.Outcome;
import dev.huck.system.campaign.Cycle;
import dev.huck.system.campaign.CycleRunner;
import dev.huck.system.campaign.History;
import dev.huck.system.campaign.HistoryCheck;
import dev.huck.system.campaign.Inflicted;
import dev.huck.system.campaign.Settled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Repeatedly crashes the nodes or disks of a cluster under load, and checks the history after each crash. */
final class ClusterRun implements CycleRunner<Figures> {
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
    private final CrashCluster cluster;
    private final Settled settled = new Settled();
    private boolean whole = true;
    private Inflicted last;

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
    ClusterRun(
            List<CrashKind> kinds, Durability durability, int size, int loadMillis, Path folder, CrashCluster cluster) {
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
    public boolean isWhole() {
        return whole;
    }

    @Override
    public Figures run(int number, long seed) throws Exception {
        long begin = System.nanoTime();
        CrashKind kind = kinds.get((number - 1) % kinds.size());
        CrashFaults faults = new CrashFaults(cluster, (number - 1) / kinds.size() + 1);
        Inflicted.Cause cause = random -> {
            TimeUnit.MILLISECONDS.sleep(loadMillis);
            last = faults.inflict(kind, random);
            return last;
        };
        Cycle cycle = new Cycle(number, cause, cluster.nodes(), seed);
        cycle.run();
        whole = cycle.isWhole();
        History history = cycle.history();
        List<String> violations = new ArrayList<>(cycle.violations());
        violations.addAll(faults.violations());
        long lost = 0;
        long window = 0;
        if (whole) {
            settled.read(cluster.nodes(), history);
            if (kind == CrashKind.POWER_ALL && durability != Durability.HIGH) {
                LossWindow missing = LossWindow.of(history.calls(), last.begun(), last.complete());
                violations.addAll(missing.violations());
                lost = missing.lost();
                window = missing.millis();
                if (durability == Durability.MEDIUM && window > MEDIUM_WINDOW_MILLIS) {
                    violations.add("lost at medium: a write acknowledged " + window + " ms before the power cut");
                }
            } else {
                HistoryCheck.Findings findings = HistoryCheck.check(history.calls());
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
        List<Call> calls = history.calls();
        return new Figures()
                .with("cycle", number)
                .with("operations", calls.size())
                .with("acknowledged", count(calls, Call::isAcknowledgedWrite))
                .with("unknown", count(calls, call -> call.outcome() == Outcome.UNKNOWN))
                .with("lost", lost)
                .with(Figures.VIOLATIONS, violations.size())
                .with("lost-window-ms", window)
                .with("unavailable-ms", cycle.unavailableMillis())
                .with("cycle-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
    }

    private static long count(List<Call> calls, java.util.function.Predicate<Call> which) {
        return calls.stream().filter(which).count();
    }

    @Override
    public List<String> changed() throws Exception {
        return kinds.contains(CrashKind.POWER_ALL) && durability != Durability.HIGH
                ? List.of()
                : settled.changed(cluster.nodes());
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
