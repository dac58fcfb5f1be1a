package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimLog;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Injects disk faults. Only one disk at a time is damaged permanently, so that the cluster can keep its guarantees. */
final class DiskFaultInjector {
    private static final long MILLI = 1_000_000L;
    /** A hang that lasts until the disks are repaired at the end of all faults. */
    private static final long UNTIL_HEALED_NANOS = 3_600_000 * MILLI;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimOperator operator;

    DiskFaultInjector(SimWorld world, SimCluster cluster, SimOperator operator) {
        this.operator = operator;
        this.world = world;
        this.cluster = cluster;
    }

    boolean hang(SimHost host, SimRandom random) {
        long nanos = 1_000 * MILLI + random.nextLong(19_000 * MILLI);
        host.diskFaults().hang(random.nextInt(5) == 0 ? UNTIL_HEALED_NANOS : nanos);
        return host.isUp();
    }

    boolean failWrite(SimHost host) {
        if (!cluster.allowWriteFailure(host)) {
            return false;
        }
        host.diskFaults().failChange();
        return host.isUp();
    }

    boolean failSync(SimHost host, SimRandom random) {
        if (!cluster.allowWriteFailure(host)) {
            return false;
        }
        host.diskFaults()
                .failSync(random.nextInt(3) == 0 ? IoCrashInjector.SyncTarget.FILE : IoCrashInjector.SyncTarget.LOG);
        return host.isUp();
    }

    boolean failPermanently(SimHost host, SimRandom random) {
        if (cluster.down() == 0) {
            host.diskFaults().failPermanently();
            world.scheduleIn(
                    random.nextLong(20_000 * MILLI),
                    SimEvent.EventType.FAULT,
                    host.number(),
                    () -> host.diskFaults().repair());
            return true;
        }
        return false;
    }

    boolean fill(SimHost host, SimRandom random) {
        host.diskFaults().fill(world.now() + random.nextLong(6_000 * MILLI));
        return host.isUp();
    }

    /**
     * Damages one of several intact snapshots, or one of the two copies of the node file, which the next start repairs.
     * Sometimes damages all snapshots, both copies, or the tables on disk.
     */
    boolean rot(SimHost host, SimRandom random) {
        if (!host.isUp() || !operator.areOthersIntact(host)) {
            return false;
        }
        if (host.stateFolder().hasTables() && random.nextBoolean()) {
            world.trace(host.number(), "its tables rot");
            host.stateFolder().rotTables();
            return true;
        }
        List<String> snapshots = host.intactSnapshots();
        boolean all = random.nextInt(4) == 0;
        boolean rots = true;
        if ((all ? !snapshots.isEmpty() : snapshots.size() > 1) && random.nextBoolean()) {
            for (String name : all ? snapshots : List.of(snapshots.get(random.nextInt(snapshots.size())))) {
                rotFile(host, name, random);
            }
        } else if (host.disk().durableNames("").contains("node")) {
            rotNodeFile(host, host.rottenCopy(random), random);
            // A node without its node file is wiped at its next start, when a group may depend on that node.
            if (all && cluster.application().mayDropGroups()) {
                rotNodeFile(host, 1 - host.rottenCopy(random), random);
            }
            host.rot();
        } else {
            rots = false;
        }
        if (all) {
            restartLater(host, random);
        }
        return rots;
    }

    /** Damages the snapshot that a host would send, if the host has another intact one. */
    void rotNewestSnapshot(SimHost host, SimRandom random) {
        if (host.isUp() && host.intactSnapshots().size() > 1 && operator.areOthersIntact(host)) {
            rotFile(
                    host,
                    Collections.max(host.intactSnapshots(), Comparator.comparingLong(SimHost::snapshotIndex)),
                    random);
        }
    }

    private void rotFile(SimHost host, String name, SimRandom random) {
        world.trace(host.number(), "its file " + name + " rots");
        host.disk().rot(name, 0, Integer.MAX_VALUE, random);
    }

    private void rotNodeFile(SimHost host, int copy, SimRandom random) {
        int half = host.disk().length("node") / 2;
        world.trace(host.number(), "copy " + copy + " of its node file rots");
        host.disk().rot("node", copy * half, (copy + 1) * half, random);
    }

    /** Damages a synced entry of the log, or cuts off the end of the log. */
    boolean rotLog(SimHost host, SimRandom random) {
        if (!host.isUp() || !operator.areOthersIntact(host)) {
            return false;
        }
        if (random.nextInt(3) == 0) {
            return rotNewest(random, 1_000);
        }
        boolean rots = random.nextInt(4) > 0;
        boolean does = rots ? host.log().rot(random) : host.log().cutOff();
        if (does) {
            world.trace(host.number(), rots ? "an entry of its log rots" : "its log is cut off");
            restartLater(host, random);
        }
        return does;
    }

