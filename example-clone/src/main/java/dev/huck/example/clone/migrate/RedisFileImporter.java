package dev.huck.example.clone.migrate;

import static dev.huck.example.clone.migrate.MigrationProgressPrinter.count;

import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.migrate.RdbToCommands.CommandSink;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Result;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** {@code bin/clone import}: copies the RDB file or append-only files of one or several servers into a cluster. */
final class RedisFileImporter {
    private final List<RedisDataFiles> sources;
    private final ExistingDataPolicy existingData;
    private final Set<Omission> without;
    private final List<MigrationTargetClient> groups;
    private final Supplier<CommandTable> commands;
    private final MigrationProgressPrinter printer;
    private boolean hasRedis8;
    private final long now = System.currentTimeMillis();

    /** The numbers of keys, of expired keys and of further commands in the files. */
    private record Contents(long keys, long expired, long commands) {}

    RedisFileImporter(
            List<RedisDataFiles> sources,
            ExistingDataPolicy existingData,
            Set<Omission> without,
            List<MigrationTargetClient> groups,
            Supplier<CommandTable> commands,
            MigrationProgressPrinter printer) {
        this.sources = sources;
        this.existingData = existingData;
        this.without = without;
        this.groups = groups;
        this.commands = commands;
        this.printer = printer;
    }

    void run() throws InterruptedException {
        List<RedisImportStatus> statuses = RedisImportStatus.of(groups);
        boolean hasData = statuses.stream().anyMatch(RedisImportStatus::hasData);
        if (statuses.stream().anyMatch(RedisImportStatus::isImporting) && existingData != ExistingDataPolicy.REPLACE) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "another import or follow has not ended: add --replace to delete its data, or keep its data"
                            + " with the command IMPORT END");
        } else if (hasData && existingData == ExistingDataPolicy.REFUSE) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "the cluster has data: add --replace to delete it, or --merge to add to it");
        }
        hasRedis8 = RedisImportStatus.hasRedis8(groups);
        // All data is validated first, because the checksum is at the end and even the last key may be unsupported.
        Contents contents = check(now);
        boolean hasCommands = contents.commands() > 0;
        if (hasCommands && contents.expired() > 0 && (groups.size() > 1 || sources.size() > 1)) {
            contents = check(0); // The expired keys will be copied, so they need a shard too.
        }
        boolean mergesCommands = hasCommands && existingData == ExistingDataPolicy.MERGE;
        if (mergesCommands && hasData) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "an append-only file can't be merged, because commands such as INCR and FLUSHALL would act on the"
                            + " cluster's own keys: let Redis load it, send SAVE, and merge that dump");
        }
        ClusterImport run = new ClusterImport(groups, StreamRouting.FILES);
        run.beginWith((group, session) -> session.begin(mergesCommands ? ExistingDataPolicy.REFUSE : existingData));
        try {
            run.begin();
            // Expired keys are copied if commands follow, because a command may extend a TTL or read such a key.
            String copied = copy(run, hasCommands ? 0 : now, contents.keys() + (hasCommands ? contents.expired() : 0));
            run.end();
            printer.print("imported " + copied);
        } catch (MigrationException e) {
            if (!run.mayHaveBegun()) {
                throw e;
            }
            throw new MigrationException(
                    e.getMessage() + "\nThe import is not complete. Run it again with --replace, or keep the"
                            + " partial data with the command IMPORT END: until then the cluster refuses writes.");
        }
    }

    /** Reads all files as {@link #copy} does, but sends nothing. */
    private Contents check(long expiredBefore) throws InterruptedException {
        Contents sum = new Contents(0, 0, 0);
        DisjointFilesCheck disjoint = new DisjointFilesCheck();
        for (RedisDataFiles files : sources) {
            printer.print("checking " + files);
            CommandSplitter splitter = splitter(slot -> disjoint.useSlot(files, slot));
            CommandSink sink = each -> {
                if (sources.size() > 1 && each.command().name().equals("function")) {
                    disjoint.useFunction(files, each.command());
                }
                splitter.split(List.of(each));
            };
            RdbToCommands dump = new RdbToCommands(
                    ExistingDataPolicy.REFUSE, expiredBefore, hasRedis8, without, sink, printer::warn);
            Set<String> names = new TreeSet<>();
            AofToCommands log = new AofToCommands(hasRedis8, each -> {
                names.add(each.command().name());
                sink.take(each);
            });
            try {
                files.read(dump, log);
                disjoint.endFile();
                for (String name : names) {
                    requireCommand(files, name);
                }
            } catch (MigrationException e) {
                throw new MigrationException(e.exitCode, e.getMessage() + "; nothing was changed");
            }
            if (dump.isAofBase() && log.commands() == 0 && !files.hasManifest()) {
                files.requireAcceptedAsPart(without);
            }
            sum = new Contents(
                    sum.keys() + dump.keys(), sum.expired() + dump.expired(), sum.commands() + log.commands());
        }
        return sum;
    }

    private CommandSplitter splitter(IntConsumer usedSlots) {
        return new CommandSplitter(commands, groups.size() - 1, sources.size() > 1 ? usedSlots : null, "");
    }

    private void requireCommand(RedisDataFiles files, String name) throws InterruptedException {
        MigrationTargetClient cluster = groups.get(0);
        Result reply = cluster.retry(() -> cluster.call("COMMAND", "INFO", name));
        if (!(((Result.Array) reply).elements().get(0) instanceof Result.Array info)
                || info.elements().isEmpty()) {
            throw new MigrationException(files + " has the command '"
                    + RdbFile.text(name.getBytes(StandardCharsets.UTF_8))
                    + "', which Huck lacks: let Redis load it, send SAVE, and import that dump");
        }
    }

    /** Copies the data without the keys that expired before the given time, and describes what was copied. */
    private String copy(ClusterImport run, long expiredBefore, long keys) throws InterruptedException {
        CommandSplitter splitter = splitter(slot -> {});
        CommandSink sink =
                each -> run.add(0, splitter.split(List.of(sources.size() > 1 ? replacing(each) : each)), null);
        RdbToCommands dump = new RdbToCommands(existingData, expiredBefore, hasRedis8, without, sink, warning -> {});
        AofToCommands log = new AofToCommands(hasRedis8, sink);
        Runnable report = () ->
                printer.progress("copying: " + count(dump.keys(), "key") + " of " + count(keys, "key") + replayed(log));
        if (!run.copy(List.of(() -> sources.forEach(files -> files.read(dump, log))), () -> {}, report)) {
            throw new MigrationException("another client has sent IMPORT END");
        }
        return count(dump.keys(), "key")
                + replayed(log)
                + (dump.expired() == 0 ? "" : "; left out " + count(dump.expired(), "expired key"));
    }

    /** Lets {@code FUNCTION LOAD} replace the same library of an earlier file. */
    private static DatabaseCommand replacing(DatabaseCommand each) {
        Command command = each.command();
        return command.name().equals("function")
                ? new DatabaseCommand(0, Command.of("function", "load", "replace", command.bytes(command.count() - 1)))
                : each;
    }

    private static String replayed(AofToCommands log) {
        return log.commands() == 0 ? "" : ", then replayed " + count(log.commands(), "command");
    }
}
