package dev.huck.log.tool;

import dev.huck.raft.api.NodeDirectory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code huck-log convert}, which moves a node's log to another log store. */
@Command(
        name = "convert",
        description = {
            "Copies the log to another log store, compares the copy with it, and replaces it. The old log is kept beside"
                    + " the new one.",
            ""
        },
        mixinStandardHelpOptions = true)
final class ConvertLogCommand extends ConfirmedDirectoryChangeCommand {
    @Option(
            names = "--to",
            paramLabel = "BACKEND",
            required = true,
            description = "the log store: segment, lmdb, chronicle")
    private String backend = "";

    ConvertLogCommand() {
        super("yes", "The log already uses that log store.");
    }

    @Override
    NodeDirectory.Change prepare(NodeDirectory directory) {
        return directory.convert(backend);
    }
}