    /**
     * Damages the newest committed entry on all nodes but the leader, and stops the leader for a while. Nodes that
     * never had the entry must not be elected meanwhile. The fault is retried until the cluster is in a suitable state.
     */
    private boolean rotNewest(SimRandom random, int retriesLeft) {
        SimHost leader = cluster.leader();
        if (leader == null
                || leader.isDamaged()
                || leader.mayHaveLostEntries()
                || leader.hasPendingFailure()
                || !operator.areOthersIntact(leader)) {
            return false;
        }
        ConsensusView core = cluster.core(leader);
        if (core == null) {
            return false;
        }
        if (core.configuration().member(core.storeId()) == null) {
            return false;
        }
        long newest = core.commitIndex();
        long term = core.termAt(newest);
        List<SimHost> others =
                cluster.hosts().stream().filter(host -> host != leader).toList();
        List<SimHost> holders = others.stream()
                .filter(host -> newest > host.log().base().index() && host.log().holdsDurably(newest, term))
                .toList();
        boolean lacked =
                leader.log().holdsDurably(newest, term) // The leader's disk may lag behind the followers' disks.
                        && others.stream().anyMatch(host -> host.log().last().index() < newest);
        // A lost entry is identified by the entry after it, so only a node that has both entries can provide it.
        boolean canHelp = holders.stream().allMatch(host -> isNextOn(host, leader, newest));
        if (holders.isEmpty() || !lacked || !canHelp) {
            if (retriesLeft > 0) {
                world.scheduleIn(
                        MILLI, SimEvent.EventType.FAULT, leader.number(), () -> rotNewest(random, retriesLeft - 1));
            }
            return false;
        }
        cluster.crash(leader, false);
        cluster.startIn(random.nextLong(8_000 * MILLI), leader);
        for (SimHost host : holders) {
            world.trace(host.number(), "entry " + newest + " of its log rots");
            host.log().rot(newest);
            cluster.crash(host, false);
            cluster.startIn(random.nextLong(50 * MILLI), host);
        }
        return true;
    }

    private static boolean isNextOn(SimHost holder, SimHost helper, long index) {
        SimLog log = holder.log();
        return log.last().index() <= index
                || helper.log().holdsDurably(index + 1, log.get(index + 1).term());
    }

    /**
     * Damages a different synced entry on each node and restarts all nodes: no log is complete, but every entry
     * survives somewhere. This is only done if all nodes can request entries from their peers.
     */
    boolean scatterRot(SimRandom random) {
        return scatterRot(false, random);
    }

    /** Like {@link #scatterRot(SimRandom)}, but the neighbours of some damaged entries do not reveal their terms. */
    void scatterRotAroundTermStart(SimRandom random) {
        scatterRot(true, random);
    }

    private boolean scatterRot(boolean isAtTermStart, SimRandom random) {
        List<SimHost> hosts = cluster.hosts();
        long from = 0;
        long to = Long.MAX_VALUE;
        for (SimHost host : hosts) {
            from = Math.max(from, host.log().base().index());
            to = Math.min(to, host.log().durableLast());
        }
        boolean isWhole = cluster.health().isFullyHealthy()
                && !cluster.corruption()
                        .affectsAnyHost() // The corrupted node might be the only source of an entry that the other
                // nodes lose.
                && hosts.stream()
                        .noneMatch(host -> host.mayHaveLostEntries()
                                || host.hasPendingFailure()
                                || host.lacksSnapshot()
                                || cluster.core(host) == null);
        if (!isWhole || hosts.size() < 3 || to - from < hosts.size()) {
            return false;
        }
        // Sometimes the damaged entries are adjacent, so that a node lacks the entry that follows the one that another
        // node lacks.
        long distance = isAtTermStart || random.nextBoolean() ? 1 : (to - from) / hosts.size();
        long index = from + 1 + random.nextLong(to - from - distance * (hosts.size() - 1));
        if (isAtTermStart) {
            long start = termStart(hosts.get(0).log(), from + 1, to);
            index = Math.max(from + 1, Math.min(start - random.nextInt(hosts.size()), to - hosts.size() + 1));
        }
        for (SimHost host : hosts) {
            host.log().rot(index);
            world.trace(host.number(), "entry " + index + " of its log rots");
            index += distance;
        }
        for (SimHost host : hosts) {
            cluster.crash(host, false);
            cluster.startIn(random.nextLong(1_000 * MILLI), host);
        }
        return true;
    }

    /** Returns the first entry in a range that has the term of the range's last entry. */
    private static long termStart(SimLog log, long first, long last) {
        long start = last;
        while (start > first && log.get(start - 1).term() == log.get(last).term()) {
            start--;
        }
        return start;
    }

    /** Restarts the node later, in case no read finds the damage while it runs. */
    private void restartLater(SimHost host, SimRandom random) {
        world.scheduleIn(random.nextLong(5_000 * MILLI), SimEvent.EventType.FAULT, host.number(), () -> {
            if (host.isDamaged()) {
                cluster.crash(host, false);
                cluster.startIn(20 * MILLI, host);
            }
        });
    }
}
