package dev.huck.example.clone.migrate;

import dev.huck.example.clone.migrate.MigrationBatchQueue.CommandBatch;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code bin/clone import}: copies an RDB file into a cluster. */
final class RdbFileImporter {
    private final Path file;
    private final ExistingDataPolicy existingData;
    private final RedisImportSession run;
    private final MigrationProgressPrinter printer;
    private final long now = System.currentTimeMillis();

    RdbFileImporter(
            Path file, ExistingDataPolicy existingData, RedisImportSession run, MigrationProgressPrinter printer) {
        this.file = file;
        this.existingData = existingData;
        this.run = run;
        this.printer = printer;
    }

    void run() throws InterruptedException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new MigrationException(file + " is not a file that can be read");
        }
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
        // The whole file is validated first, because the checksum is at the end and even the last key may be
        // unsupported.
        printer.print("checking " + file);
        RdbToCommands checked = new RdbToCommands(existingData, now, command -> {});
        try {
            read(checked);
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + "; nothing was changed");
        }
        run.begin(existingData);
        try {
            copy(checked.keys());
        } catch (MigrationException e) {
            throw new MigrationException(
                    e.getMessage() + "\nThe import is not complete. Run it again with --replace, or keep the"
                            + " partial data with the command IMPORT END: until then the cluster refuses writes.");
        }
        run.end();
        printer.print("imported " + MigrationProgressPrinter.count(checked.keys(), "key")
                + (checked.expired() == 0
                        ? ""
                        : "; left out " + MigrationProgressPrinter.count(checked.expired(), "expired key")));
    }

    private void copy(long keys) throws InterruptedException {
        MigrationBatchQueue batches = new MigrationBatchQueue();
        RdbToCommands commands = new RdbToCommands(existingData, now, command -> batches.add(List.of(command), null));
        batches.startProducer(() -> read(commands));
        for (List<CommandBatch> next = batches.take(1_000); next != null; next = batches.take(1_000)) {
            if (!run.apply(next)) {
                throw new MigrationException("another client has sent IMPORT END");
            }
            printer.progress("copying: " + MigrationProgressPrinter.count(commands.keys(), "key") + " of "
                    + MigrationProgressPrinter.count(keys, "key"));
        }
    }

    private void read(RdbToCommands commands) {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            commands.read(in);
        } catch (IOException e) {
            throw new MigrationException(file + " can't be imported: "
                    + (e instanceof EOFException ? "the file is cut off" : MigrationException.reason(e)));
        }
    }
}
