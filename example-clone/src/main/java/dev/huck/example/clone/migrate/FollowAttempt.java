package dev.huck.example.clone.migrate;

import static dev.huck.example.clone.migrate.MigrationProgressPrinter.count;

import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.command.dump.RunningDump;
import dev.huck.example.clone.command.dump.StandbyCopy;
import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Copies the source's dumps and streams into the cluster, until the import ends or a stream can't be continued. */
final class FollowAttempt {
    private static final long POLL_INTERVAL_MILLIS = 500;

    private static final long COMPARISON_INTERVAL_MILLIS = 2_000;

    /** The commands that a master replicates only during an atomic slot migration. */
    private static final Set<String> SLOT_COMMANDS = Set.of("cluster", "trimslots");

    private final MigrationSource source;
    private final List<MigrationTargetClient> groups;
    private final StreamRouting routing;
    private final Supplier<CommandTable> commands;
    private final MigrationProgressPrinter printer;
    private final SourceComparison comparison;
    private final int number;
    private final ClusterImport run;
    private final List<RedisReplicationReader> readers = new ArrayList<>();
    private final AtomicBoolean hasWarnedOfSplit = new AtomicBoolean();

    /** For each stream of a Huck source that is dumped, the positions of the copies that the dump replaces. Each is checked once. */
    private final Map<Integer, List<RedisReplicationPosition>> replaced = new ConcurrentHashMap<>();

    /** Why the first group has given up its copy, which no other thread may begin again; guarded by {@link ClusterImport#begin}. */
    private @Nullable MigrationException circle;

    /** A Huck node aborts a stalled dump if a further one waits, so a short pause of the cluster would restart the copy. */
    private final Semaphore dumpPermits = new Semaphore(RunningDump.MAX_CONCURRENT, true);

    private final Set<Integer> streamsWithPermit = ConcurrentHashMap.newKeySet();

    private SourceRecord recorded = SourceRecord.of("");
    private boolean hasRedis8;
    private boolean hadWholeCopy;
    private volatile boolean hasAllDumps;
    private final long createdAt = System.nanoTime();
    private volatile long allDumpsAt;

    /** @param number the number of earlier attempts, so that each one asks another node first */
    FollowAttempt(
            MigrationSource source,
            List<MigrationTargetClient> groups,
            StreamRouting routing,
            Supplier<CommandTable> commands,
            SourceComparison comparison,
            MigrationProgressPrinter printer,
            int number) {
        this.source = source;
        this.groups = groups;
        this.routing = routing;
        this.commands = commands;
        this.printer = printer;
        this.comparison = comparison;
        this.number = number;
        run = new ClusterImport(groups, routing);
    }

    /** See {@link RedisImportSession#onFullHeap}. */
    void onFullHeap(Runnable check) {
        run.onFullHeap(check);
    }

    /** Copies everything. The cluster stays as it is until the source sends data. */
    void beginWithFirstCommand(List<RedisImportStatus> statuses, SourceRecord record, boolean replaces) {
        inspect(statuses, record);
        hadWholeCopy = false;
        boolean keepsData = replaces && statuses.stream().anyMatch(RedisImportStatus::hasData);
        run.beginWith((group, session) -> {
            if (circle != null) {
                throw circle;
            } else if (!hasRedis8) {
                session.begin(replaces ? ExistingDataPolicy.REPLACE : ExistingDataPolicy.REFUSE);
                return;
            }
            session.beginCopy(statuses.get(group), record, keepsData);
            if (keepsData && group == 0) {
                requireStillNoCircle(session, statuses.get(0));
            }
        });
    }

    /** Two programs may close a circle at once. Each has recorded its source by now, so at least one of them finds the circle. */
    private void requireStillNoCircle(RedisImportSession session, RedisImportStatus earlier)
            throws InterruptedException {
        try {
            FollowerCircleCheck.run(source, recorded.identities(), groups);
        } catch (MigrationException e) {
            circle = e;
            session.discardCopy(earlier);
            throw e;
        }
    }

