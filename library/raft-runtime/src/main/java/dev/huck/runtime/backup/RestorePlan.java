package dev.huck.runtime.backup;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.entry.LoggedEntryDecoder;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides where the restore of each group in a folder of scheduled backups ends, and whether the result is whole. It runs no state
 * machine.
 */
final class RestorePlan {

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final ArchiveFolder home;

    /** If the requested point is the time of a split command's part, this is the time of its earliest part. */
    private final @Nullable RestorePoint point;

    private final GroupDirectory directory;

    /** By name, the groups that are restored from their archives, including the default group. */
    private final Map<String, ArchiveFolder> archives = new TreeMap<>();

    private final Map<String, ArchiveEnd> ends = new TreeMap<>();

    /** By name, the incomplete archives that {@link #settle} has taken out of {@link #ends}. */
    private final Map<String, ArchiveEnd> refused = new TreeMap<>();

    /** By name, why a group's archive can't be read. */
    private final Map<String, String> failures = new TreeMap<>();

    /** The time that every archive should reach. */
    private final long target;

    private final List<String> warnings = new ArrayList<>();

    /** By name, why a group may lack writes from before the point. */
    private final Map<String, String> doubts = new TreeMap<>();

    /** Why the shards would not end at one moment, and a better way than to accept that. */
    private final List<String> unevenEnds = new ArrayList<>();

    private String remedy = "choose another time with --restore-before, or ";

    /** If some shards had to end early for a command, a time shortly before that at which all can end; otherwise null. */
    private RestorePoint.@Nullable Time commonEnd;

    /**
     * Returns the {@linkplain #settle settled} plan for the restore of a cluster. A running cluster extends its archives while they are
     * read one after another, so its shards may have to end at the time up to which all were complete when the reading began. If one
     * shard has to end earlier for a split command, all do, because their later writes may depend on what that shard leaves out.
     *
     * @throws IOException if the archives can't supply the point, or the shards would not end at one moment
     */
    static RestorePlan forCluster(ArchiveFolder home, @Nullable RestorePoint requested) throws IOException {
        RestorePlan plan = new RestorePlan(home, requested);
        if (requested == null && plan.shardEnds().areFarApart() && plan.areAllRecordedAndComplete()) {
            ArchiveFolder again = ArchiveFolder.open(home.path());
            if (!again.progress().equals(home.progress())) {
                plan = new RestorePlan(
                        again, new RestorePoint.Time(plan.coverage().completeUntil()));
            }
        }
        plan.settle();
        RestorePoint.Time earlier = plan.commonEnd;
        if (earlier != null && ShardEnds.acceptanceIn(home.path()).notExists()) {
            plan = new RestorePlan(plan.home, earlier);
            plan.settle();
            plan.warnings.add(
                    "all groups end at " + earlier + ", because a command that reached several shards was under way"
                            + " afterwards. To end each shard as late as possible instead, create an empty file "
                            + ShardEnds.acceptanceIn(home.path()));
        }
        ShardEnds.requireOneMoment(home.path(), plan.unevenEnds, plan.remedy);
        return plan;
    }

    /** @throws IOException if the default group's archive can't be used */
    RestorePlan(ArchiveFolder home, @Nullable RestorePoint requested) throws IOException {
        this.home = home;
        Map<Long, Long> parts = requested instanceof RestorePoint.Time time
                ? SplitCommandParts.timesOfCommandAt(home, ArchiveReplay.nanos(time))
                : Map.of();
        long earliest = parts.isEmpty() ? 0 : Collections.min(parts.values());
        point = parts.isEmpty() ? requested : new RestorePoint.Time(LoggedEntryDecoder.time(earliest));
        archives.put(Groups.DEFAULT, home);
        ends.put(Groups.DEFAULT, new ArchiveReplay(home, point).findEnd());
        directory = point instanceof RestorePoint.Position
                ? GroupDirectory.EMPTY
                : ArchivedDirectory.read(home, point instanceof RestorePoint.Time time ? time : null);
        for (GroupRecord group : directory.groups().values()) {
            try {
                if (GroupBackupFinder.usesArchive(home.path(), directory, group, point)) {
                    ArchiveFolder archive = home.list(GroupArchive.of(home.path(), group));
                    Long part = parts.get(archive.cluster());
                    ends.put(
                            group.name(),
                            part == null
                                    ? new ArchiveReplay(archive, point).findEnd()
                                    : endBeforePart(group.name(), archive, part, part - earliest));
                    archives.put(group.name(), archive);
                }
            } catch (IOException e) {
                failures.put(group.name(), IoErrors.describe(e));
            }
        }
        // Entries don't count, because in a folder that is in use, the archive that is read last has the newest.
        target = point instanceof RestorePoint.Time time
                ? ArchiveReplay.nanos(time)
                : ends.values().stream()
                        .mapToLong(end -> end.confirmed().nanos())
                        .max()
                        .orElse(0);
    }

