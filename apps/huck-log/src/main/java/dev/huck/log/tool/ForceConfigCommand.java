package dev.huck.log.tool;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Implements {@code huck-log force-config}, which turns a surviving node into a new single-node cluster. */
@Command(
        name = "force-config",
        description = {
            "If a majority of the cluster is lost for good: turns this node into a new cluster with all of its data. Describes"
                    + " what may be lost, and asks for confirmation.",
            ""
        },
        mixinStandardHelpOptions = true)
final class ForceConfigCommand extends ConfirmedDirectoryChangeCommand {
    private static final Pattern POSITION_PATTERN = Pattern.compile("(\\d{1,18})(?::(\\d{1,9}))?");

    @Option(
            names = "--before",
            paramLabel = "INDEX[:N]",
            converter = CommandPosition.PositionConverter.class,
            description =
                    "drop a command that blocks every node: keep only the first N commands (default: 0) of entry INDEX,"
                            + " and no later entry")
    private @Nullable CommandPosition before;

    @Option(
            names = "--lost",
            paramLabel = "ID",
            split = ",",
            description =
                    "the nodes that are gone for good: covers all groups of this node, and changes those that have lost"
                            + " their majority. Run it on each surviving node")
    private Set<String> lost = new LinkedHashSet<>();

    @Option(
            names = "--newest",
            paramLabel = "GROUP",
            split = ",",
            description = "with --lost: the groups with several surviving replicas, of which this node has the newest")
    private Set<String> newest = new LinkedHashSet<>();

    /** The position of a command in the log: the entry's index, and the command's number within the entry. */
    private record CommandPosition(long index, int ordinal) {
        static final class PositionConverter implements ITypeConverter<CommandPosition> {
            @Override
            public CommandPosition convert(String text) {
                Matcher parts = POSITION_PATTERN.matcher(text);
                if (!parts.matches()) {
                    throw new TypeConversionException("expected a place in the log, such as 129 or 129:3");
                }
                return new CommandPosition(
                        Long.parseLong(parts.group(1)), parts.group(2) == null ? 0 : Integer.parseInt(parts.group(2)));
            }
        }
    }

    ForceConfigCommand() {
        super("force", "There is nothing to do.");
    }

    @Override
    NodeDirectory.Change prepare(NodeDirectory directory) {
        if (!lost.isEmpty() && before == null && !isGroupSelected()) {
            return LostNodesRecovery.plan(directory, lost, newest);
        }
        if (!lost.isEmpty() || !newest.isEmpty()) {
            throw new HuckException.StartFailed(
                    "ERR --newest needs --lost, which covers all groups, and so excludes --group and --before", null);
        }
        return before == null
                ? directory.forceConfiguration()
                : directory.forceConfigurationBefore(before.index(), before.ordinal());
    }
}
