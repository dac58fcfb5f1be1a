package dev.huck.example.clone.migrate;

import dev.huck.common.HostPort;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * The masters of a Redis Cluster, as one node reports them in {@code CLUSTER NODES}.
 *
 * @param masters the masters that have slots, in the order of their first slots
 * @param ownMaster the ID of the node itself, or of its master if the node is a replica
 * @param isMovingSlots whether the node is migrating or importing a slot
 */
record RedisClusterView(List<Master> masters, String ownMaster, boolean isMovingSlots) {
    private static final int FIRST_SLOT_FIELD = 8;

    /**
     * A master with its slots.
     *
     * @param hostname the name that the master announces; empty for none
     * @param isMyself whether the master is the node that has answered
     */
    record Master(String id, HostPort address, String hostname, boolean isMyself, BitSet slots) {}

    /** Parses lines with the ID, {@code ip:port@port[,hostname]}, the flags, five more fields, and then the slots. */
    static RedisClusterView parse(String clusterNodes) {
        List<Master> masters = new ArrayList<>();
        String ownMaster = "";
        for (String line : clusterNodes.lines().toList()) {
            String[] fields = line.split(" ", -1);
            if (fields.length > 3 && fields[2].contains("myself")) {
                ownMaster = fields[3].equals("-") ? fields[0] : fields[3];
            }
            BitSet slots = new BitSet();
            for (int at = FIRST_SLOT_FIELD; at < fields.length; at++) {
                if (fields[at].matches("\\d+(-\\d+)?")) {
                    String[] ends = fields[at].split("-", -1);
                    slots.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
                }
            }
            if (!slots.isEmpty()) {
                String[] names = fields[1].split(",", -1);
                String address = names[0].split("@", -1)[0];
                int colon = address.lastIndexOf(':');
                masters.add(new Master(
                        fields[0],
                        new HostPort(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                        names.length > 1 ? names[1] : "",
                        fields[2].contains("myself"),
                        slots));
            }
        }
        masters.sort(Comparator.comparingInt(master -> master.slots().nextSetBit(0)));
        return new RedisClusterView(masters, ownMaster, clusterNodes.contains("->-") || clusterNodes.contains("-<-"));
    }

    /** Returns the slots of each master. A failover does not change the result. */
    List<BitSet> slots() {
        return masters.stream().map(Master::slots).toList();
    }

    int assignedSlots() {
        return slots().stream().mapToInt(BitSet::cardinality).sum();
    }
}
