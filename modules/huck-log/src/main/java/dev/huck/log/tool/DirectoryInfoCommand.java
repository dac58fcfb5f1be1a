package dev.huck.log.tool;

import dev.huck.raft.api.DirectoryInfo;
import dev.huck.raft.api.NodeDirectory;
import java.io.PrintWriter;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code huck-log info}, which summarises a node's directory or a backup file. */
@Command(
        name = "info",
        description = {
            "Shows the node's identity, term and vote, its log and snapshots, and the members of its cluster."
                    + " Changes nothing.",
            ""
        },
        mixinStandardHelpOptions = true)
final class DirectoryInfoCommand extends NodeDirectoryCommand {
    @Option(names = "--json", description = "print one JSON object instead; ids are hexadecimal")
    private boolean json;

    @Override
    int run(NodeDirectory directory, PrintWriter out) {
        DirectoryInfo info = directory.info();
        Map<String, DirectoryInfo> groups = new TreeMap<>();
        directory
                .groups()
                .forEach(name -> groups.put(name, directory.group(name).info()));
        if (json) {
            out.println(groups.isEmpty() ? JsonFormatter.of(info) : JsonFormatter.of(info, "groups", groups));
        } else {
            DirectoryInfoFormatter.lines(info, groups).forEach(out::println);
        }
        boolean isIntact = info.damages().isEmpty()
                && groups.values().stream().allMatch(group -> group.damages().isEmpty());
        return isIntact ? HuckLog.EXIT_OK : HuckLog.EXIT_DAMAGED;
    }
}
