package dev.huck.log.tool;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.LoggedEntry;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.RestorePoint;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Implements {@code huck-log commands}, which finds the position of a command. */
@picocli.CommandLine.Command(
        name = "commands",
        description = {
            "Prints the logged commands, each with its position and its time in UTC. --restore-before accepts either."
                    + " Changes nothing.",
            ""
        },
        mixinStandardHelpOptions = true)
final class ListCommandsCommand extends NodeDirectoryCommand {
    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "only commands with this word in any case, as their name or, as in a transaction, later")
    private @Nullable String name;

    @Option(names = "--key", paramLabel = "KEY", description = "only commands that have exactly this argument")
    private @Nullable String key;

    @Option(
            names = "--from",
            paramLabel = "POINT",
            converter = PointConverter.class,
            description = "begin at this position, or at this time, such as 2030-05-17T14:30Z")
    private @Nullable RestorePoint from;

    @Option(
            names = "--before",
            paramLabel = "POINT",
            converter = PointConverter.class,
            description = "end before this position or time")
    private @Nullable RestorePoint before;

    @Option(
            names = "--longest",
            paramLabel = "BYTES",
            description = "how many bytes of each argument to print; 0: all (default: ${DEFAULT-VALUE})")
    private int maxArgumentBytes = 200;

    /** Parses a position or a time. */
    static final class PointConverter implements ITypeConverter<RestorePoint> {
        @Override
        public RestorePoint convert(String text) {
            try {
                return RestorePoint.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    @Override
    int run(NodeDirectory directory, PrintWriter out) {
        int[] code = {HuckLog.EXIT_OK};
        long first = from instanceof RestorePoint.Position position ? position.index() : 1;
        long last = before instanceof RestorePoint.Position position ? position.index() : Long.MAX_VALUE;
        directory.read(first, last, entry -> {
            if (entry.type() == LoggedEntry.Type.DAMAGED) {
                out.println(entry.index() + " damaged: " + entry.damage());
                code[0] = HuckLog.EXIT_DAMAGED;
            }
            for (int ordinal = 0; ordinal < entry.commands().size(); ordinal++) {
                Command command = entry.commands().get(ordinal);
                if ((from == null || !isBefore(entry, ordinal, from))
                        && (before == null || isBefore(entry, ordinal, before))
                        && matches(command)) {
                    out.println(entry.index() + ":" + ordinal + " " + TerminalFormatter.of(time(entry, ordinal)) + " "
                            + TerminalFormatter.of(command, maxArgumentBytes));
                }
            }
        });
        return code[0];
    }

    /** Each command of an entry has a nanosecond of its own. */
    private static Instant time(LoggedEntry entry, int ordinal) {
        return entry.time().plusNanos(ordinal);
    }

    private static boolean isBefore(LoggedEntry entry, int ordinal, RestorePoint point) {
        if (point instanceof RestorePoint.Position position) {
            return entry.index() == position.index() ? ordinal < position.ordinal() : entry.index() < position.index();
        }
        return time(entry, ordinal).isBefore(((RestorePoint.Time) point).time());
    }

    private boolean matches(Command command) {
        boolean hasName = name == null || command.name().equalsIgnoreCase(name);
        boolean hasKey = key == null;
        for (int i = 0; i < command.count() && !(hasName && hasKey); i++) {
            String word = new String(command.bytes(i), StandardCharsets.UTF_8);
            hasName |= word.equalsIgnoreCase(name);
            hasKey |= word.equals(key);
        }
        return hasName && hasKey;
    }
}
