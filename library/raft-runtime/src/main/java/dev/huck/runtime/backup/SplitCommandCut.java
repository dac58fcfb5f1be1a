package dev.huck.runtime.backup;

import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.runtime.backup.SplitCommandParts.Part;
import dev.huck.runtime.entry.LoggedEntryDecoder;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves the ends of the shards' restores back, so that no command is restored in some shards only.
 *
 * <p>A command that has parts on both sides of the point is always left out: each shard ends before its part. That may cut further
 * commands, because shards log concurrent commands in different orders. Those are left out in the same way, if the process ends
 * within {@link #MAX_STEP_BACK_NANOS}. Otherwise only the first step is made, and {@link #describePartial} names the commands that it cuts.
 */
final class SplitCommandCut {

    private static final long MAX_STEP_BACK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_NAMED_COMMANDS = 100;

    private final SortedMap<String, SplitCommandParts> shards;
    private final Map<String, ArchiveEnd> original;
    private final Map<Long, List<Part>> commands = new LinkedHashMap<>();

    /** For each shard, the time of the newest backup before its end. The archive may lack the entries that this backup covers. */
    private final Map<String, Long> backedUpUntil = new TreeMap<>();

    /** For each shard, the parts that are restored. */
    private final Map<String, Deque<Part>> kept = new TreeMap<>();

    /** For each shard whose end has moved, the part before which it ends. */
    private final Map<String, Part> moved = new TreeMap<>();

    /** Both maps are by the shards' names. */
    SplitCommandCut(Map<String, ArchiveFolder> archives, Map<String, ArchiveEnd> ends) throws IOException {
        this.shards = SplitCommandParts.read(archives, ends);
        this.original = Map.copyOf(ends);
        for (Map.Entry<String, ArchiveFolder> shard : archives.entrySet()) {
            for (ArchiveFolder.Backup backup : shard.getValue().backups()) {
                if (backup.index()
                        < Objects.requireNonNull(ends.get(shard.getKey()))
                                .position()
                                .index()) {
                    backup.readHeaderIfIntact()
                            .ifPresent(header -> backedUpUntil.merge(shard.getKey(), header.stamp(), Math::max));
                }
            }
        }
        shards.forEach((shard, found) -> {
            found.parts()
                    .forEach(part -> commands.computeIfAbsent(part.tag().command(), id -> new ArrayList<>())
                            .add(part));
            kept.put(
                    shard,
                    found.parts().stream().filter(this::isKept).collect(Collectors.toCollection(ArrayDeque::new)));
        });
    }

    /** Returns where a group's restore ends. */
    ArchiveEnd endOf(String group) {
        ArchiveEnd end = Objects.requireNonNull(original.get(group));
        Part part = moved.get(group);
        return part == null ? end : end.movedTo(part.position(), part.time());
    }

    private boolean isKept(Part part) {
        return part.isBefore(endOf(part.shard()).position());
    }

    /**
     * Moves the ends back from a point.
     *
     * @param point in nanoseconds since the epoch
     * @param isEveryShardComplete whether all shards reach the point, so that a part that no archive has would follow the point
     */
    void moveBack(long point, boolean isEveryShardComplete) {
        long recent = point - MAX_STEP_BACK_NANOS;
        Set<Long> cut = new HashSet<>();
        commands.forEach((id, parts) -> {
            boolean lacksPart = parts.size() < parts.get(0).tag().parts();
            if (!parts.stream().allMatch(this::isKept)
                    || (isEveryShardComplete && lacksPart && parts.stream().anyMatch(part -> part.time() >= recent))) {
                cut.add(id);
            }
        });
        Set<Long> further = leaveOut(cut);
        Map<String, Part> firstStep = new TreeMap<>(moved);
        long limit = firstStep.values().stream().mapToLong(Part::time).min().orElse(0) - MAX_STEP_BACK_NANOS;
        while (!further.isEmpty()) {
            further = leaveOut(further);
            if (moved.values().stream()
                    .anyMatch(part -> !part.equals(firstStep.get(part.shard()))
                            && (part.time() < limit
                                    || part.isBefore(Objects.requireNonNull(shards.get(part.shard()))
                                            .knownFrom())))) {
                moved.clear();
                moved.putAll(firstStep);
                break;
            }
        }
    }

    /**
     * Returns the latest time before the moved ends at which no command was under way, so that all shards can end there.
     *
     * @param latest the time up to which all shards are complete
     * @return null if no end has moved, or if there is no such time within {@link #MAX_STEP_BACK_NANOS}
     */
    RestorePoint.@Nullable Time findUndividedTime(long latest) {
        if (moved.isEmpty()) {
            return null;
        }
        long start = moved.values().stream().mapToLong(Part::time).reduce(latest, Math::min);
        long time = start;
        for (LongSummaryStatistics span : commands.values().stream()
                .map(SplitCommandCut::span)
                .sorted(Comparator.comparingLong(LongSummaryStatistics::getMin).reversed())
                .toList()) {
            if (span.getMin() <= time && time <= span.getMax()) {
                time = span.getMin() - 1;
            }
        }
        return time < start - MAX_STEP_BACK_NANOS ? null : new RestorePoint.Time(LoggedEntryDecoder.time(time));
    }

    /** Returns the times between which a command was under way. A part that no archive has may have followed the others. */
    private static LongSummaryStatistics span(List<Part> parts) {
        LongSummaryStatistics times = parts.stream().mapToLong(Part::time).summaryStatistics();
        if (parts.size() < parts.get(0).tag().parts()) {
            times.accept(times.getMax() + MAX_STEP_BACK_NANOS);
        }
        return times;
    }

    /** Describes the ends that {@link #moveBack} has moved. */
    List<String> describeMoves() {
        return moved.values().stream()
                .map(part -> "the group '" + part.shard() + "' is restored only up to its " + describe(part)
                        + ", so that a command that reached several shards is restored in none")
                .toList();
    }

    /** Ends each shard before its parts of the commands, and returns the commands that have lost a part. */
    private Set<Long> leaveOut(Set<Long> ids) {
        Set<Long> affected = new HashSet<>();
        for (long id : ids) {
            for (Part part : Objects.requireNonNull(commands.get(id))) {
                Deque<Part> restored = Objects.requireNonNull(kept.get(part.shard()));
                while (!restored.isEmpty() && !restored.getLast().isBefore(part.position())) {
                    Part last = restored.removeLast();
                    moved.put(last.shard(), last);
                    affected.add(last.tag().command());
                }
            }
        }
        return affected;
    }

    /** Returns the least by which a shard's parts at its end are later than the other parts of their commands; 0 if that is little. */
    long timesAhead(String shard) {
        SplitCommandParts found = shards.get(shard);
        List<Part> parts = found == null ? List.of() : found.parts();
        int firstExcluded = (int) parts.stream().filter(this::isKept).count();
        long least = parts.subList(Math.max(0, firstExcluded - 1), parts.size()).stream()
                .mapToLong(part -> part.time()
                        - Objects.requireNonNull(commands.get(part.tag().command())).stream()
                                .mapToLong(Part::time)
                                .min()
                                .orElseThrow())
                .min()
                .orElse(0);
        return least > ConfirmedTime.TOLERANCE_NANOS ? least : 0;
    }

    /** Describes the commands near the ends that are restored in some shards only. */
    List<String> describePartial() {
        List<List<Part>> partial = commands.values().stream()
                .filter(parts -> !mayBeCompletedByBackups(parts))
                .map(parts -> parts.stream().filter(this::isKept).toList())
                .filter(parts ->
                        !parts.isEmpty() && parts.size() < parts.get(0).tag().parts())
                .toList();
        List<String> lines = new ArrayList<>();
        for (List<Part> parts : partial.subList(0, Math.min(partial.size(), MAX_NAMED_COMMANDS))) {
            lines.add("a command is restored in only " + parts.size() + " of its "
                    + parts.get(0).tag().parts() + " shards: "
                    + parts.stream()
                            .map(part -> part.shard() + " has its " + describe(part))
                            .collect(Collectors.joining(", ")));
        }
        if (partial.size() > MAX_NAMED_COMMANDS) {
            lines.add("at least " + (partial.size() - MAX_NAMED_COMMANDS)
                    + " more commands are restored in some shards only");
        }
        return lines;
    }

    private boolean mayBeCompletedByBackups(List<Part> parts) {
        long covering = backedUpUntil.entrySet().stream()
                .filter(shard -> parts.stream()
                        .allMatch(part -> !part.shard().equals(shard.getKey()) && part.time() <= shard.getValue()))
                .count();
        return parts.stream().allMatch(this::isKept)
                && parts.size() + covering >= parts.get(0).tag().parts();
    }

    private static String describe(Part part) {
        return part.name().toUpperCase(Locale.ROOT) + " at " + part.position() + " "
                + LoggedEntryDecoder.time(part.loggedTime());
    }
}
