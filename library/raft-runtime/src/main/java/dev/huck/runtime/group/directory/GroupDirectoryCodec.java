package dev.huck.runtime.group.directory;

import dev.huck.raft.api.admin.RestorePoint;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Writes the {@link GroupDirectory} to snapshots, and reads it. */
public final class GroupDirectoryCodec {
    /** The tag byte that precedes the directory in a snapshot. Other sections of a snapshot have other tags. */
    public static final byte FORMAT = 5;

    /** The tag of a directory that uses the additions of protocol 5. Any other directory keeps the older format. */
    private static final byte EXTENDED_FORMAT = 7;

    /** The tag of an extended directory that ends with the leases of former groups. */
    private static final byte LEASES_FORMAT = 'F';

    private static final List<ReplicaRecord.State> STATES = List.of(ReplicaRecord.State.values());

    private GroupDirectoryCodec() {}

    /** Whether a tag byte begins a directory. */
    public static boolean isTag(int tag) {
        return tag == FORMAT || tag == EXTENDED_FORMAT || tag == LEASES_FORMAT;
    }

    /** Writes nothing for a directory that was never used, so that builds without groups can read the snapshot. */
    public static void write(GroupDirectory directory, DataOutput out) throws IOException {
        if (!directory.isInUse() && directory.nodes().isEmpty()) {
            return;
        }
        boolean hasLeases = !directory.leases().isEmpty();
        boolean isExtended = hasLeases
                || !directory.nodes().isEmpty()
                || directory.shards().clusterPorts().values().stream().anyMatch(ports -> ports.count() > 1)
                || directory.groups().values().stream()
                        .anyMatch(group -> group.replacedId() != 0 || group.source() != null);
        out.writeByte(hasLeases ? LEASES_FORMAT : isExtended ? EXTENDED_FORMAT : FORMAT);
        out.writeLong(directory.nextId());
        out.writeBoolean(directory.isRebalancing());
        out.writeLong(directory.cancellations());
        writeNames(directory.drained(), out);
        write(directory.shards(), isExtended, out);
        if (isExtended) {
            writeNodes(directory.nodes(), out);
        }
        out.writeInt(directory.groups().size());
        for (GroupRecord group : directory.groups().values()) {
            write(group, out);
            if (isExtended) {
                out.writeLong(group.replacedId());
                write(group.source(), out);
            }
        }
        if (hasLeases) {
            writeNames(directory.leases().keySet(), out);
            for (FormerLeases former : directory.leases().values()) {
                out.writeLong(former.seconds());
                out.writeLong(former.end());
            }
        }
    }

    private static void writeNodes(SortedMap<String, NodeAttributes> nodes, DataOutput out) throws IOException {
        writeNames(nodes.keySet(), out);
        for (NodeAttributes node : nodes.values()) {
            out.writeUTF(node.zone());
            out.writeInt(node.leaderPriority());
            out.writeBoolean(node.isLearner());
        }
    }

    private static SortedMap<String, NodeAttributes> readNodes(DataInput in) throws IOException {
        SortedMap<String, NodeAttributes> nodes = new TreeMap<>();
        for (String node : readNames(in)) {
            nodes.put(node, new NodeAttributes(in.readUTF(), in.readInt(), in.readBoolean()));
        }
        return nodes;
    }

    private static void write(ShardTable shards, boolean isExtended, DataOutput out) throws IOException {
        out.writeLong(shards.version());
        out.writeInt(shards.count());
        for (long version : shards.synced()) {
            out.writeLong(version);
        }
        out.writeInt(shards.shardsPerNode());
        writeNames(shards.clusterPorts().keySet(), out);
        for (ClusterPorts ports : shards.clusterPorts().values()) {
            out.writeInt(ports.first());
            if (isExtended) {
                out.writeInt(ports.count());
            }
        }
    }

