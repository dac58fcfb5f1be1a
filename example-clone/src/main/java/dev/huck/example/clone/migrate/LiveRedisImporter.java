package dev.huck.example.clone.migrate;

import static dev.huck.example.clone.migrate.MigrationProgressPrinter.count;

import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.raft.api.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * {@code bin/clone follow}: copies a {@link MigrationSource} into a cluster, and keeps the copy up to date until the
 * {@link MigrationSwitchover}.
 */
final class LiveRedisImporter {
    private static final long POLL_INTERVAL_MILLIS = 500;

    /** The commands that a master replicates only during an atomic slot migration. */
    private static final Set<String> SLOT_COMMANDS = Set.of("cluster", "trimslots");

    private final MigrationSource source;
    private final ExistingDataPolicy existingData;
    private final List<MigrationTargetClient> groups;
    private final Supplier<CommandTable> commands;
    private final MigrationProgressPrinter printer;
    private final ClusterImport run;
    private final List<RedisReplicationReader> readers = new ArrayList<>();

    private volatile boolean hasAllDumps;

    LiveRedisImporter(
            MigrationSource source,
            ExistingDataPolicy existingData,
            List<MigrationTargetClient> groups,
            Supplier<CommandTable> commands,
            MigrationProgressPrinter printer) {
        this.source = source;
        this.existingData = existingData;
        this.groups = groups;
        this.commands = commands;
        this.printer = printer;
        run = new ClusterImport(
                groups, existingData, source.layout(), source.streams().size());
    }

    void run() throws InterruptedException {
        source.compareWith(groups.get(0), printer);
        List<RedisImportStatus> statuses = RedisImportStatus.of(groups);
        if (existingData == ExistingDataPolicy.REFUSE && statuses.stream().anyMatch(RedisImportStatus::isImporting)) {
            resume(statuses);
        } else if (existingData == ExistingDataPolicy.REFUSE
                && statuses.stream().anyMatch(RedisImportStatus::hasData)) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT, "the cluster has data: add --replace to delete it");
        } else if (groups.size() > 1) {
            requireOneDatabase();
        }
        Optional<String> versionProblem = source.fence().problem();
        versionProblem.ifPresent(printer::warn);
        String switchOption = versionProblem.isEmpty() ? "--switch" : "--finish after you have stopped all writes";
        boolean hasRedis8 = RedisImportStatus.hasRedis8(groups);
        List<ClusterImport.Task> tasks = new ArrayList<>();
        for (int master = 0; master < source.streams().size(); master++) {
            readers.add(reader(master, hasRedis8));
            tasks.add(readers.get(master)::read);
        }
        tasks.add(() -> watch(switchOption));
        try {
            run.copy(tasks, this::acknowledge, this::reportCopying);
        } catch (MigrationException e) {
            String locked =
                    "\nThe cluster refuses writes until a later follow is up to date and you switch over, or until you send it IMPORT END.";
            throw run.mayHaveBegun() ? new MigrationException(e.exitCode, e.getMessage() + locked) : e;
        }
        if (!hasAllDumps) {
            throw new MigrationException("another client has sent IMPORT END before the copy was complete");
        }
        printer.print("the cluster accepts writes now, and no longer follows " + source);
    }

    private void requireOneDatabase() throws InterruptedException {
        List<String> others = source.otherDatabases();
        if (!others.isEmpty()) {
            throw new MigrationException(
                    source + " has keys in " + String.join(", ", others) + ", but a cluster with shards has"
                            + " only database 0: move or delete those keys, or use a cluster without shards");
        }
    }

    private void resume(List<RedisImportStatus> statuses) throws InterruptedException {
        List<MigrationSource.StreamEnd> ends = source.ends();
        for (RedisImportStatus status : statuses) {
            MigrationPosition found = status.position();
            if (!status.isImporting()) {
                throw new MigrationException(
                        MigrationException.DATA_CONFLICT,
                        "only some shards are being filled: complete an interrupted switch by running it again, or add"
                                + " --replace to start again");
            } else if (found == null || !status.failure().isEmpty()) {
                throw new MigrationException(
                        MigrationException.DATA_CONFLICT,
                        "the cluster's copy is not complete: unless another run is still copying, add --replace to"
                                + " start again");
            }
            source.requireLayoutOf(found);
            for (int master = 0; master < ends.size(); master++) {
                if (!ends.get(master).sharesHistoryWith(found.sources().get(master))) {
                    throw new MigrationException(
                            MigrationException.DATA_CONFLICT,
                            "the cluster has a copy of another source than "
                                    + source.streams().get(master) + ", or has writes"
                                    + " that this source lost in a restart, failover or restore: add --replace to delete the copy, or"
                                    + " keep the copy with the command IMPORT END");
                }
            }
        }
        run.resume(statuses);
        hasAllDumps = true;
    }

    /** Creates a reader that starts at the position of the group that is furthest behind. */
    private RedisReplicationReader reader(int master, boolean hasRedis8) {
        MigrationSource.SourceStream server = source.streams().get(master);
        CommandSplitter splitter = source.splitter(
                master, commands, groups.size() - 1, ". The copy can't go on; --replace copies everything again");
        RedisReplicationReader.CommandOutput output = (received, after) -> {
            List<DatabaseCommand> kept = new ArrayList<>();
            for (DatabaseCommand each : received) {
                if (SLOT_COMMANDS.contains(each.command().name())) {
                    throw SourceMasters.movesSlots(
                            server + " has sent '" + each.command().name() + "'");
                } else if (master == 0
                        || !each.command().name().equals("function")) { // All masters have the same functions.
                    kept.add(each);
                }
            }
            run.add(master, splitter.split(kept), after);
        };
        return new RedisReplicationReader(server, run.applied(master), existingData, hasRedis8, output, printer);
    }

    private synchronized void acknowledge() {
        for (int master = 0; master < readers.size(); master++) {
            RedisReplicationPosition reached = run.applied(master);
            if (reached == null) {
                return;
            }
            readers.get(master).applied(reached.offset());
        }
        if (!hasAllDumps) {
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
            long[] goals = new long[readers.size()];
            for (int master = 0; master < goals.length; master++) {
                goals[master] = offsetOf(source.streams().get(master));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
            boolean isKnown = hasAllDumps;
            long behind = 0;
            for (int master = 0; master < goals.length; master++) {
                RedisReplicationPosition reached = run.applied(master);
                isKnown &= goals[master] >= 0;
                behind += reached == null ? 0 : Math.max(0, goals[master] - reached.offset());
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

    /**
     * Returns the replication offset of a server, or -1 if the server does not answer. The {@link RedisReplicationReader} reports
     * that failure.
     */
    private static long offsetOf(MigrationSource.SourceStream server) throws InterruptedException {
        try {
            return server.end().offset();
        } catch (MigrationException e) {
            return -1;
        }
    }
}
