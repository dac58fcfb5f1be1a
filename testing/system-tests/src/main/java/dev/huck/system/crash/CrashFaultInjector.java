package dev.huck.system.crash;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.system.campaign.InjectedFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Injects power failures, kills and disk faults into a healthy cluster, and returns how to heal each fault. */
final class CrashFaultInjector {
    /** How long a disk is frozen; longer than the maximum election timeout. */
    private static final int STALL_MILLIS = 4_000;

    private static final String FILLER = "x".repeat(64 * 1024);
    private static final int MAX_FILLER_WRITES = 1_000;

    private final PowerFailureCluster cluster;
    private final int occurrence;
    private final List<String> violations = new ArrayList<>();

    /**
     * Prepares the injection of one fault.
     *
     * @param cluster a healthy cluster
     * @param occurrence how often this kind of fault has occurred, including this time; every third time, a later sync fails
     */
    CrashFaultInjector(PowerFailureCluster cluster, int occurrence) {
        this.cluster = cluster;
        this.occurrence = occurrence;
    }

    /** Returns a violation for each node that exited with the wrong code or without a clear reason. */
    List<String> violations() {
        return violations;
    }

    InjectedFault inject(CrashKind kind, Random random) throws Exception {
        NodeProcess leader = cluster.nodes().awaitLeader();
        List<NodeProcess> others = new ArrayList<>(cluster.nodes().others(leader));
        Collections.shuffle(others, random);
        List<NodeProcess> leaderFirst = new ArrayList<>(List.of(leader));
        leaderFirst.addAll(others);
        List<NodeProcess> any = new ArrayList<>(leaderFirst);
        Collections.shuffle(any, random);
        return switch (kind) {
            case POWER_ALL -> cutPower(any);
            case POWER_MINORITY -> cutPower(leaderFirst.subList(0, (leaderFirst.size() - 1) / 2));
            case POWER_ONE -> cutPower(any.subList(0, 1));
            case KILL -> kill(any);
            case SYNC_FAILURE -> failSync(any.get(0), random.nextBoolean());
            case FULL_DISK -> fillDisk(any.get(0));
            case STALL -> stall(any.get(0));
            case KILL_STORE, REOPEN -> throw new IllegalArgumentException(kind.label() + " has no cluster");
        };
    }

    private boolean hasMajorityWithout(int victims) {
        return 2 * victims < cluster.nodes().nodes().size();
    }

    private InjectedFault cutPower(List<NodeProcess> victims) throws Exception {
        long begun = System.nanoTime();
        cluster.cutPower(victims);
        return new InjectedFault(
                begun, System.nanoTime(), 0, hasMajorityWithout(victims.size()), () -> cluster.restorePower(victims));
    }

    private InjectedFault kill(List<NodeProcess> victims) throws Exception {
        long begun = System.nanoTime();
        PowerFailureCluster.kill(victims);
        return new InjectedFault(
                begun,
                System.nanoTime(),
                0,
                hasMajorityWithout(victims.size()),
                () -> PowerFailureCluster.start(victims));
    }

    /**
     * Makes a sync fail: in rotation, a sync counted from the node's start, the sync of an append, and any sync of the
     * running log. Then cuts the node's power, so that all unsynced data is lost.
     */
    private InjectedFault failSync(NodeProcess victim, boolean permanent) throws Exception {
        SyncFailureInjector failure = new SyncFailureInjector((occurrence + 2) / 3, permanent);
        int before = victim.stderr().length();
        long begun = System.nanoTime();
        if (occurrence % 3 == 1) {
            PowerFailureCluster.kill(List.of(victim));
            victim.wrapWith(failure.launcher(cluster.newBootIdPrefix())).launch();
        } else if (occurrence % 3 == 2) {
            failure.failAppend(victim);
        } else {
            failure.attach(victim);
        }
        return awaitFatalExit(victim, before, begun, "Input/output error|sync failed");
    }

    /** Waits for a node that must exit by itself with one of the given reasons, and then cuts the power of its disk. */
    private InjectedFault awaitFatalExit(NodeProcess victim, int before, long begun, String reasonPattern)
            throws Exception {
        int code = victim.awaitExit();
        String stderr = victim.stderr().substring(before);
        if (code == 0
                || code > 128
                || stderr.lines().noneMatch(line -> line.matches("clone: .*(" + reasonPattern + ").*"))) {
            violations.add(victim.address() + " ended with " + code + " and gave no clear reason:\n" + stderr);
        }
        cluster.disk(victim).cutPower();
        return new InjectedFault(
                begun, System.nanoTime(), 0, hasMajorityWithout(1), () -> cluster.restorePower(List.of(victim)));
    }

    private InjectedFault fillDisk(NodeProcess victim) throws Exception {
        LoopDeviceDisk disk = cluster.disk(victim);
        int before = victim.stderr().length();
        long begun = System.nanoTime();
        disk.fill();
        for (int i = 0; victim.isAlive() && i < MAX_FILLER_WRITES; i++) {
            write("filler:" + i % 10);
        }
        return awaitFatalExit(victim, before, begun, "disk full");
    }

    /** Writes a large value through the leader, if there is a leader. */
    private void write(String key) throws Exception {
        for (NodeProcess node : cluster.nodes().alive()) {
            try (RespTestClient wire = new RespTestClient(node.host(), node.port(), 2_000)) {
                if ("OK".equals(wire.call("SET", key, FILLER))) {
                    return;
                }
            } catch (IOException e) {
                // This node is exiting or unreachable, so the next node is tried.
            }
        }
    }

    /** Freezes the node's disk, so that writes block for a time that the node cannot predict. */
    private InjectedFault stall(NodeProcess victim) throws Exception {
        long begun = System.nanoTime();
        cluster.disk(victim).freeze();
        return new InjectedFault(
                begun,
                System.nanoTime(),
                STALL_MILLIS,
                hasMajorityWithout(1),
                () -> cluster.disk(victim).thaw());
    }
}
