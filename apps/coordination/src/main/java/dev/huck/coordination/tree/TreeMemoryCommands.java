package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import java.util.Map;
import java.util.TreeMap;

/** {@code QUOTA} and {@code TRIM-HISTORY}, with which an administrator limits the memory of a namespace. */
final class TreeMemoryCommands {
    static final String TRIM_HISTORY = "trim-history";

    private TreeMemoryCommands() {}

    static void declare(CommandTable.Builder table, TreeStore tree) {
        table.write(
                TRIM_HISTORY,
                arity(0, 1),
                (context, command, reply) -> {
                    int before = tree.history().size();
                    tree.trimHistory(keptBytes(command));
                    reply.integer(before - tree.history().size());
                },
                spec -> spec.flags("admin")
                        .check(TreeMemoryCommands::keptBytes)
                        .help(
                                "Deletes the oldest changes beyond this size, or all, and returns their number.",
                                "[bytes]"));
        table.container("quota", "The limit of the memory that the keys of this namespace take.");
        table.write(
                "quota|set",
                arity(2),
                (context, command, reply) -> {
                    tree.setQuota(bytes(command, 1));
                    reply.ok();
                },
                spec -> spec.flags("admin", "audit")
                        .check(command -> bytes(command, 1))
                        .help("Sets the limit; 0 for none.", "bytes"));
        table.read(
                "quota|get",
                arity(1),
                (context, command, reply) -> reply.value(new TreeMap<>(
                        Map.of("quota", tree.quota(), "used", tree.state().bytes()))),
                spec -> spec.help("Returns the limit, and what the keys take."));
    }

    /** Whether a command is one of the writes, which need {@link CommandVersions#STRICT_RIGHTS}. */
    static boolean isWrite(Command command) {
        return command.name().equals(TRIM_HISTORY)
                || (command.name().equals("quota") && command.count() > 0 && command.is(0, "set"));
    }

    private static long keptBytes(Command trim) {
        return trim.count() == 0 ? 0 : bytes(trim, 0);
    }

    private static long bytes(Command command, int argument) {
        return TreeLimits.number("the number of bytes", 0, Long.MAX_VALUE, command, argument);
    }
}
