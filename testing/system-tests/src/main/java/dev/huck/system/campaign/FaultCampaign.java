package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.StateComparisons;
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
    private final PartitionableNetwork network;
    private final ClusterProcesses cluster;
    private final CheckedCycles cycles;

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
        this.cycles = new CheckedCycles(cluster, folder, violation -> System.out.println("  " + violation));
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
        CampaignFaultKind kind = fault(number);
        FaultCycle cycle = new FaultCycle(number, random -> inject(kind, random), cluster, cycleSeed, layout);
        return cycles.run(number, cycleSeed, kind, cycle, layout.hasManyGroups());
    }

    private InjectedFault inject(CampaignFaultKind kind, Random random) throws Exception {
        if (layout.hasManyGroups()) {
            TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_MOVE_MILLIS));
        }
        InjectedFault fault = new FaultInjector(cluster, network, random, HOLD_MILLIS).inject(kind);
        boolean mayStopGroup = layout.hasManyGroups() && kind.affectsLargestMinority();
        return mayStopGroup ? fault.withoutMajority() : fault;
    }

    @Override
    public boolean isHealthy() {
        return cycles.isHealthy();
    }

    @Override
    public List<String> changedKeys() throws Exception {
        return cycles.changedKeys();
    }

    @Override
    public List<String> divergences() throws IOException {
        return StateComparisons.alarms(cluster);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        network.close();
    }
}
