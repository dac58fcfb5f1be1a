package dev.huck.runtime.health;

import dev.huck.runtime.group.directory.GroupDirectoryCodec;
import dev.huck.runtime.process.VersionHold;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node's program supports. The configuration does not show that while the node holds the versions.
 *
 * @param run tells this process from the node's earlier ones
 * @param hasReplayed whether all the node's replicas have replayed their logs
 * @param protocol the newest version of the peer protocol
 * @param kinds the kinds of group of which the node runs replicas, by name
 * @param groupsBehind the groups of those replicas that don't use all that this program supports
 */
public record ProgramReport(
        long run,
        VersionHold.Reason hold,
        boolean hasReplayed,
        int protocol,
        SortedMap<String, Kind> kinds,
        List<String> groupsBehind) {
    private static final List<VersionHold.Reason> REASONS = List.of(VersionHold.Reason.values());

    /**
     * A kind of state machine.
     *
     * @param newest the newest version of its commands
     * @param schemaHash the hash code of its schema
     * @param inUse the newest version that any of the node's replicas of this kind uses
     */
    public record Kind(int newest, int schemaHash, int inUse) {}

    public ProgramReport {
        kinds = Collections.unmodifiableSortedMap(new TreeMap<>(kinds));
        groupsBehind = List.copyOf(groupsBehind);
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(run);
        out.writeByte(REASONS.indexOf(hold));
        out.writeBoolean(hasReplayed);
        out.writeInt(protocol);
        out.writeInt(kinds.size());
        for (Map.Entry<String, Kind> kind : kinds.entrySet()) {
            out.writeUTF(kind.getKey());
            out.writeInt(kind.getValue().newest());
            out.writeInt(kind.getValue().schemaHash());
            out.writeInt(kind.getValue().inUse());
        }
        GroupDirectoryCodec.writeNames(groupsBehind, out);
    }

    static ProgramReport read(DataInputStream in) throws IOException {
        long run = in.readLong();
        VersionHold.Reason hold = REASONS.get(Math.min(in.readUnsignedByte(), REASONS.size() - 1));
        boolean hasReplayed = in.readBoolean();
        int protocol = in.readInt();
        SortedMap<String, Kind> kinds = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            kinds.put(in.readUTF(), new Kind(in.readInt(), in.readInt(), in.readInt()));
        }
        return new ProgramReport(run, hold, hasReplayed, protocol, kinds, GroupDirectoryCodec.readNames(in));
    }
}
