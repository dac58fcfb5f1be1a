package dev.huck.example.clone.migrate;

import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.raft.api.CommandTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@code bin/clone follow}: copies a {@link MigrationSource} into a cluster, and keeps the copy up to date until the
 * {@link MigrationSwitchover}. It makes one {@link FollowAttempt} after another, each with a {@link FollowPlan} from the cluster's state.
 */
final class LiveRedisImporter {
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
    private static final int MAX_RECORDED_ADDRESSES = 5;
    private static final long POLL_INTERVAL_MILLIS = 50;

    /** {@code IMPORT END} may reach a shard before it reaches the default group. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(2);

    private final MigrationSource source;
    private final List<MigrationTargetClient> groups;
    private final Supplier<CommandTable> commands;
    private final MigrationProgressPrinter printer;
    private final StreamRouting routing;
    private final FullHeapCheck fullHeap;
    private final SourceComparison comparison;

    /** Whether {@code --replace} was given, and has not yet brought a whole copy. */
    private boolean isReplacing;

    /** The source's identities at the start; {@code --replace} holds for no other. */
    private List<String> firstIdentities = List.of();

    /** Whether the cluster has refused writes for this program, which therefore ends when the cluster accepts them. */
    private boolean hasBegun;

    /** The streams that can't be continued. */
    private final Set<Integer> broken = new TreeSet<>();

    private int attempts;
    private long pauseSeconds;

    LiveRedisImporter(
            MigrationSource source,
            ExistingDataPolicy existingData,
            Set<Omission> without,
            List<MigrationTargetClient> groups,
            Supplier<CommandTable> commands,
            MigrationProgressPrinter printer) {
        this.source = source;
        this.groups = groups;
        this.commands = commands;
        this.printer = printer;
        isReplacing = existingData == ExistingDataPolicy.REPLACE;
        routing = StreamRouting.of(source, groups.size() - 1);
        fullHeap = new FullHeapCheck(source, groups.get(0));
        comparison = new SourceComparison(source, groups.get(0), without);
    }

    void run() throws InterruptedException {
        source.requireOtherThan(groups.get(0));
        firstIdentities = source.identities();
        source.fence().problem().ifPresent(printer::warn);
        Optional<FollowAttempt> attempt = prepare();
        while (attempt.isPresent() && !runToEnd(attempt.get())) {
            attempt = prepareAgain();
        }
        printer.print("the import has ended, and the cluster no longer follows " + source);
    }

    /** Returns true once the import has ended, and false if another attempt is due. */
    private boolean runToEnd(FollowAttempt attempt) throws InterruptedException {
        try {
            attempt.run();
            if (groups.size() > 1 && !awaitEndInDefaultGroup()) {
                throw new NewCopyException(-1, "a shard of the cluster no longer follows, as after its restore");
            }
        } catch (NewCopyException e) {
            attempt.stop();
            remember(attempt, e);
            backOff(e);
            return false;
        } catch (MigrationException e) {
            throw attempt.mayHaveBegun() ? withLockedCluster(e) : e;
        }
        if (!attempt.hasAllDumps() && !attempt.hadWholeCopy()) {
            throw new MigrationException("another client has sent IMPORT END before the copy was complete");
        } else if (!attempt.hasAllDumps()) {
            printer.warn("the import was ended before the new copy was complete");
        }
        return true;
    }

    /** Returns false if the import has ended only in a shard. */
    private boolean awaitEndInDefaultGroup() throws InterruptedException {
        MigrationTargetClient cluster = groups.get(0).duplicate(); // The attempt's threads still use their clients.
        try {
            for (long start = System.nanoTime(); RedisImportStatus.of(cluster).isImporting(); ) {
                if (System.nanoTime() - start > END_TIMEOUT.toNanos()) {
                    return false;
                }
                Thread.sleep(POLL_INTERVAL_MILLIS);
            }
            return true;
        } finally {
            cluster.disconnect();
        }
    }

    /** Outlasts a restart of the source or of the cluster. */
    private Optional<FollowAttempt> prepareAgain() throws InterruptedException {
        while (true) {
            try {
                return prepare();
            } catch (MigrationException e) {
                if (e.exitCode != MigrationException.FAILED) {
                    throw e;
                }
                backOff(e);
            }
        }
    }

