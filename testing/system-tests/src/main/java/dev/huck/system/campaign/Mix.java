package dev.huck.system.campaign;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What one seed draws: a cluster, what is attached to it, and its faults.
 *
 * @param seed the seed, which also fixes the victims of the faults and the moment of the restore
 * @param nodes the number of nodes
 * @param shards the number of shards; 0 for one group
 * @param clusterPorts whether the nodes have cluster ports, which some clients and the followers then use
 * @param zones whether the nodes are in three zones
 * @param heldProtocol the {@code --protocol-max} of a cluster that the release with this protocol has created; 0 for none
 * @param redis whether Redis is a replica of the cluster, or of its first shard
 * @param standbyShards the number of shards of the standby, 0 for one group, or {@link #NO_STANDBY}
 * @param backups whether the nodes share a backup folder
 * @param heapMegabytes the heap of each node
 * @param valueBytes the size of the largest values
 * @param moves whether replicas keep moving during kills, pauses and partitions
 * @param faults the faults, in the order of their injection
 */
record Mix(
        long seed,
        int nodes,
        int shards,
        boolean clusterPorts,
        boolean zones,
        int heldProtocol,
        boolean redis,
        int standbyShards,
        boolean backups,
        int heapMegabytes,
        int valueBytes,
        boolean moves,
        List<CampaignFaultKind> faults) {

    static final int NO_STANDBY = -1;

    /** Draws a mix that the manual supports. Only its faults depend on {@code allowed}. */
    static Mix draw(long seed, Set<CampaignFaultKind> allowed) {
        // The first numbers of a Random are alike for consecutive seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        int shards = oneOf(random, 0, 0, 0, 2, 3, 6);
        int nodes = shards == 0 ? oneOf(random, 3, 3, 3, 4, 5) : oneOf(random, 3, 3, 4, 4, 5);
        boolean clusterPorts = shards > 0 && random.nextInt(3) > 0;
        int held = oneOf(random, 0, 0, 0, 0, 6, 6);
        boolean redis = random.nextBoolean() && (shards == 0 || clusterPorts);
        int standby = oneOf(random, NO_STANDBY, NO_STANDBY, 0, shards);
        Mix mix = new Mix(
                seed,
                nodes,
                shards,
                clusterPorts,
                random.nextInt(3) == 0,
                held,
                redis,
                standby,
                random.nextInt(3) > 0,
                oneOf(random, 128, 192, 256),
                oneOf(random, 100, 10_000, 200_000, 2_000_000),
                random.nextBoolean() && shards > 0 && nodes > DataLayout.REPLICAS,
                new ArrayList<>());
        mix.drawFaults(random, allowed);
        return mix;
    }

    private void drawFaults(Random random, Set<CampaignFaultKind> allowed) {
        List<CampaignFaultKind> general = new ArrayList<>();
        List<CampaignFaultKind> special = new ArrayList<>();
        for (CampaignFaultKind kind : CampaignFaultKind.values()) {
            if (allowed.contains(kind) && fits(kind)) {
                // A wrong clock has the most variants, and may occur twice.
                (kind.needsMix() ? special : general)
                        .addAll(Collections.nCopies(kind == CampaignFaultKind.WRONG_CLOCK ? 2 : 1, kind));
            }
        }
        Collections.shuffle(general, random);
        Collections.shuffle(special, random);
        general.stream().limit(2).forEach(faults::add);
        special.stream().limit(3).forEach(faults::add);
        Collections.shuffle(faults, random);
    }

    private boolean fits(CampaignFaultKind kind) {
        return switch (kind) {
            case MOVE_SHARDS -> shards > 0 && nodes > DataLayout.REPLICAS;
            case STALL_FOLLOWER -> redis || hasStandby();
            // A cluster with groups and zones chooses its voters itself.
            case DEMOTE -> shards == 0 || !zones;
            default -> shards == 0 || !kind.removesNode();
        };
    }

    static int oneOf(Random random, int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    boolean hasStandby() {
        return standbyShards != NO_STANDBY;
    }

    DataLayout layout() {
        return new DataLayout(0, shards);
    }

    @Override
    public String toString() {
        return "nodes=" + nodes
                + layout().ledgerField()
                + (clusterPorts ? " cluster-ports" : "")
                + (zones ? " zones" : "")
                + (heldProtocol == 0 ? "" : " protocol-max=" + heldProtocol)
                + (redis ? " redis" : "")
                + (hasStandby() ? " standby" + (standbyShards == 0 ? "" : "-with-shards") : "")
                + (backups ? " backups" : "")
                + (moves ? " moves" : "")
                + " heap=" + heapMegabytes + "m values=" + valueBytes
                + " faults=" + CampaignFaultKind.labels(faults);
    }
}
