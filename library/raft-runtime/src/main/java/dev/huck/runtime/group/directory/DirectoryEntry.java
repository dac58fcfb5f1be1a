package dev.huck.runtime.group.directory;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.admin.RestorePoint;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a command that {@link DirectoryCommands} has built; no other class knows the positions of its arguments. Each
 * part is read only on request, because the reply to a malformed command is replicated, and depends on which check
 * comes first.
 */
record DirectoryEntry(Command command) {
    record Create(String name, String kind, long replicas, boolean isPinned, long limit, List<String> candidates) {}

    record Drain(String node, boolean isDrained) {}

    record Place(long limit, List<String> nodes) {}

    record Move(long placementVersion, List<String> nodes) {}

    record Restore(
            long placementVersion,
            String kind,
            int replicas,
            @Nullable RestoreSource source,
            List<String> nodes) {}

    record Leader(String node, long term) {}

    record Claim(long storeId, long clusterId) {}

    String change() {
        return command.string(1);
    }

    Create create() {
        return new Create(groupName(), command.string(3), number(4), command.is(5, "true"), number(6), words(7));
    }

    Drain drain() {
        return new Drain(command.string(2), command.is(3, "true"));
    }

    ClusterPorts clusterPorts() {
        return new ClusterPorts((int) number(3), command.count() > 4 ? (int) number(4) : 1);
    }

    String node() {
        return command.string(2);
    }

    NodeAttributes attributes() {
        return new NodeAttributes(command.string(3), (int) number(4), command.is(5, "true"));
    }

    int shardCount() {
        return (int) number(2);
    }

    boolean isRebalancing() {
        return command.is(2, "true");
    }

    // ---- changes of a group, which begin with its name and id

    String groupName() {
        return command.string(2);
    }

    long groupId() {
        return number(3);
    }

    long leaseSeconds() {
        return number(4);
    }

    Place place() {
        return new Place(number(4), words(5));
    }

    Move move() {
        return new Move(number(4), words(5));
    }

    Restore restore() {
        RestoreSource source = command.string(7).isEmpty()
                ? null
                : new RestoreSource(command.string(7), new RestorePoint.Position(number(8), (int) number(9)), 0);
        return new Restore(number(4), command.string(5), (int) number(6), source, words(10));
    }

    Leader leader() {
        return new Leader(command.string(4), number(5));
    }

    String preferredNode() {
        return command.string(4);
    }

    long syncedVersion() {
        return number(4);
    }

    // ---- changes of a replica, which continue with its number

    long replicaNumber() {
        return number(4);
    }

    Claim claim() {
        return new Claim(number(5), number(6));
    }

    long placementVersion() {
        return number(5);
    }

    long formerClusterId() {
        return number(5);
    }

    long forcedClusterId() {
        return number(6);
    }

    private long number(int position) {
        return command.integer(position);
    }

    private List<String> words(int from) {
        return IntStream.range(from, command.count()).mapToObj(command::string).toList();
    }
}
