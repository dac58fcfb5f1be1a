package dev.huck.log.tool;

import dev.huck.raft.api.NodeDirectory;
import picocli.CommandLine.Command;

/** Implements {@code huck-log repair}, which repairs damage as a starting node would. */
@Command(
        name = "repair",
        description = {
            "Repairs damage as the node would do when it starts: describes the changes, asks for confirmation, and makes them.",
            ""
        },
        mixinStandardHelpOptions = true)
final class RepairCommand extends ConfirmedDirectoryChangeCommand {
    RepairCommand() {
        super("yes", "Nothing is damaged: there is nothing to repair.");
    }

    @Override
    NodeDirectory.Change prepare(NodeDirectory directory) {
        return directory.repair();
    }
}