    private ArchiveEnd endBeforePart(String group, ArchiveFolder archive, long time, long ahead) throws IOException {
        ArchiveEnd end = new ArchiveReplay(archive, new RestorePoint.Time(LoggedEntryDecoder.time(time)))
                .findEnd()
                .beforePart(ahead);
        if (ahead > ConfirmedTime.TOLERANCE_NANOS) {
            warnings.add("the group '" + group + "' has logged its part of the command "
                    + TimeUnit.NANOSECONDS.toSeconds(ahead)
                    + " s later than another group, so its times may have been ahead; it ends exactly before its part");
        }
        if (end.confirmed().logAhead() - ahead > ConfirmedTime.TOLERANCE_NANOS) {
            doubts.put(
                    group,
                    ArchiveEnd.describeAhead(end.confirmed().logAhead())
                            + ", and it ends before its part of the command");
        }
        return end;
    }

    /** Returns the file with which an operator accepts that a group's archive is incomplete. */
    static BackupPath partialFile(BackupPath home, String group) {
        return home.resolve(group + ".partial");
    }

    /** Whether a group's archive can't be read. */
    boolean hasFailures() {
        return !failures.isEmpty();
    }

    ArchiveFolder home() {
        return home;
    }

    /** Returns the point before which the restore ends; null for the end of the archives. */
    @Nullable
    RestorePoint point() {
        return point;
    }

    private boolean areAllRecordedAndComplete() {
        return !hasFailures() && ends.values().stream().allMatch(end -> end.isRecorded() && !isIncomplete(end));
    }

    private boolean isShard(String group) {
        return directory.shards().shardOf(group) >= 0;
    }

    private ShardEnds shardEnds() {
        Map<String, ArchiveEnd> shards = new TreeMap<>(ends);
        shards.entrySet()
                .removeIf(end -> !isShard(end.getKey())
                        || isIncomplete(end.getValue())
                        || (!end.getValue().reachesPoint()
                                && partialFile(home.path(), end.getKey()).exists()));
        return new ShardEnds(shards, target, point != null);
    }

    GroupDirectory directory() {
        return directory;
    }

    /** Returns the time up to which the data of all groups that are restored from their archives is complete. */
    NodeDirectory.Coverage coverage() {
        return new NodeDirectory.Coverage(
                LoggedEntryDecoder.time(completeUntil(ends.values().stream())),
                ends.values().stream().allMatch(ArchiveEnd::isRecorded));
    }

    private static long completeUntil(Stream<ArchiveEnd> ends) {
        return ends.mapToLong(ArchiveEnd::completeUntil).min().orElse(Long.MAX_VALUE);
    }

    /** Says for each group whose archive is intact but ends early, where it ends. */
    SortedMap<String, String> earlyEnds() {
        SortedMap<String, String> early = new TreeMap<>();
        ends.forEach((group, end) -> {
            if (end.loss() == null && isIncomplete(end)) {
                early.put(group, describe(end));
            }
        });
        return early;
    }

    private boolean isIncomplete(ArchiveEnd end) {
        return end.loss() != null
                || (end.isRecorded()
                        && !end.reachesPoint()
                        && end.completeUntil()
                                < target
                                        - ConfirmedTime.MAX_LAG_NANOS
                                        - end.confirmed().delay());
    }

