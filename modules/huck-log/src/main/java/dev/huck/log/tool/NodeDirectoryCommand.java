package dev.huck.log.tool;

import dev.huck.raft.api.NodeDirectory;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base of all subcommands. It opens the node's directory that the command line names. */
abstract class NodeDirectoryCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "DIR",
            description = "a stopped node's directory, or a folder of backups. For info and verify also a backup file")
    private Path path = Path.of("");

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description =
                    "only this group (default: all groups for commands, info, verify, repair and convert; else 'default')")
    private @Nullable String group;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public final Integer call() {
        try (NodeDirectory directory = NodeDirectory.open(path)) {
            directory.notes().forEach(note -> spec.commandLine().getErr().println("note: " + note));
            return run(
                    group == null ? directory : directory.group(group),
                    spec.commandLine().getOut());
        }
    }

    final boolean isGroupSelected() {
        return group != null;
    }

    /** Runs the command and returns its exit code. */
    abstract int run(NodeDirectory directory, PrintWriter out);
}
