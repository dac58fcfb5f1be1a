package dev.huck.runtime.health;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.GroupHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.GroupEvent;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.ProblemEvent;
import dev.huck.raft.api.internal.GroupNames;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.logging.EngineLogger;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;

/** Turns the differences between successive polls into events, which it logs and keeps. Thread-safe. */
public final class GroupEventLog {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /** As documented in {@link dev.huck.raft.api.Node#pastGroupEvents} and {@link dev.huck.raft.api.Node#pastProblemEvents}. */
    private static final int MAX_EVENTS = 200;

    private final Deque<GroupEvent> events = new ArrayDeque<>();
    private final Deque<ProblemEvent> problemEvents = new ArrayDeque<>();
    private final Set<String> unavailable = new HashSet<>();
    private final ProblemTracker problems = new ProblemTracker();
    /** The nodes of each created group before the move in progress, by the group's id. */
    private Map<Long, List<String>> placements = Map.of();

    private long count;
    private long problemCount;

    /** Returns the most recent events of groups, oldest first. */
    public synchronized List<GroupEvent> events() {
        return List.copyOf(events);
    }

    /** Returns the most recent events of nodes and zones, oldest first. */
    public synchronized List<ProblemEvent> problemEvents() {
        return List.copyOf(problemEvents);
    }

    /** Records the problems of nodes and zones that have begun or ended since the last call. */
    public synchronized void updateNodes(ClusterHealth health, Instant now) {
        problems.update(health, (type, description) -> {
            keep(problemEvents, new ProblemEvent(++problemCount, now, type, description));
            // A node that goes down has an event with other words, because the leader and the transport warn of it.
            if (health.problems().stream()
                    .anyMatch(problem -> problem.description().equals(description))) {
                LOG.warn("cluster: {}", description);
            } else {
                LOG.info("cluster: {}", description);
            }
        });
    }

    /** Records what has happened to groups since the last call. A group has no events until it has been created. */
    public synchronized void updateGroups(ClusterHealth health, GroupDirectory directory, Instant now) {
        List<String> lost = new ArrayList<>();
        List<String> back = new ArrayList<>();
        unavailable.removeIf(name -> !name.equals(Groups.DEFAULT) && directory.group(name) == null);
        for (GroupHealth group : health.groups()) {
            GroupRecord record = directory.group(group.name());
            boolean isWatched = record == null
                    ? group.name().equals(Groups.DEFAULT) && !placements.isEmpty()
                    : placements.containsKey(record.id());
            if (isWatched && group.problems().contains(Problem.UNAVAILABLE) && unavailable.add(group.name())) {
                lost.add(group.name());
            } else if (group.leader().isPresent() && unavailable.remove(group.name())) {
                back.add(group.name());
            }
        }
        if (!lost.isEmpty()) {
            add(now, GroupEvent.Type.UNAVAILABLE, lost, "Unavailable: " + GroupNames.abbreviate(lost));
        }
        if (!back.isEmpty()) {
            add(now, GroupEvent.Type.AVAILABLE, back, "Available again: " + GroupNames.abbreviate(back));
        }
        updatePlacements(directory, now);
    }

    private void updatePlacements(GroupDirectory directory, Instant now) {
        Map<Long, List<String>> updated = new HashMap<>();
        for (GroupRecord group : directory.groups().values()) {
            if (!group.isReady() || group.isRestoring()) {
                continue;
            }
            List<String> before = placements.get(group.id());
            List<String> nodes = before == null || group.isSettled()
                    ? group.voters().stream().sorted().toList()
                    : before;
            updated.put(group.id(), nodes);
            // A restored group has no voter at first.
            if (before != null && !before.isEmpty() && !before.equals(nodes)) {
                add(
                        now,
                        GroupEvent.Type.MOVED,
                        List.of(group.name()),
                        "Moved " + group.name() + " from " + String.join(", ", before) + " to "
                                + String.join(", ", nodes));
            }
        }
        placements = updated;
    }

    private static <T> void keep(Deque<T> recent, T event) {
        recent.add(event);
        if (recent.size() > MAX_EVENTS) {
            recent.remove();
        }
    }

    private void add(Instant now, GroupEvent.Type type, List<String> groups, String description) {
        keep(events, new GroupEvent(++count, now, type, groups, description));
        if (type == GroupEvent.Type.UNAVAILABLE) {
            LOG.warn("groups: {}; see RAFT HEALTH", description);
        } else {
            LOG.info("groups: {}", description);
        }
    }
}