    private String describe(ArchiveEnd end) {
        return end.loss() != null
                ? end.loss() + ", so its archive is complete only up to " + end.time()
                : "its archive is complete only up to " + end.time() + ", not up to " + LoggedEntryDecoder.time(target)
                        + ": the group had no quorum since, or a node's files are missing";
    }

    private boolean isAccepted(String group, ArchiveEnd end) {
        return !isIncomplete(end) || partialFile(home.path(), group).exists();
    }

    /**
     * Checks the point, and moves the shards' ends so that they cut no command. Call this once, before {@link #endOf}.
     *
     * @throws IOException if no group can be restored to the point
     */
    void settle() throws IOException {
        ArchiveEnd own = Objects.requireNonNull(ends.get(Groups.DEFAULT));
        List<GroupArchive> others = GroupArchive.all(home.path());
        if (directory.groups().isEmpty() && others.isEmpty()) {
            new ArchiveReplay(home, point).requireWhole(own);
            return;
        }
        if (point instanceof RestorePoint.Time time
                && failures.isEmpty()
                && ends.values().stream().noneMatch(end -> end.reachesPoint() || end.loss() != null)
                && !hasBackupFrom(others, time)) {
            throw new IOException(point + " is after the end of every group's archive, which are all complete up to "
                    + coverage().completeUntil() + "; omit --restore-before to restore all of it");
        }
        SplitCommandCut cut = cut(group -> isAccepted(group, Objects.requireNonNull(ends.get(group))));
        ends.forEach((group, end) -> {
            if (!isAccepted(group, end)) {
                refused.put(group, end);
            } else if (isIncomplete(end)) {
                warnings.add(
                        "the group '" + group + "' is restored as far as possible, as requested: " + describe(end));
            }
        });
        if (refused.isEmpty()) { // The refusal of a group says more.
            findUnevenEnds(cut);
        }
        ends.keySet().removeAll(refused.keySet());
        ends.replaceAll((group, end) -> cut.endOf(group));
    }

    private void findUnevenEnds(SplitCommandCut cut) {
        ShardEnds shards = shardEnds();
        List<String> early = shards.describeEarly();
        if (!early.isEmpty()) {
            remedy = "add the files of another node, or end all groups with --restore-before "
                    + LoggedEntryDecoder.time(shards.completeUntil()) + ", or ";
        }
        warnings.addAll(early);
        unevenEnds.addAll(early);
        if (!cut.describeMoves().isEmpty()) {
            unevenEnds.addAll(cut.describeMoves());
            cut.describePartial().stream().findFirst().ifPresent(unevenEnds::add);
        }
        if (early.isEmpty()) {
            commonEnd = cut.findUndividedTime(shards.completeUntil());
        }
        doubts().forEach((group, doubt) -> {
            if (isShard(group)) {
                unevenEnds.add("'" + group + "' " + ArchiveEnd.describeDoubt(doubt));
            }
        });
    }

    private SplitCommandCut cut(Predicate<String> isUsed) throws IOException {
        Map<String, ArchiveFolder> shards = new TreeMap<>(archives);
        shards.keySet().removeIf(group -> !isShard(group) || !isUsed.test(group));
        SplitCommandCut cut = new SplitCommandCut(shards, ends);
        if (point instanceof RestorePoint.Time time) {
            boolean isEveryShardComplete = shards.size() == directory.shards().count()
                    && shards.keySet().stream()
                            .allMatch(shard -> cut.endOf(shard).reachesPoint());
            for (String shard : shards.keySet()) {
                long ahead = cut.timesAhead(shard);
                if (ahead > 0 && cut.endOf(shard).reachesPoint()) {
                    doubts.putIfAbsent(shard, ArchiveEnd.describeAhead(ahead));
                }
            }
            cut.moveBack(ArchiveReplay.nanos(time), isEveryShardComplete);
        } else if (ShardEnds.acceptanceIn(home.path()).notExists()) {
            ShardEnds all = shardEnds();
            // Only the latest parts can still have been on their way to the folder.
            long end = Math.max(all.completeUntil(), all.lastWrite() - UploadSchedule.PERIOD_NANOS);
            boolean isEveryShardComplete =
                    all.ends().size() == directory.shards().count()
                            && all.ends().values().stream().allMatch(ArchiveEnd::isRecorded);
            cut.moveBack(end, isEveryShardComplete);
        }
        warnings.addAll(cut.describeMoves());
        warnings.addAll(cut.describePartial());
        return cut;
    }

