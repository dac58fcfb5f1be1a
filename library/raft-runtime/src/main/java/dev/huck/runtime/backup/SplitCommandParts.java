package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.PartTag;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the parts of the split commands near the end of each shard's restore. The number of commands is bounded, and each of them
 * is found with all its archived parts.
 *
 * @param parts the shard's parts in the order of its log
 * @param knownFrom the parts between this position and the end are all there
 */
record SplitCommandParts(List<Part> parts, RestorePoint.Position knownFrom) {

    /** How many parts on each side of the ends choose the commands, for all shards together. */
    private static final int MAX_NEAR_PARTS = 50_000;

    private static final int MIN_NEAR_PARTS_OF_SHARD = 1_000;
    private static final long NEAR_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How far around the ends parts are looked for first. */
    private static final long MAX_SPREAD_NANOS = TimeUnit.MINUTES.toNanos(10);

    /**
     * One shard's part of a command.
     *
     * @param time on the scale of the shard's {@link ArchiveEnd#completeUntil}
     * @param loggedTime the wall time that {@code huck-log commands} prints
     */
    record Part(String shard, RestorePoint.Position position, long time, long loggedTime, String name, PartTag tag) {

        boolean isBefore(RestorePoint.Position other) {
            return position.index() == other.index()
                    ? position.ordinal() < other.ordinal()
                    : position.index() < other.index();
        }
    }

    /** Reads the archives, which are given by the shards' names, as are their ends and the result. */
    static SortedMap<String, SplitCommandParts> read(Map<String, ArchiveFolder> archives, Map<String, ArchiveEnd> ends)
            throws IOException {
        LongSummaryStatistics times = archives.keySet().stream()
                .mapToLong(shard -> Objects.requireNonNull(ends.get(shard)).completeUntil())
                .summaryStatistics();
        int limit = Math.max(MIN_NEAR_PARTS_OF_SHARD, MAX_NEAR_PARTS / Math.max(1, archives.size()));
        Set<Long> commands = new HashSet<>();
        SortedMap<String, SplitCommandParts> found = new TreeMap<>();
        for (Map.Entry<String, ArchiveFolder> shard : archives.entrySet()) {
            ArchiveEnd end = Objects.requireNonNull(ends.get(shard.getKey()));
            Deque<Part> before = new ArrayDeque<>();
            List<Part> after = new ArrayList<>();
            scan(shard.getKey(), shard.getValue(), end.lead(), times, part -> {
                if (!part.isBefore(end.position())) {
                    after.add(part);
                } else if (part.time() >= times.getMin() - NEAR_NANOS) {
                    before.add(part);
                    if (before.size() > limit) {
                        before.remove();
                    }
                }
                return after.size() < limit;
            });
            Stream.concat(before.stream(), after.stream())
                    .forEach(part -> commands.add(part.tag().command()));
            found.put(
                    shard.getKey(),
                    new SplitCommandParts(
                            new ArrayList<>(),
                            before.size() == limit ? before.element().position() : new RestorePoint.Position(1, 0)));
        }
        if (!commands.isEmpty() && !collect(commands, archives, ends, times, found)) {
            // A shard's times may have been ahead by any amount.
            times.accept(Long.MAX_VALUE - MAX_SPREAD_NANOS);
            collect(commands, archives, ends, times, found);
        }
        return found;
    }

    /** Fills each shard's list with its parts of some commands, and returns whether all their parts were found. */
    private static boolean collect(
            Set<Long> commands,
            Map<String, ArchiveFolder> archives,
            Map<String, ArchiveEnd> ends,
            LongSummaryStatistics times,
            Map<String, SplitCommandParts> found)
            throws IOException {
        Map<Long, Integer> missing = new HashMap<>();
        for (Map.Entry<String, ArchiveFolder> shard : archives.entrySet()) {
            List<Part> parts = Objects.requireNonNull(found.get(shard.getKey())).parts();
            parts.clear();
            long lead = Objects.requireNonNull(ends.get(shard.getKey())).lead();
            scan(shard.getKey(), shard.getValue(), lead, times, part -> {
                if (commands.contains(part.tag().command())) {
                    parts.add(part);
                    missing.put(
                            part.tag().command(),
                            missing.getOrDefault(
                                            part.tag().command(), part.tag().parts())
                                    - 1);
                }
                return true;
            });
        }
        return missing.values().stream().allMatch(count -> count <= 0);
    }