    private static ShardTable readShards(boolean isExtended, DataInput in) throws IOException {
        long version = in.readLong();
        List<Long> synced = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            synced.add(in.readLong());
        }
        int shardsPerNode = in.readInt();
        SortedMap<String, ClusterPorts> ports = new TreeMap<>();
        for (String node : readNames(in)) {
            ports.put(node, new ClusterPorts(in.readInt(), isExtended ? in.readInt() : 1));
        }
        return new ShardTable(version, synced, shardsPerNode, ports);
    }

    private static void write(GroupRecord group, DataOutput out) throws IOException {
        out.writeLong(group.id());
        out.writeUTF(group.name());
        out.writeUTF(group.kind());
        out.writeLong(group.clusterId());
        out.writeBoolean(group.isReady());
        writeNames(group.nodes(), out);
        out.writeBoolean(group.placement().isPinned());
        out.writeLong(group.placement().version());
        out.writeInt(group.placement().missing());
        out.writeUTF(group.leader().node());
        out.writeLong(group.leader().term());
        out.writeUTF(group.leader().preferred());
        out.writeInt(group.replicas().size());
        for (ReplicaRecord replica : group.replicas()) {
            out.writeLong(replica.number());
            out.writeUTF(replica.node());
            out.writeByte(STATES.indexOf(replica.state()));
            out.writeLong(replica.storeId());
        }
    }

    private static void write(@Nullable RestoreSource source, DataOutput out) throws IOException {
        out.writeBoolean(source != null);
        if (source != null) {
            out.writeUTF(source.path());
            out.writeLong(source.before().index());
            out.writeInt(source.before().ordinal());
            out.writeInt(source.awaitedNodes());
        }
    }

    private static @Nullable RestoreSource readSource(DataInput in) throws IOException {
        return in.readBoolean()
                ? new RestoreSource(in.readUTF(), new RestorePoint.Position(in.readLong(), in.readInt()), in.readInt())
                : null;
    }

    /** Writes the names of nodes or groups, after their number. */
    public static void writeNames(Collection<String> names, DataOutput out) throws IOException {
        out.writeInt(names.size());
        for (String name : names) {
            out.writeUTF(name);
        }
    }

    /** Reads a directory; the caller has already read the tag byte. */
    public static GroupDirectory read(int tag, DataInput in) throws IOException {
        boolean isExtended = tag != FORMAT;
        long nextId = in.readLong();
        boolean isRebalancing = in.readBoolean();
        long cancellations = in.readLong();
        SortedSet<String> drained = new TreeSet<>(readNames(in));
        ShardTable shards = readShards(isExtended, in);
        SortedMap<String, NodeAttributes> nodes = isExtended ? readNodes(in) : new TreeMap<>();
        SortedMap<String, GroupRecord> groups = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            GroupRecord group = new GroupRecord(
                    in.readLong(),
                    in.readUTF(),
                    in.readUTF(),
                    in.readLong(),
                    in.readBoolean(),
                    new GroupRecord.Placement(readNames(in), in.readBoolean(), in.readLong(), in.readInt()),
                    new GroupRecord.Leadership(in.readUTF(), in.readLong(), in.readUTF()),
                    readReplicas(in),
                    isExtended ? in.readLong() : 0,
                    isExtended ? readSource(in) : null);
            groups.put(group.name(), group);
        }
        SortedMap<String, FormerLeases> leases = new TreeMap<>();
        for (String name : tag == LEASES_FORMAT ? readNames(in) : List.<String>of()) {
            leases.put(name, new FormerLeases(in.readLong(), in.readLong()));
        }
        return new GroupDirectory(nextId, groups, drained, isRebalancing, cancellations, shards, nodes, leases);
    }

    private static List<ReplicaRecord> readReplicas(DataInput in) throws IOException {
        List<ReplicaRecord> replicas = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            replicas.add(new ReplicaRecord(in.readLong(), in.readUTF(), readState(in), in.readLong()));
        }
        return replicas;
    }

    private static ReplicaRecord.State readState(DataInput in) throws IOException {
        int code = in.readUnsignedByte();
        if (code >= STATES.size()) {
            throw new IOException("the snapshot has a replica in state " + code + ", which this build does not know");
        }
        return STATES.get(code);
    }

    /** Reads what {@link #writeNames} has written. */
    public static List<String> readNames(DataInput in) throws IOException {
        List<String> names = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
        return names;
    }
}
