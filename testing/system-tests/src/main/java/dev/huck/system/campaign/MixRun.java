package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.StateComparisons;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/** One run of a mix: starts its processes, injects its faults under load, and checks what is left. */
final class MixRun {
    private final Mix mix;
    private final Path folder;
    private final MixJournal journal;
    private final Random random;
    private final List<CampaignFaultKind> faults;

    private MixRun(Mix mix, Path folder) throws IOException {
        this.mix = mix;
        this.folder = folder;
        this.journal = new MixJournal(folder);
        this.random = new Random(new SplittableRandom(~mix.seed()).nextLong());
        this.faults = new ArrayList<>(mix.faults());
    }

    /** Runs a mix with the programs of a checkout, in a folder that is emptied first, and returns the violations. */
    static List<String> run(Mix mix, Path checkout, Path folder) throws IOException, InterruptedException {
        ShutdownCleanup.deleteRunFolder(folder);
        MixRun run = new MixRun(mix, folder);
        run.journal.attempt("seed " + mix.seed(), () -> run.runWith(checkout));
        return run.journal.violations();
    }

    private void runWith(Path checkout) throws Exception {
        journal.note(mix.toString());
        WallClocks clocks = openClocks();
        try (PartitionableNetwork network = openNetwork();
                MixCluster servers = new MixCluster(mix, checkout, folder, network, clocks);
                MixFollowers followers = new MixFollowers(mix, servers, folder, journal);
                MixWriter writer = new MixWriter(mix, servers.processes(), journal)) {
            RestoreChecker backups = new RestoreChecker(mix, servers, journal);
            boolean started = journal.attempt("start", () -> {
                servers.start();
                followers.start();
                new StatusChecker(servers.processes(), journal).awaitClean();
                if (mix.backups()) {
                    backups.awaitArchived();
                }
                writer.start();
            });
            long begin = System.currentTimeMillis();
            MixFaultInjector injector = new MixFaultInjector(mix, servers, network, clocks, followers, writer, journal);
            CheckedCycles cycles = new CheckedCycles(servers.processes(), folder, journal::violation);
            if (!started || !injectFaults(servers, followers, injector, cycles)) {
                return;
            }
            writer.stop();
            long moment = begin + (long) (random.nextDouble() * (System.currentTimeMillis() - begin));
            journal.attempt("data", () -> checkData(servers.processes(), cycles, writer.writes()));
            journal.attempt("redis", followers::awaitRedisEqual);
            boolean standbyEqual = mix.hasStandby() && journal.attempt("standby", followers::awaitStandbyEqual);
            if (mix.backups() && random.nextInt(3) == 0) {
                journal.attempt("undoing FLUSHALL", () -> backups.undoFlush(writer.writes()));
            } else if (mix.backups()) {
                journal.attempt("restore", () -> backups.restoreTo(moment, writer.writes()));
            }
            if (standbyEqual) {
                journal.attempt("switch", followers::switchOver);
            }
            journal.attempt("end", new StatusChecker(servers.processes(), journal)::awaitClean);
            journal.attempt("comparison", () -> {
                servers.endHold();
                StateComparisons.alarms(servers.processes()).forEach(journal::violation);
            });
        }
    }

    private WallClocks openClocks() throws InterruptedException {
        try {
            return faults.contains(CampaignFaultKind.WRONG_CLOCK) ? new WallClocks(folder.resolve("clocks")) : null;
        } catch (IOException e) {
            journal.skipped("wrong clocks", "they need a C compiler: " + e.getMessage());
            faults.removeIf(CampaignFaultKind.WRONG_CLOCK::equals);
            return null;
        }
    }

    private PartitionableNetwork openNetwork() throws IOException {
        String missing = NamespaceNetwork.unavailableReason();
        if (missing == null) {
            return NamespaceNetwork.open();
        }
        if (faults.removeIf(CampaignFaultKind::isPartition)) {
            journal.skipped("partitions", missing);
        }
        return PartitionableNetwork.loopback();
    }

    /** Returns whether the cluster has recovered from every fault. */
    private boolean injectFaults(
            MixCluster servers, MixFollowers followers, MixFaultInjector injector, CheckedCycles cycles)
            throws InterruptedException {
        ClusterProcesses cluster = servers.processes();
        // About 40 commands a second leave the processor to the faults.
        WorkloadClient.Profile clients = new WorkloadClient.Profile(2_000, 300, 50, servers::clusterAddress);
        for (int i = 0; i < faults.size(); i++) {
            int number = i + 1;
            CampaignFaultKind kind = faults.get(i);
            long seed = random.nextLong();
            // RAFT CANSTOP, which the other faults check, does not cover replicas that are moving.
            boolean moves = kind == CampaignFaultKind.MOVE_SHARDS || (mix.moves() && !kind.needsMix());
            FaultCycle cycle = new FaultCycle(number, each -> injector.inject(kind, each), cluster, seed, mix.layout());
            boolean ended = journal.attempt("fault " + number + " " + kind.label(), () -> {
                journal.note("" + cycles.run(number, seed, kind, cycle.withClients(clients), moves));
                if (cycles.isHealthy()) {
                    followers.keepRedisAtMember();
                    new StatusChecker(cluster, journal).awaitClean();
                }
            });
            if (!ended || !cycles.isHealthy()) {
                return false;
            }
        }
        return true;
    }

    private void checkData(ClusterProcesses cluster, CheckedCycles cycles, List<TimedWrite> writes) throws Exception {
        cycles.changedKeys().stream().limit(5).forEach(key -> journal.violation("changed after its cycle: " + key));
        Polling.until("the cluster can't be read", () -> {
            Map<String, StoredValue> data = StoredValue.readAll(cluster.awaitLeader());
            journal.note(data.size() + " keys, " + writes.size() + " timed writes");
            TimedWrite.check(writes, data, TimedWrite.NEVER, TimedWrite.NEVER).forEach(journal::violation);
            return null;
        });
        for (int i = 0; i < StatusChecker.KEYS_FOR_ALL_SHARDS; i++) {
            NodeProcess node = cluster.nodes().get(i % cluster.nodes().size());
            long expiry = Instant.now().getEpochSecond() + 60;
            Object written = node.askWithRetry("SET", "fresh:" + i, "kept", "EXAT", expiry);
            Object read = node.askWithRetry("GET", "fresh:" + i);
            if (!"kept".equals(read) && Instant.now().getEpochSecond() < expiry - 2) {
                journal.violation("SET with EXAT now+60 answered " + written + ", and then GET answered " + read);
            }
            // A key that expires later would disturb the comparison with the followers.
            node.askWithRetry("DEL", "fresh:" + i);
        }
    }
}
