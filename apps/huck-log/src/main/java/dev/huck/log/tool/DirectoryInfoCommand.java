package dev.huck.log.tool;

import dev.huck.raft.api.NodeDirectory;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
        NodeDirectory.Info info = directory.info();
        Map<String, NodeDirectory.Info> groups = new TreeMap<>();
        directory
                .groups()
                .forEach(name -> groups.put(name, directory.group(name).info()));
        Optional<NodeDirectory.Coverage> coverage = directory.coverage();
        if (json) {
            Map<String, Object> more = new HashMap<>(groups.isEmpty() ? Map.of() : Map.of("groups", groups));
            coverage.ifPresent(found -> more.put("coverage", found));
            out.println(JsonFormatter.of(info, more));
        } else {
            DirectoryInfoFormatter.lines(info, groups, coverage).forEach(out::println);
        }

        boolean isIntact = info.damages().isEmpty()
                && groups.values().stream().allMatch(group -> group.damages().isEmpty());
        return isIntact ? HuckLog.EXIT_OK : HuckLog.EXIT_DAMAGED;
    }
}
