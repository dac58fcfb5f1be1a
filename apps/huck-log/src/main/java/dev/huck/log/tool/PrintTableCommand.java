package dev.huck.log.tool;

import dev.huck.json.TableDump;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.spi.BackupStore;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code huck-log table}. */
@Command(
        name = "table",
        description = {
            "Prints a table of a typed service as JSON lines, from a backup file or from the newest snapshot. Writes that only the log"
                    + " has are missing. Changes nothing.",
            ""
        },
        mixinStandardHelpOptions = true)
final class PrintTableCommand extends NodeDirectoryCommand {
    @Option(names = "--name", paramLabel = "NAME", required = true, description = "the table's field, such as orders")
    private String name = "";

    @Override
    int run(NodeDirectory directory, PrintWriter out) {
        NodeDirectory.Info info = directory.info();
        if (info.isBackup() && info.log().isEmpty()) {
            print(directory, out);
            return HuckLog.EXIT_OK;
        }
        if (info.snapshots().isEmpty()) {
            throw new HuckException.StartFailed("ERR " + info.location() + " has no snapshot", null);
        }
        String file = info.location() + "/" + info.snapshots().get(0).name();
        try (NodeDirectory snapshot = NodeDirectory.open(BackupStore.path(file))) {
            print(snapshot, out);
        }
        return HuckLog.EXIT_OK;
    }

    private void print(NodeDirectory snapshot, PrintWriter out) {
        snapshot.readState(state -> TableDump.read(state, name, out::println));
    }
}