    /**
     * Returns where a shard that is restored alone ends, and logs the warnings. Other shards count as far as their archives can be
     * read. Call this instead of {@link #settle}.
     *
     * @return null if the shard's archive is not used
     */
    @Nullable
    ArchiveEnd settleShard(String shard) throws IOException {
        if (!ends.containsKey(shard)) {
            return null;
        }
        ArchiveEnd end = cut(group -> true).endOf(shard);
        warnings.forEach(warning -> LOG.warn("if all shards are restored to {}, then {}", point, warning));
        return end.withDoubt(doubts().get(shard));
    }

    /** Asks the groups that were created after the point. */
    private static boolean hasBackupFrom(List<GroupArchive> groups, RestorePoint.Time time) throws IOException {
        for (GroupArchive archive : groups) {
            if (ArchiveReplay.hasBackupFrom(ArchiveFolder.list(archive.path()), time)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the position after the last command to restore.
     *
     * @throws IOException if the group's archive can't be used; the message has the remedies
     */
    RestorePoint.Position endOf(String group) throws IOException {
        ArchiveEnd end = ends.get(group);
        if (end != null) {
            return end.position();
        }
        ArchiveEnd incomplete = refused.get(group);
        if (incomplete == null) {
            throw new IOException(failures.getOrDefault(group, "its archive has appeared during the restore"));
        }
        throw new IOException(describe(incomplete) + ". Add the files of another node" + suggestPoint()
                + ", or create an empty file " + partialFile(home.path(), group) + " to accept that end");
    }

    /** Suggests the latest time that all archives reach, unless that is before an archive's oldest backup. */
    private String suggestPoint() throws IOException {
        long latest = completeUntil(refused.values().stream());
        for (ArchiveFolder archive : archives.values()) {
            if (ArchiveReplay.timeOf(archive, archive.backups().get(0)) >= latest) {
                return "";
            }
        }
        return ", restore all groups with --restore-before " + LoggedEntryDecoder.time(latest);
    }

    /** Returns what the operator must know about the restored data. */
    List<String> warnings() {
        List<String> all = new ArrayList<>(warnings);
        doubts().forEach((group, doubt) -> all.add("the group '" + group + "' " + ArchiveEnd.describeDoubt(doubt)));
        ends.forEach((group, end) -> {
            if (end.isRecorded()
                    && !end.reachesPoint()
                    && !isIncomplete(end)
                    && end.completeUntil() < target - ConfirmedTime.MAX_LAG_NANOS - UploadSchedule.PERIOD_NANOS) {
                all.add("the group '" + group + "' was idle when its nodes last recorded their progress, at "
                        + end.time() + "; if it had later writes, they have not reached the store");
            }
        });
        List<String> unknown = ends.entrySet().stream()
                .filter(end -> !end.getValue().isRecorded() && !end.getValue().reachesPoint())
                .map(Map.Entry::getKey)
                .toList();
        if (!unknown.isEmpty()) {
            all.add("no node has recorded how far it has archived the groups " + unknown
                    + ", as earlier releases don't: they may have been idle, or their last entries may be missing");
        }
        return all;
    }

    private Map<String, String> doubts() {
        Map<String, String> all = new TreeMap<>(doubts);
        ends.forEach((group, end) -> Optional.ofNullable(end.doubt()).ifPresent(doubt -> all.put(group, doubt)));
        return all;
    }

    /** Says up to when the restored data is complete, or that this is not known. */
    String summary() {
        return doubts().isEmpty()
                ? "the data from the archives has every write that was acknowledged before "
                        + coverage().completeUntil()
                : "the data from the archives ends at " + coverage().completeUntil()
                        + " by the logged times, which are in doubt for " + doubts().keySet();
    }

    /** Logs what the restored data is. */
    void report() {
        warnings().forEach(LOG::warn);
        LOG.info("{}", summary());
    }
}
