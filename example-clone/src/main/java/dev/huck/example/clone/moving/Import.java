package dev.huck.example.clone.moving;

import dev.huck.example.clone.moving.Batches.Batch;
import dev.huck.example.clone.moving.Run.Existing;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code bin/clone import}: copies an RDB file into a cluster. */
final class Import {
    private final Path file;
    private final Existing existing;
    private final Run run;
    private final Report report;
    private final long now = System.currentTimeMillis();

    Import(Path file, Existing existing, Run run, Report report) {
        this.file = file;
        this.existing = existing;
        this.run = run;
        this.report = report;
    }

    void run() throws InterruptedException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new Failure(file + " is not a file that can be read");
        }
        Status status = run.status();
        if (status.isImporting() && existing != Existing.REPLACE) {
            throw new Failure(
                    Failure.IN_THE_WAY,
                    "another import or follow has not ended: add --replace to delete its data, or keep its data"
                            + " with the command IMPORT END");
        } else if (status.hasData() && existing == Existing.REFUSE) {
            throw new Failure(
                    Failure.IN_THE_WAY, "the cluster has data: add --replace to delete it, or --merge to add to it");
        }
        // The whole file is validated first, because the checksum is at the end and even the last key may be
        // unsupported.
        report.say("checking " + file);
        DumpCommands checked = new DumpCommands(existing, now, command -> {});
        try {
            read(checked);
        } catch (Failure e) {
            throw new Failure(e.getMessage() + "; nothing was changed");
        }
        run.begin(existing);
        try {
            copy(checked.keys());
        } catch (Failure e) {
            throw new Failure(e.getMessage() + "\nThe import is not complete. Run it again with --replace, or keep the"
                    + " partial data with the command IMPORT END: until then the cluster refuses writes.");
        }
        run.end();
        report.say("imported " + Report.count(checked.keys(), "key")
                + (checked.expired() == 0 ? "" : "; left out " + Report.count(checked.expired(), "expired key")));
    }

    private void copy(long keys) throws InterruptedException {
        Batches batches = new Batches();
        DumpCommands commands = new DumpCommands(existing, now, command -> batches.add(List.of(command), null));
        batches.fill(() -> read(commands));
        for (List<Batch> next = batches.take(1_000); next != null; next = batches.take(1_000)) {
            if (!run.apply(next)) {
                throw new Failure("another client has sent IMPORT END");
            }
            report.progress("copying: " + Report.count(commands.keys(), "key") + " of " + Report.count(keys, "key"));
        }
    }

    private void read(DumpCommands commands) {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            commands.read(in);
        } catch (IOException e) {
            throw new Failure(
                    file + " can't be imported: " + (e instanceof EOFException ? "the file is cut off" : Failure.reason(e)));
        }
    }
}
