package dev.huck.system.crash;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.Wire;
import dev.huck.system.campaign.Inflicted;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Injects power failures, kills and disk faults into a healthy cluster, and returns how to heal each fault. */
final class CrashFaults {
    /** How long a disk is frozen; longer than the maximum election timeout. */
    private static final int STALL_MILLIS = 4_000;

    private static final String FILLER = "x".repeat(64 * 1024);
    private static final int MOST_FILLERS = 1_000;

    private final CrashCluster cluster;
    private final int turn;
    private final List<String> violations = new ArrayList<>();

    /**
     * Prepares the injection of one fault.
     *
     * @param cluster a healthy cluster
     * @param turn how often this kind of fault has occurred, including this time; every third time, a later sync fails
     */
    CrashFaults(CrashCluster cluster, int turn) {
        this.cluster = cluster;
        this.turn = turn;
    }

    /** Returns a violation for each node that exited with the wrong code or without a clear reason. */
    List<String> violations() {
        return violations;
    }

    Inflicted inflict(CrashKind kind, Random random) throws Exception {
        NodeProcess leader = cluster.nodes().awaitLeader();
        List<NodeProcess> others = new ArrayList<>(cluster.nodes().others(leader));
        Collections.shuffle(others, random);
        List<NodeProcess> leaderFirst = new ArrayList<>(List.of(leader));
        leaderFirst.addAll(others);
        List<NodeProcess> any = new ArrayList<>(leaderFirst);
        Collections.shuffle(any, random);
        return switch (kind) {
            case POWER_ALL -> cut(any);
            case POWER_MINORITY -> cut(leaderFirst.subList(0, (leaderFirst.size() - 1) / 2));
            case POWER_ONE -> cut(any.subList(0, 1));
            case KILL -> kill(any);
            case SYNC_FAILURE -> failSync(any.get(0), random.nextBoolean());
            case FULL_DISK -> fill(any.get(0));
            case STALL -> stall(any.get(0));
            case KILL_STORE, REOPEN -> throw new IllegalArgumentException(kind.label() + " has no cluster");
        };
    }

    private boolean isServedWithout(int victims) {
        return 2 * victims < cluster.nodes().nodes().size();
    }

    private Inflicted cut(List<NodeProcess> victims) throws Exception {
        long begun = System.nanoTime();
        cluster.cut(victims);
        return new Inflicted(
                begun, System.nanoTime(), 0, isServedWithout(victims.size()), () -> cluster.restore(victims));
    }

    private Inflicted kill(List<NodeProcess> victims) throws Exception {
        long begun = System.nanoTime();
        CrashCluster.kill(victims);
        return new Inflicted(
                begun, System.nanoTime(), 0, isServedWithout(victims.size()), () -> CrashCluster.start(victims));
    }

    /**
     * Makes a sync fail: in rotation, a sync counted from the node's start, the sync of an append, and any sync of the
     * running log. Then cuts the node's power, so that all unsynced data is lost.
     */
    private Inflicted failSync(NodeProcess victim, boolean forEver) throws Exception {
        SyncFailure failure = new SyncFailure((turn + 2) / 3, forEver);
        int before = victim.complained().length();
        long begun = System.nanoTime();
        if (turn % 3 == 1) {
            CrashCluster.kill(List.of(victim));
            victim.through(failure.launcher(cluster.nextBoot())).launch();
        } else if (turn % 3 == 2) {
            failure.failAppend(victim);
        } else {
            failure.attach(victim);
        }
        return ended(victim, before, begun, "Input/output error|sync failed");
    }

    /** Waits for a node that must exit by itself with one of the given reasons, and then cuts the power of its disk. */
    private Inflicted ended(NodeProcess victim, int before, long begun, String why) throws Exception {
        int code = victim.awaitExit();
        String said = victim.complained().substring(before);
        if (code == 0 || code > 128 || said.lines().noneMatch(line -> line.matches("clone: .*(" + why + ").*"))) {
            violations.add(victim.address() + " ended with " + code + " and gave no clear reason:\n" + said);
        }
        cluster.disk(victim).cut();
        return new Inflicted(begun, System.nanoTime(), 0, isServedWithout(1), () -> cluster.restore(List.of(victim)));
    }

    private Inflicted fill(NodeProcess victim) throws Exception {
        NodeDisk disk = cluster.disk(victim);
        int before = victim.complained().length();
        long begun = System.nanoTime();
        disk.fill();
        for (int i = 0; victim.isAlive() && i < MOST_FILLERS; i++) {
            write("filler:" + i % 10);
        }
        return ended(victim, before, begun, "disk full");
    }

    /** Writes a large value through the leader, if there is a leader. */
    private void write(String key) throws Exception {
        for (NodeProcess node : cluster.nodes().alive()) {
            try (Wire wire = new Wire(node.host(), node.port(), 2_000)) {
                if ("OK".equals(wire.call("SET", key, FILLER))) {
                    return;
                }
            } catch (IOException e) {
                // This node is exiting or unreachable, so the next node is tried.
            }
        }
    }

    /** Freezes the node's disk, so that writes block for a time that the node cannot predict. */
    private Inflicted stall(NodeProcess victim) throws Exception {
        long begun = System.nanoTime();
        cluster.disk(victim).freeze();
        return new Inflicted(begun, System.nanoTime(), STALL_MILLIS, isServedWithout(1), () -> cluster.disk(victim)
                .thaw());
    }
}
