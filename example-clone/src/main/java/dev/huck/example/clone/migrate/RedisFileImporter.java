package dev.huck.example.clone.migrate;

import static dev.huck.example.clone.migrate.MigrationProgressPrinter.count;

import dev.huck.example.clone.migrate.MigrationBatchQueue.CommandBatch;
import dev.huck.example.clone.migrate.RdbToCommands.CommandSink;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.raft.api.Result;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** {@code bin/clone import}: copies an RDB file or append-only files into a cluster. */
final class RedisFileImporter {
    private final RedisDataFiles files;
    private final ExistingDataPolicy existingData;
    private final MigrationTargetClient cluster;
    private final RedisImportSession run;
    private final MigrationProgressPrinter printer;
    private final long now = System.currentTimeMillis();

    RedisFileImporter(
            RedisDataFiles files,
            ExistingDataPolicy existingData,
            MigrationTargetClient cluster,
            MigrationProgressPrinter printer) {
        this.files = files;
        this.existingData = existingData;
        this.cluster = cluster;
        this.printer = printer;
        run = new RedisImportSession(cluster);
    }

    void run() throws InterruptedException {
        RedisImportStatus status = run.status();
        if (status.isImporting() && existingData != ExistingDataPolicy.REPLACE) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "another import or follow has not ended: add --replace to delete its data, or keep its data"
                            + " with the command IMPORT END");
        } else if (status.hasData() && existingData == ExistingDataPolicy.REFUSE) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "the cluster has data: add --replace to delete it, or --merge to add to it");
        }
        // All data is validated first, because the checksum is at the end and even the last key may be unsupported.
        printer.print("checking " + files);
        RdbToCommands dump = new RdbToCommands(existingData, now, command -> {}, printer::warn);
        Set<String> names = new TreeSet<>();
        AofToCommands log = new AofToCommands(each -> names.add(each.command().name()));
        try {
            files.read(dump, log);
            for (String name : names) {
                requireCommand(name);
            }
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + "; nothing was changed");
        }
        boolean hasCommands = log.commands() > 0;
        boolean mergesCommands = hasCommands && existingData == ExistingDataPolicy.MERGE;
        if (mergesCommands && status.hasData()) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "an append-only file can't be merged, because commands such as INCR and FLUSHALL would act on the"
                            + " cluster's own keys: let Redis load it, send SAVE, and merge that dump");
        } else if (dump.isAofBase() && !hasCommands && !files.hasManifest()) {
            printer.warn(files + " is only the base of Redis's append-only files. For the later writes, import the"
                    + " folder with the manifest");
        }
        run.begin(mergesCommands ? ExistingDataPolicy.REFUSE : existingData);
        try {
            // Expired keys are copied if commands follow, because a command may extend a TTL or read such a key.
            String copied = copy(hasCommands ? 0 : now, dump.keys() + (hasCommands ? dump.expired() : 0));
            run.end();
            printer.print("imported " + copied);
        } catch (MigrationException e) {
            throw new MigrationException(
                    e.getMessage() + "\nThe import is not complete. Run it again with --replace, or keep the"
                            + " partial data with the command IMPORT END: until then the cluster refuses writes.");
        }
    }

    private void requireCommand(String name) throws InterruptedException {
        Result reply = cluster.retry(() -> cluster.call("COMMAND", "INFO", name));
        if (!(((Result.Array) reply).elements().get(0) instanceof Result.Array info)
                || info.elements().isEmpty()) {
            throw new MigrationException(files + " has the command '"
                    + RdbFile.text(name.getBytes(StandardCharsets.UTF_8))
                    + "', which Huck lacks: let Redis load it, send SAVE, and import that dump");
        }
    }

    /** Copies the data without the keys that expired before the given time, and describes what was copied. */
    private String copy(long expiredBefore, long keys) throws InterruptedException {
        MigrationBatchQueue batches = new MigrationBatchQueue();
        CommandSink sink = command -> batches.add(List.of(command), null);
        RdbToCommands dump = new RdbToCommands(existingData, expiredBefore, sink, warning -> {});
        AofToCommands log = new AofToCommands(sink);
        batches.startProducer(() -> files.read(dump, log));
        for (List<CommandBatch> next = batches.take(1_000); next != null; next = batches.take(1_000)) {
            if (!run.apply(next)) {
                throw new MigrationException("another client has sent IMPORT END");
            }
            printer.progress("copying: " + count(dump.keys(), "key") + " of " + count(keys, "key") + replayed(log));
        }
        return count(dump.keys(), "key")
                + replayed(log)
                + (dump.expired() == 0 ? "" : "; left out " + count(dump.expired(), "expired key"));
    }

    private static String replayed(AofToCommands log) {
        return log.commands() == 0 ? "" : ", then replayed " + count(log.commands(), "command");
    }
}
