package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.world.SimEvent.EventType;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;

/** Injects network partitions by cutting single directions of links for a while. */
final class NetworkPartitions {
    private static final long MILLI = 1_000_000L;

    private final SimWorld world;
    private final SimCluster cluster;
    private boolean over;

    NetworkPartitions(SimWorld world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
    }

    /** Stops cutting and restoring links. */
    void stop() {
        over = true;
    }

    /** Cuts some links for a while; a quarter of the cuts are intermittent. */
    boolean cut(SimHost one, SimRandom random) {
        List<int[]> links = links(one.number(), random);
        int flips = random.nextInt(4) == 0 ? 2 * random.nextInt(4) : 0;
        long lasting = 200 * MILLI + random.exponential(1_200 * MILLI);
        if (world.isTraced()) {
            StringBuilder text = new StringBuilder("cuts");
            links.forEach(
                    link -> text.append(" n").append(link[0] + 1).append(">n").append(link[1] + 1));
            world.trace(-1, text.toString());
        }
        flip(links, true, flips, lasting);
        return !links.isEmpty();
    }

    /** Disconnects the leader and delivers only old frames to it, long enough for the others to elect another one. */
    boolean isolateLeaderAndReplay(SimRandom random) {
        SimHost leader = cluster.leader();
        if (leader == null) {
            return false;
        }
        long lasting = 1_000 * MILLI + random.nextLong(2_000 * MILLI);
        world.trace(leader.number(), "is cut off and receives only old frames");
        isolate(List.of(leader), lasting);
        cluster.network().replay(leader, lasting);
        return true;
    }

    /** Disconnects some hosts from all others for a while. */
    void isolate(List<SimHost> hosts, long lasting) {
        List<int[]> links = new ArrayList<>();
        for (SimHost host : hosts) {
            for (SimHost other : cluster.hosts()) {
                if (!hosts.contains(other)) {
                    links.add(new int[] {host.number(), other.number()});
                    links.add(new int[] {other.number(), host.number()});
                }
            }
        }
        flip(links, true, 0, lasting);
    }

    /**
     * Stalls some or all links of one node for a while, and then delivers the delayed frames at once; sometimes one
     * link after the other.
     */
    boolean clog(SimHost one, SimRandom random) {
        int size = cluster.hosts().size();
        boolean all = random.nextBoolean();
        long begin = world.now();
        long step = random.nextBoolean() ? 0 : random.nextLong(500 * MILLI);
        world.trace(one.number(), "has clogged links");
        boolean any = false;
        for (int other = 0; other < size; other++) {
            if (other == one.number() || !(all || random.nextBoolean())) {
                continue;
            }
            any = true;
            // The links reopen one after the other (FoundationDB's "swizzle").
            begin += step;
            long until = world.now() + cluster.capToFaultPhase(begin - world.now() + random.nextLong(5_000 * MILLI));
            int direction = random.nextInt(3);
            if (direction != 0) {
                cluster.network().clog(one.number(), other, until);
            }
            if (direction != 1) {
                cluster.network().clog(other, one.number(), until);
            }
        }
        return any;
    }

    private void flip(List<int[]> links, boolean isCut, int flips, long lasting) {
        links.forEach(link -> cluster.network().cut(link[0], link[1], isCut));
        if (isCut || flips > 0) {
            world.scheduleIn(lasting / (flips + 1) + 1, EventType.FAULT, 2, () -> {
                if (!over) {
                    flip(links, !isCut, flips - 1, lasting);
                }
            });
        }
    }

    /** Returns the nodes' numbers in random order. */
    private static int[] shuffledNodes(int size, SimRandom random) {
        int[] shuffledNodes = new int[size];
        for (int i = 0; i < size; i++) {
            int other = random.nextInt(i + 1);
            shuffledNodes[i] = shuffledNodes[other];
            shuffledNodes[other] = i;
        }
        return shuffledNodes;
    }

    /** Returns the one-way links that a partition cuts. */
    private List<int[]> links(int one, SimRandom random) {
        int size = cluster.hosts().size();
        int kind = random.nextInt(8);
        int[] place = shuffledNodes(size, random);
        boolean[] side = new boolean[size];
        for (int i = 0; i < size; i++) {
            side[i] = random.nextBoolean();
        }
        List<int[]> links = new ArrayList<>();
        for (int from = 0; from < size; from++) {
            for (int to = 0; to < size; to++) {
                boolean cut = switch (kind) {
                    case 0 -> from == one || to == one;
                    case 1 -> from == one; // one node can't send
                    case 2 -> to == one; // one node can't receive
                    case 3 -> side[from] != side[to];
                    case 4 ->
                        side[from] != side[to] && from != one && to != one; // two halves, connected by one bridge node
                    case 5 -> Math.abs(place[from] - place[to]) != 1; // a chain: each node reaches only its neighbours
                    case 6 -> (place[from] + 1) % size != place[to] && (place[to] + 1) % size != place[from]; // a ring
                    default -> from != one && to != one; // a star: only the centre node still reaches a quorum
                };
                if (cut && from != to) {
                    links.add(new int[] {from, to});
                }
            }
        }
        return links;
    }
}