    /** The source may have lost writes between the plan and the dump. A reader of Redis needs no check, because it never waits. */
    private void requireStillNoLoss(int stream) throws InterruptedIOException {
        List<RedisReplicationPosition> positions = replaced.remove(stream);
        if (positions == null) {
            return;
        }
        MigrationSource.SourceStream server = source.streams().get(stream);
        try {
            MigrationSource.StreamEnd end = server.end();
            if (positions.stream().anyMatch(position -> end.historyOf(position) == MigrationSource.History.DIVERGED)) {
                throw new NewCopyException(stream, "the history of " + server + " has changed before its dump");
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    /** Takes over from the earlier run. The groups of the dumped streams begin a new copy, and the others resume. */
    void takeOver(List<RedisImportStatus> statuses, SourceRecord record, Set<Integer> dumped)
            throws InterruptedException {
        inspect(statuses, record);
        run.beginWith((group, session) -> {
            RedisImportStatus status = statuses.get(group);
            MigrationPosition old = status.position();
            if (!dumped.contains(routing.firstStreamOf(group))) {
                run.resume(group, session.resume(status));
                if (hasRedis8 && (status.newCopy().isHidden() || !record.equals(status.source()))) {
                    record(group, RedisImportCommands.RECORD_SOURCE, record.toString());
                }
                return;
            }
            session.beginCopy(status, record, false);
            if (old != null && status.newCopy() != StandbyCopy.State.REPLACING) {
                run.keepPositionsInOtherStreams(group, old);
                for (int stream : source instanceof HuckSource ? routing.streamsOf(group) : List.<Integer>of()) {
                    replaced.computeIfAbsent(stream, none -> new ArrayList<>())
                            .add(old.sources().get(stream));
                }
            }
        });
        run.begin();
        hasAllDumps = dumped.isEmpty();
        allDumpsAt = System.nanoTime();
    }

    private void inspect(List<RedisImportStatus> statuses, SourceRecord record) {
        recorded = record;
        hasRedis8 = statuses.stream().allMatch(RedisImportStatus::canLoadNewCopy);
        hadWholeCopy = statuses.stream().allMatch(status -> status.position() != null);
    }

    private void record(int group, String what, String text) throws InterruptedException {
        try {
            run.add(0, Map.of(group, List.of(new DatabaseCommand(0, Command.of(what, text)))), null);
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        }
    }

    /** Returns when another client has ended the import. */
    void run() throws InterruptedException {
        String switchOption =
                source.fence().problem().isEmpty() ? "--switch" : "--finish after you have stopped all writes";
        List<ClusterImport.Task> tasks = new ArrayList<>();
        for (int stream = 0; stream < routing.streams(); stream++) {
            readers.add(reader(stream));
            int same = stream;
            tasks.add(() -> read(same));
        }
        tasks.add(() -> watch(switchOption));
        tasks.add(this::recordOmissions);
        run.copy(tasks, this::acknowledge, this::reportCopying);
    }

    private void read(int stream) throws InterruptedException {
        if (source instanceof HuckSource && !hasDump(stream)) {
            dumpPermits.acquire();
            streamsWithPermit.add(stream);
        }
        readers.get(stream).read();
    }

    /** Ends all threads, after which another attempt may use the same clients. */
    void stop() throws InterruptedException {
        run.stop(() -> readers.forEach(RedisReplicationReader::close));
    }

    boolean mayHaveBegun() {
        return run.mayHaveBegun();
    }

    /** Whether the cluster had a whole copy of this source when the attempt began. */
    boolean hadWholeCopy() {
        return hadWholeCopy;
    }

    boolean hasDump(int stream) {
        return run.applied(stream) != null;
    }

    boolean hasAllDumps() {
        return hasAllDumps;
    }

    /** Returns how long the dumps have taken; zero until all have arrived. */
    Duration timeOfDumps() {
        return hasAllDumps ? Duration.ofNanos(allDumpsAt - createdAt) : Duration.ZERO;
    }

    Duration timeWithAllDumps() {
        return hasAllDumps ? Duration.ofNanos(System.nanoTime() - allDumpsAt) : Duration.ZERO;
    }

    /** Creates a reader that starts at the position of the group that is furthest behind. */
    private RedisReplicationReader reader(int stream) {
        MigrationSource.SourceStream server = source.streams().get(stream);
        CommandSplitter splitter = source.splitter(
                stream,
                commands,
                groups.size() - 1,
                ". The copy can't go on: once the source no longer gets such commands, run follow with --replace");
        RedisReplicationReader.CommandOutput output = (received, isTransaction, after) -> {
            requireStillNoLoss(stream);
            List<DatabaseCommand> kept = new ArrayList<>();
            for (DatabaseCommand each : received) {
                if (SLOT_COMMANDS.contains(each.command().name())) {
                    throw SourceMasters.movesSlots(
                            server + " has sent '" + each.command().name() + "'");
                } else if (stream == 0
                        || !each.command().name().equals("function")) { // All masters have the same functions.
                    kept.add(each);
                }
            }
            Map<Integer, List<DatabaseCommand>> parts = splitter.split(kept);
            if (isTransaction && routing.streams() == 1 && !hasWarnedOfSplit.get()) {
                splitter.keysInTwoSlots(kept).ifPresent(keys -> warnOfSplit(keys, parts));
            }
            run.add(stream, parts, after);
            if (after != null && streamsWithPermit.remove(stream)) {
                dumpPermits.release();
            }
        };
        List<String> identities = recorded.identities();
        String identity = identities.get(Math.min(stream, identities.size() - 1));
        return new RedisReplicationReader(
                server,
                stream,
                identity,
                number,
                run.applied(stream),
                hasRedis8,
                comparison.without(),
                output,
                printer);
    }

    private void warnOfSplit(String keys, Map<Integer, List<DatabaseCommand>> parts) {
        hasWarnedOfSplit.set(true);
        String warning = "a transaction or script of the source has written keys in several slots, such as " + keys
                + ". The copy has its writes, but after the switch the cluster refuses it with CROSSSLOT: give its keys one hash tag";
        printer.warn(warning);
        if (hasRedis8) {
            parts.computeIfAbsent(0, none -> new ArrayList<>())
                    .add(new DatabaseCommand(0, Command.of(RedisImportCommands.RECORD_WARNING, warning)));
        }
    }

    private synchronized void acknowledge() {
        boolean hasAll = true;
        for (int stream = 0; stream < readers.size(); stream++) {
            RedisReplicationPosition reached = run.applied(stream);
            hasAll &= reached != null;
            if (reached != null) {
                readers.get(stream).applied(reached.offset());
            }
        }
        if (hasAll && !hasAllDumps) {
            allDumpsAt = System.nanoTime();
            hasAllDumps = true;
            printer.print("copied " + count(keys(), "key"));
        }
    }

    private void reportCopying() {
        if (!hasAllDumps && run.mayHaveBegun()) {
            printer.progress("copying: " + count(keys(), "key"));
        }
    }

    private long keys() {
        return readers.stream().mapToLong(RedisReplicationReader::keys).sum();
    }

    /**
     * Watches the source's slots, and reports the replication lag. The cluster is up to date when it has reached the source's
     * offsets from the previous poll.
     */
    private void watch(String switchOption) throws InterruptedException {
        boolean wasUpToDate = false;
        while (true) {
            source.watch();
            List<Optional<MigrationSource.StreamEnd>> goals = new ArrayList<>();
            for (MigrationSource.SourceStream stream : source.streams()) {
                goals.add(endOf(stream));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
            boolean isKnown = hasAllDumps;
            long behind = 0;
            for (int stream = 0; stream < goals.size(); stream++) {
                RedisReplicationPosition reached = run.applied(stream);
                Optional<MigrationSource.StreamEnd> goal = goals.get(stream);
                // The offsets of two different streams say nothing about each other.
                if (reached != null && goal.isPresent() && goal.get().sharesHistoryWith(reached)) {
                    behind += Math.max(0, goal.get().offset() - reached.offset());
                } else {
                    isKnown = false;
                }
            }
            boolean isUpToDate = isKnown && behind == 0;
            if (isUpToDate && !wasUpToDate) {
                printer.print("up to date. To switch over, leave this running, and run the same command with "
                        + switchOption + " (and without --replace)");
            } else if (behind > 0 && wasUpToDate) {
                printer.print("behind by " + count(behind, "byte"));
            } else if (behind > 0) {
                printer.progress("behind by " + count(behind, "byte"));
            }
            wasUpToDate = isUpToDate;
        }
    }

    /** Keeps the cluster's record of what it lacks up to date, because {@code promote} can't ask the source. */
    private void recordOmissions() throws InterruptedException {
        Map<Omission, String> known = recorded.omissions();
        while (true) {
            TimeUnit.MILLISECONDS.sleep(COMPARISON_INTERVAL_MILLIS);
            Map<Omission, String> found;
            try {
                found = hasAllDumps ? comparison.find() : known;
            } catch (MigrationException e) {
                continue; // The readers and the senders report a server that does not answer.
            }
            if (hasRedis8 && !found.equals(known)) {
                record(
                        0,
                        RedisImportCommands.RECORD_SOURCE,
                        recorded.with(found).toString());
            }
            Collection<String> reported = known.values();
            found.values().stream().filter(text -> !reported.contains(text)).forEach(printer::warn);
            known = found;
        }
    }

    /** Returns nothing if the server does not answer. The {@link RedisReplicationReader} reports that failure. */
    private static Optional<MigrationSource.StreamEnd> endOf(MigrationSource.SourceStream server)
            throws InterruptedException {
        try {
            return Optional.of(server.end());
        } catch (MigrationException e) {
            return Optional.empty();
        }
    }
}
