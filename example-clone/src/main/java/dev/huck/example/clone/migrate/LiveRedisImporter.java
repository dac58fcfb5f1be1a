package dev.huck.example.clone.migrate;

import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.raft.api.CommandTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

    private final MigrationSource source;
    private final List<MigrationTargetClient> groups;
    private final Supplier<CommandTable> commands;
    private final MigrationProgressPrinter printer;
    private final StreamRouting routing;

    /** Whether {@code --replace} was given, and has not yet brought a whole copy. */
    private boolean isReplacing;

    /** The source's identities at the start; {@code --replace} holds for no other. */
    private List<String> firstIdentities = List.of();

    /** Whether the cluster has refused writes for this program, which therefore ends when the cluster accepts them. */
    private boolean hasBegun;

    /** The streams that can't be continued. */
    private final Set<Integer> broken = new TreeSet<>();

    LiveRedisImporter(
            MigrationSource source,
            ExistingDataPolicy existingData,
            List<MigrationTargetClient> groups,
            Supplier<CommandTable> commands,
            MigrationProgressPrinter printer) {
        this.source = source;
        this.groups = groups;
        this.commands = commands;
        this.printer = printer;
        isReplacing = existingData == ExistingDataPolicy.REPLACE;
        routing = StreamRouting.of(source, groups.size() - 1);
    }

    void run() throws InterruptedException {
        source.compareWith(groups.get(0), printer);
        firstIdentities = source.identities();
        source.fence().problem().ifPresent(printer::warn);
        Optional<FollowAttempt> attempt = prepare(0);
        Duration pause = Duration.ZERO;
        for (int number = 1; attempt.isPresent(); number++) {
            FollowAttempt current = attempt.get();
            try {
                current.run();
                if (!current.hasAllDumps()) {
                    printer.warn("the import was ended before the new copy was complete");
                    requireOldCopy(current);
                }
                break;
            } catch (NewCopyException e) {
                current.stop();
                remember(current, e);
                pause = current.timeWithAllDumps().compareTo(MAX_PAUSE) > 0 ? Duration.ZERO : pause;
                pause = awaitNextAttempt(e, pause);
            } catch (MigrationException e) {
                throw hasBegun || current.mayHaveBegun() ? withLockedCluster(e) : e;
            }
            while (true) {
                try {
                    attempt = prepare(number);
                    break;
                } catch (MigrationException e) {
                    if (e.exitCode != MigrationException.FAILED) {
                        throw e;
                    }
                    pause = awaitNextAttempt(e, pause); // The source or the cluster may be restarting.
                }
            }
        }
        printer.print("the cluster accepts writes now, and no longer follows " + source);
    }

    private static void requireOldCopy(FollowAttempt attempt) {
        if (!attempt.hadWholeCopy()) {
            throw new MigrationException("another client has sent IMPORT END before the copy was complete");
        }
    }

    private static MigrationException withLockedCluster(MigrationException cause) {
        return new MigrationException(
                cause.exitCode,
                cause.getMessage()
                        + "\nThe cluster refuses writes until a later follow is up to date and you switch over, or until you send it IMPORT END.");
    }

    private void remember(FollowAttempt failed, NewCopyException reason) {
        hasBegun |= failed.mayHaveBegun();
        isReplacing &= !failed.hasAllDumps();
        broken.removeIf(failed::hasDump);
        if (reason.stream >= 0) {
            broken.add(reason.stream);
        }
    }

    /** Returns the next pause, which is twice as long, because each attempt may cost the source a dump. */
    private Duration awaitNextAttempt(MigrationException reason, Duration pause) throws InterruptedException {
        printer.print(reason.getMessage() + (pause.isZero() ? "" : ". Trying again in " + pause.toSeconds() + " s"));
        Thread.sleep(pause.toMillis());
        return Duration.ofSeconds(Math.min(MAX_PAUSE.toSeconds(), Math.max(1, 2 * pause.toSeconds())));
    }

    /** Returns the next attempt; empty if the import has ended meanwhile. */
    private Optional<FollowAttempt> prepare(int number) throws InterruptedException {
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
                FollowerCircleCheck.run(source, groups));
        boolean replaces = isReplacing && identities.equals(firstIdentities);
        boolean isFresh = replaces || statuses.stream().noneMatch(RedisImportStatus::isImporting);
        boolean hasData = statuses.stream().anyMatch(RedisImportStatus::hasData);
        if (isFresh && !replaces && hasData) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT, "the cluster has data: add --replace to delete it");
        } else if (isFresh && groups.size() > 1) {
            requireOneDatabase();
        }
        FollowAttempt attempt = new FollowAttempt(source, groups, routing, commands, printer, number);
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
