package dev.huck.log.tool;

import dev.huck.raft.api.DirectoryCheck;
import dev.huck.raft.api.DirectoryDamage;
import dev.huck.raft.api.NodeDirectory;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code huck-log verify}, which checks a node's directory or a backup file for damage. */
@Command(
        name = "verify",
        description = {
            "Reads and checks everything: both copies of the metadata file 'node', every snapshot, every record of the log, and whether these"
                    + " fit together. Changes nothing.",
            "Prints a line for each damage, up to when scheduled backups are complete, and finally entries=N first=N last=N term=N corrupt=N.",
            "A group that is missing from a backup counts as corrupt.",
            ""
        },
        mixinStandardHelpOptions = true)
final class VerifyCommand extends NodeDirectoryCommand {
    @Option(names = "--json", description = "print one JSON object instead")
    private boolean json;

    @Override
    int run(NodeDirectory directory, PrintWriter out) {
        DirectoryCheck check;
        if (json) {
            List<DirectoryDamage> damages = new ArrayList<>();
            check = directory.verify(damages::add);
            Map<String, Object> fields = new HashMap<>(Map.of("check", check, "damages", damages));
            directory.coverage().ifPresent(coverage -> fields.put("coverage", coverage));
            out.println(JsonFormatter.of(fields));
        } else {
            check = directory.verify(damage -> out.println(TerminalFormatter.of(damage)));
            directory.coverage().ifPresent(coverage -> out.println("complete " + TerminalFormatter.of(coverage)));
            out.println(TerminalFormatter.of(check));
        }
        return check.corrupt() == 0 ? HuckLog.EXIT_OK : HuckLog.EXIT_DAMAGED;
    }
}
