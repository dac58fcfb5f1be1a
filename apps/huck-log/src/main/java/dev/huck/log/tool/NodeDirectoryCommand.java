package dev.huck.log.tool;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.spi.BackupStore;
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
            description =
                    "a stopped node's directory, or a folder or URL of backups. For info and verify also a backup file")
    private String location = "";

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
        try (NodeDirectory directory = NodeDirectory.open(path())) {
            directory.notes().forEach(note -> spec.commandLine().getErr().println("note: " + note));
            return run(
                    group == null ? directory : directory.group(group),
                    spec.commandLine().getOut());
        }
    }

    private Path path() {
        try {
            return BackupStore.path(location);
        } catch (IllegalArgumentException e) {
            throw new HuckException.StartFailed("ERR " + e.getMessage(), e);
        }
    }

    final boolean isGroupSelected() {
        return group != null;
    }

    /** Runs the command and returns its exit code. */
    abstract int run(NodeDirectory directory, PrintWriter out);
}