    /**
     * Finds the split command that has a part at exactly a time. Its other parts are found by its id, whatever their times are.
     *
     * @return the wall times of its archived parts, by their groups' cluster ids; empty if there is no such command
     */
    static Map<Long, Long> timesOfCommandAt(ArchiveFolder home, long time) throws IOException {
        List<ArchiveFolder> shards = new ArrayList<>();
        for (GroupArchive group : GroupArchive.all(home.path())) {
            shards.add(home.list(group));
        }
        for (ArchiveFolder shard : shards) {
            LogEntry entry = TimeSearch.find(shard, time).exactEntry();
            for (Part part : entry == null ? List.<Part>of() : partsOf("", entry, 0)) {
                if (part.loggedTime() == time) {
                    Map<Long, Long> times = new HashMap<>(Map.of(shard.cluster(), time));
                    addTimes(part.tag(), shards, time - MAX_SPREAD_NANOS, times);
                    addTimes(part.tag(), shards, Long.MIN_VALUE, times);
                    return times;
                }
            }
        }
        return Map.of();
    }

    private static void addTimes(PartTag tag, List<ArchiveFolder> shards, long since, Map<Long, Long> times)
            throws IOException {
        for (ArchiveFolder shard : shards) {
            if (times.size() < tag.parts() && !times.containsKey(shard.cluster())) {
                ArchiveRun.readAcrossGaps(shard, firstIndexSince(shard, since), entry -> {
                    partsOf("", entry, 0).stream()
                            .filter(part -> part.tag().command() == tag.command())
                            .forEach(part -> times.put(shard.cluster(), part.loggedTime()));
                    return !times.containsKey(shard.cluster());
                });
            }
        }
    }

    /** Passes the parts around some times to a visitor, until it returns false. Gaps are skipped. */
    private static void scan(
            String shard, ArchiveFolder archive, long lead, LongSummaryStatistics times, Predicate<Part> visitor)
            throws IOException {
        ArchiveRun.readAcrossGaps(
                archive,
                firstIndexSince(archive, times.getMin() + lead - MAX_SPREAD_NANOS),
                entry -> partsOf(shard, entry, lead).stream().allMatch(visitor)
                        && LogEntryCodec.stamp(entry.payload()) - lead < times.getMax() + MAX_SPREAD_NANOS);
    }

    /** Returns an index before which all stamps are earlier than one. A damaged backup is refused by the restore, if that needs it. */
    private static long firstIndexSince(ArchiveFolder archive, long stamp) throws IOException {
        long first = 1;
        for (ArchiveFolder.Backup backup : archive.backups()) {
            if (backup.readHeaderIfIntact()
                    .filter(header -> header.stamp() < stamp)
                    .isPresent()) {
                first = backup.index() + 1;
            }
        }
        return first;
    }

    private static List<Part> partsOf(String shard, LogEntry entry, long lead) {
        byte[] payload = entry.payload();
        Map<Integer, PartTag> tags = LogEntryCodec.type(payload) == LogEntryCodec.COMMANDS
                ? LogEntryCodec.reader(payload).readPartTags()
                : Map.of();
        List<Command> commands = tags.isEmpty() ? List.of() : LogEntryCodec.commands(payload);
        List<Part> parts = new ArrayList<>();
        tags.forEach((ordinal, tag) -> parts.add(new Part(
                shard,
                new RestorePoint.Position(entry.index(), ordinal),
                LogEntryCodec.stamp(payload) + ordinal - lead,
                LogEntryCodec.wallStamp(payload) + ordinal,
                commands.get(ordinal).name(),
                tag)));
        return parts;
    }
}
