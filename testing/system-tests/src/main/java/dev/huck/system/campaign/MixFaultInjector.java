package dev.huck.system.campaign;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Injects the faults that only a mix has, and checks the status while each lasts. */
final class MixFaultInjector {
    private static final int DAY = 86_400;

    /** A lasting fault lasts at least this long before anything is expected of the cluster. */
    private static final int LASTING_MILLIS = 6_000;

    /** The cluster tolerates one wrong clock at a time, and needs a while to see that a clock is right again. */
    private static final long CLOCK_GAP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Mix mix;
    private final MixCluster servers;
    private final ClusterProcesses cluster;
    private final PartitionableNetwork network;
    private final WallClocks clocks;
    private final MixFollowers followers;
    private final MixWriter writer;
    private final StatusChecker status;
    private final MixJournal journal;
    private long clockCorrectedNanos = System.nanoTime() - CLOCK_GAP_NANOS;

    MixFaultInjector(
            Mix mix,
            MixCluster servers,
            PartitionableNetwork network,
            WallClocks clocks,
            MixFollowers followers,
            MixWriter writer,
            MixJournal journal) {
        this.mix = mix;
        this.servers = servers;
        this.cluster = servers.processes();
        this.network = network;
        this.clocks = clocks;
        this.followers = followers;
        this.writer = writer;
        this.status = new StatusChecker(cluster, journal);
        this.journal = journal;
    }

    InjectedFault inject(CampaignFaultKind kind, Random random) throws Exception {
        FaultInjector general =
                new FaultInjector(cluster, network, random, MixCluster.MAX_ELECTION_TIMEOUT_MILLIS + 500);
        if (!kind.needsMix()) {
            InjectedFault fault = general.inject(kind);
            return mix.shards() > 0 && kind.affectsLargestMinority() ? fault.withoutMajority() : fault;
        }
        // The leader is the victim, the second node or the witness equally often.
        NodeProcess leader = cluster.awaitLeader();
        List<NodeProcess> nodes = new ArrayList<>(cluster.others(leader));
        Collections.shuffle(nodes, random);
        nodes.add(random.nextInt(3), leader);
        NodeProcess victim = nodes.get(0);
        NodeProcess second = nodes.get(1);
        NodeProcess witness = nodes.get(2);
        journal.note("victim " + victim.address() + ", second " + second.address() + ", witness " + witness.address()
                + ", leader " + leader.address());
        long begun = System.nanoTime();
        InjectedFault.Healer healer = switch (kind) {
            case WRONG_CLOCK -> wrongClock(victim, witness, random);
            case CUT_PAIR -> {
                network.cut(Set.of(victim), Set.of(second));
                yield brokenLink(victim, second, witness);
            }
            case LOSE_LARGE_PACKETS -> {
                network.loseLargePackets(victim, second);
                yield brokenLink(victim, second, witness);
            }
            case STALL_PEER -> {
                victim.pause();
                status.expectDown(witness, victim);
                writer.writeManyMegabytes(cluster.others(victim));
                status.stopIfAllowed(witness, List.of(victim));
                yield victim::resume;
            }
            case STALL_FOLLOWER -> {
                InjectedFault.Healer resume = followers.pauseOne(random);
                writer.writeManyMegabytes(nodes);
                yield resume;
            }
            case STALL_LOG -> stallLog(victim, witness);
            case LOSE_DISK -> {
                general.kill(List.of(victim));
                ShutdownCleanup.deleteRunFolder(victim.data());
                status.expectDown(witness, victim);
                yield () -> readmit(victim);
            }
            case MOVE_SHARDS -> {
                // The cycle's ReplicaMover works meanwhile.
                Thread.sleep(LASTING_MILLIS);
                yield () -> {};
            }
            case LARGE_TRANSACTION -> {
                writer.writeLargeTransaction(nodes);
                yield () -> {};
            }
            case RESTART -> {
                StatusChecker.awaitMayStop(victim);
                status.stopIfAllowed(victim, List.of());
                yield () -> {};
            }
            default -> throw new IllegalArgumentException(kind.label());
        };
        return new InjectedFault(begun, System.nanoTime(), 0, true, () -> {
            journal.note("heals");
            healer.heal();
        });
    }

    private InjectedFault.Healer wrongClock(NodeProcess victim, NodeProcess witness, Random random) throws Exception {
        TimeUnit.NANOSECONDS.sleep(clockCorrectedNanos + CLOCK_GAP_NANOS - System.nanoTime());
        int seconds = Mix.oneOf(random, 1, 1, -1) * Mix.oneOf(random, 1, 5, 20, 3_600, 30 * DAY, 1_000 * DAY);
        boolean restarts = random.nextInt(4) == 0;
        journal.note("the clock is off by " + seconds + " s" + (restarts ? ", from a restart on" : ""));
        if (restarts) {
            victim.kill();
        }
        clocks.set(victim, seconds);
        if (restarts) {
            victim.start();
        }
        // A leader stamps the entries, so its clock can do the most harm.
        if (random.nextInt(3) > 0) {
            makeLeader(victim, mix.shards() == 0 ? "default" : "shard-" + random.nextInt(mix.shards()));
        }
        Thread.sleep(LASTING_MILLIS);
        if (Math.abs(seconds) > 2) {
            status.expectProblem(witness, "clock", victim.address());
        }
        return () -> {
            clocks.set(victim, 0);
            clockCorrectedNanos = System.nanoTime();
        };
    }

    /** Asks every other node to hand a group over to this one. Only the leader can, and a refusal leaves the simpler case. */
    private void makeLeader(NodeProcess node, String group) throws Exception {
        MixCluster.awaitReady(node);
        for (NodeProcess other : cluster.others(node)) {
            try (RespTestClient wire = new RespTestClient(other.host(), other.port(), 20_000)) {
                wire.call("RAFT", "GROUP", "USE", group);
                journal.note("RAFT TRANSFER of " + group + ": " + wire.call("RAFT", "TRANSFER", node.address()));
            } catch (IOException e) {
                journal.note("RAFT TRANSFER of " + group + ": " + e);
            }
        }
    }

    private InjectedFault.Healer brokenLink(NodeProcess one, NodeProcess other, NodeProcess witness) throws Exception {
        Thread.sleep(LASTING_MILLIS);
        status.expectProblem(witness, "reach", one.address(), other.address());
        status.stopIfAllowed(witness, List.of());
        return network::heal;
    }

    /** The stop of another node gives the victim something to log. */
    private InjectedFault.Healer stallLog(NodeProcess victim, NodeProcess other) throws Exception {
        LogReader reader = servers.logReader(victim);
        StatusChecker.awaitMayStop(other);
        reader.stall();
        try {
            status.stopIfAllowed(other, List.of());
            StatusChecker.awaitWritable(
                    List.of(victim), "writes fail at " + victim.address() + ", whose log is not read,");
        } catch (AssertionError e) {
            journal.violation(e.getMessage());
        }
        return reader::resume;
    }

    private void readmit(NodeProcess node) throws Exception {
        String members = cluster.others(node).stream().map(NodeProcess::address).collect(Collectors.joining(","));
        node.markStderr("lost its disk");
        node.withoutOption("-j")
                .withOption("-j", members)
                .withoutOption("--join-timeout")
                .withOption("--join-timeout", Await.TIMEOUT.toSeconds() + "s");
        MixCluster.awaitReady(node.start("--readmit"));
    }
}
