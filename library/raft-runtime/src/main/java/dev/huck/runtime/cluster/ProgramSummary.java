package dev.huck.runtime.cluster;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Options;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a joining node compares with its cluster's program, because the versions of two unrelated programs may overlap.
 *
 * @param name empty if the program has no name
 * @param writes the names of the state machine's write commands
 */
public record ProgramSummary(String name, List<String> writes) {
    public static final ProgramSummary UNKNOWN = new ProgramSummary("", List.of());

    public static ProgramSummary of(Options options, CommandTable commands) {
        List<String> writes = commands.specs().stream()
                .filter(spec -> spec.flags().contains("write"))
                .map(CommandSpec::name)
                .toList();
        return options.programName()
                .map(name -> new ProgramSummary(name, writes))
                .orElse(UNKNOWN);
    }

    /** Parses the result of {@link #encode}. */
    public static ProgramSummary parse(String text) {
        List<String> lines = text.lines().toList();
        return lines.isEmpty() ? UNKNOWN : new ProgramSummary(lines.get(0), lines.subList(1, lines.size()));
    }

    /** Returns the summary as a text, which is empty for a program that can't be compared. */
    public String encode() {
        return writes.isEmpty() ? "" : name + "\n" + String.join("\n", writes);
    }

    /**
     * Returns why this program can't join a cluster; null if it may. A program may change its name or its commands, so only
     * a difference in both counts.
     */
    public @Nullable String conflictWith(ProgramSummary cluster) {
        boolean isUnrelated = !name.equals(cluster.name)
                && !writes.isEmpty()
                && !cluster.writes.isEmpty()
                && Collections.disjoint(writes, cluster.writes);
        return isUnrelated
                ? "ERR the cluster runs the program '" + cluster.name + "', and this node runs '" + name
                        + "': give --join the address of a node of '" + name + "'"
                : null;
    }
}