    private static MigrationException withLockedCluster(MigrationException cause) {
        return new MigrationException(
                cause.exitCode,
                cause.getMessage()
                        + "\nThe cluster refuses writes until a later follow is up to date and you switch over, or until you send it IMPORT END.");
    }

    private void remember(FollowAttempt failed, NewCopyException reason) {
        pauseSeconds = failed.timeWithAllDumps().compareTo(MAX_PAUSE) > 0 ? 0 : pauseSeconds;
        if (failed.hasAllDumps()) {
            // Copies succeed, so the pause only has to keep the source from sending dumps most of the time.
            pauseSeconds = Math.min(pauseSeconds, 1 + failed.timeOfDumps().toSeconds());
        }
        hasBegun |= failed.mayHaveBegun();
        isReplacing &= !failed.hasAllDumps();
        broken.removeIf(failed::hasDump);
        if (reason.stream >= 0) {
            broken.add(reason.stream);
        } else if (reason.stream == NewCopyException.ALL_STREAMS) {
            IntStream.range(0, routing.streams()).forEach(broken::add);
        }
    }

    /** Doubles the pause each time, because each attempt may cost the source a dump. */
    private void backOff(MigrationException reason) throws InterruptedException {
        printer.print(reason.getMessage() + (pauseSeconds == 0 ? "" : ". Trying again in " + pauseSeconds + " s"));
        TimeUnit.SECONDS.sleep(pauseSeconds);
        pauseSeconds = Math.min(MAX_PAUSE.toSeconds(), Math.max(1, 2 * pauseSeconds));
    }

    /** Returns the next attempt; empty if the import has ended meanwhile. */
    private Optional<FollowAttempt> prepare() throws InterruptedException {
        List<RedisImportStatus> statuses = RedisImportStatus.of(groups);
        if (hasBegun && !statuses.get(0).isImporting()) {
            return Optional.empty();
        }
        List<String> identities = source.identities();
        SourceRecord record = new SourceRecord(
                identities,
                source.endpoints().stream()
                        .limit(MAX_RECORDED_ADDRESSES)
                        .map(ServerEndpoint::toString)
                        .toList(),
                FollowerCircleCheck.run(source, identities, groups),
                comparison.find());
        boolean replaces = isReplacing && identities.equals(firstIdentities);
        boolean isFresh = replaces || statuses.stream().noneMatch(RedisImportStatus::isImporting);
        boolean hasData = statuses.stream().anyMatch(RedisImportStatus::hasData);
        if (isFresh && !replaces && hasData) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "the cluster has data: add --replace to delete it"
                            + (source.databases().isEmpty()
                                    ? ". But " + source + " has no keys: check that you have not swapped the addresses"
                                    : ""));
        } else if (isFresh && groups.size() > 1) {
            requireOneDatabase();
        }
        // Users and settings can be set during the copy. A copy that exists is kept up to date, whatever else it lacks.
        String ofGroups = record.omissions().get(Omission.GROUPS);
        if (isFresh && ofGroups != null) {
            throw Omission.GROUPS.refusal(ofGroups);
        } else if (attempts == 0) {
            record.omissions().values().forEach(printer::warn);
        }
        FollowAttempt attempt = new FollowAttempt(source, groups, routing, commands, comparison, printer, attempts++);
        attempt.onFullHeap(fullHeap);
        if (isFresh) {
            attempt.beginWithFirstCommand(statuses, record, replaces);
        } else {
            Set<Integer> dumped = FollowPlan.streamsToDump(source, routing, statuses, identities, broken);
            hasBegun = true;
            attempt.takeOver(statuses, record, dumped);
            if (!dumped.isEmpty()) {
                printer.print("taking a new copy of " + describe(dumped));
            }
        }
        return Optional.of(attempt);
    }

    private String describe(Set<Integer> streams) {
        return streams.size() == routing.streams()
                ? source.toString()
                : IntStream.range(0, routing.streams())
                        .filter(streams::contains)
                        .mapToObj(stream -> source.streams().get(stream).toString())
                        .collect(Collectors.joining(", "));
    }

    private void requireOneDatabase() throws InterruptedException {
        List<String> others =
                source.databases().stream().filter(name -> !name.equals("db0")).toList();
        if (!others.isEmpty()) {
            throw new MigrationException(
                    source + " has keys in " + String.join(", ", others) + ", but a cluster with shards has"
                            + " only database 0: move or delete those keys, or use a cluster without shards");
        }
    }
}
