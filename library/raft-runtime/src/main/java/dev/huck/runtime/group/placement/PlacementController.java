package dev.huck.runtime.group.placement;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.logging.EngineLogger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates shards, carries out rebalancing and draining, spreads the leaders, chooses the default group's voters, and gives up groups
 * whose creation has stalled. Acts only on the default group's leader. Used on the thread for groups.
 */
public final class PlacementController {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /** The placement waits for the zone of a new node for at most this many election timeouts. */
    private static final int ZONE_ELECTION_TIMEOUTS = 10;

    private final DirectoryClient directory;
    private final BackgroundStep step;
    private final VoterController voters;
    private final Options options;
    private final int limit;
    private final BiFunction<GroupDirectory, List<String>, @Nullable Command> shardPlanner;

    /** The groups that are being created, by id. */
    private final Map<Long, Creation> creations = new TreeMap<>();

    private GroupDirectory plannedFor = GroupDirectory.EMPTY;
    private List<String> plannedWith = List.of();
    private int memberCount;
    private long memberCountSince;

    /** The directory of the previous pass; null before the first pass. */
    private @Nullable GroupDirectory logged;

    /** The state of a group's creation, and since when that state has not changed. */
    private record Creation(GroupRecord group, long since) {}

    /**
     * @param limit the maximum number of replicas on one node
     * @param shardPlanner returns the shards' next change, given the nodes that may get shards; null for none
     * @param wake asks for another call of {@link #reconcile}
     */
    public PlacementController(
            DirectoryClient directory,
            Options options,
            int limit,
            BiFunction<GroupDirectory, List<String>, @Nullable Command> shardPlanner,
            Runnable wake) {
        this.shardPlanner = shardPlanner;
        this.directory = directory;
        this.step = new BackgroundStep(directory, wake);
        this.voters = new VoterController(directory, wake);
        this.options = options;
        this.limit = limit;
    }

    public void reconcile() {
        NodeStatus status = directory.cluster().status();
        logChanges(status);
        if (status.role() != Role.LEADER) {
            creations.clear();
            return;
        }
        voters.reconcile(status);
        Command change = step.isIdle() ? nextChange(directory.current(), status.members()) : null;
        if (change != null) {
            step.start(directory.write(change));
        }
    }

    private void logChanges(NodeStatus status) {
        GroupDirectory current = directory.current();
        if (status.role() == Role.LEADER && logged != null && !logged.isSame(current)) {
            List<String> nodes = status.members().stream().map(MemberInfo::id).toList();
            PlacementLog.describe(logged, current, nodes, limit).forEach(line -> LOG.info("{}", line));
        }
        logged = current;
    }

    private @Nullable Command nextChange(GroupDirectory current, List<MemberInfo> members) {
        GroupRecord stalled = findStalledCreation(current);
        if (stalled != null) {
            LOG.warn("giving up the group '{}': not all of {} have joined it", stalled.name(), stalled.nodes());
            return DirectoryCommands.abandon(stalled);
        }
        for (String node : current.drained()) {
            if (members.stream().noneMatch(member -> member.id().equals(node))
                    && current.groupsOn(node).isEmpty()) {
                return DirectoryCommands.drain(node, false);
            }
        }
        for (String node : current.nodes().keySet()) {
            if (members.stream().noneMatch(member -> member.id().equals(node))) {
                return DirectoryCommands.forget(node);
            }
        }
        if (awaitsZones(current, members)) {
            return null;
        }
        List<String> candidates = members.stream()
                .filter(member ->
                        member.voter() || (member.voting() == Voting.LEARNER && current.isVoterCandidate(member.id())))
                .filter(member -> !directory.cluster().isUnresponsive(member.storeId()))
                .map(MemberInfo::id)
                .toList();
        Command forShards = current.isSharded() ? shardPlanner.apply(current, candidates) : null;
        if (forShards != null) {
            return forShards;
        }
        List<String> available = members.stream()
                .filter(member -> !directory.cluster().isUnresponsive(member.storeId()))
                .map(MemberInfo::id)
                .toList();
        if (current.isSame(plannedFor) && available.equals(plannedWith)) {
            return null;
        }
        Command change = new PlacementPlanner(current, available, limit).next();
        if (change == null) {
            plannedFor = current;
            plannedWith = available;
        }
        return change;
    }

    /** Whether nodes have yet to join or to record their zones, without which replicas would share a zone needlessly. */
    private boolean awaitsZones(GroupDirectory current, List<MemberInfo> members) {
        if (members.size() != memberCount) {
            memberCount = members.size();
            memberCountSince = directory.now();
        }
        boolean usesZones = current.hasZones() || options.zone().isPresent();
        return usesZones
                && directory.now() - memberCountSince
                        < ZONE_ELECTION_TIMEOUTS * directory.settings().electionMaxNanos()
                && ((members.size() < options.expect() && current.groups().isEmpty())
                        || members.stream().anyMatch(member -> !current.nodes().containsKey(member.id())));
    }

    private @Nullable GroupRecord findStalledCreation(GroupDirectory current) {
        long now = directory.now();
        creations
                .values()
                .removeIf(
                        each -> !each.group().equals(current.group(each.group().name())));
        for (GroupRecord group : current.groups().values()) {
            if (!group.isReady()
                    && group.replacedId() == 0
                    && now
                                    - creations
                                            .computeIfAbsent(group.id(), id -> new Creation(group, now))
                                            .since()
                            > options.joinTimeout().toNanos()) {
                return group;
            }
        }
        return null;
    }
}
