package dev.huck.log.tool;

import dev.huck.raft.api.NodeDirectory;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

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

    @Option(
            names = "--newest",
            description = "of scheduled backups, check only each group's newest one and the log after it")
    private boolean isNewestOnly;

    @Option(
            names = "--max-age",
            paramLabel = "time",
            converter = AgeConverter.class,
            description =
                    "count it as damage unless scheduled backups are complete up to this long ago, such as 30m or 8h")
    private @Nullable Duration maxAge;

    static final class AgeConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            try {
                return Duration.parse("PT" + text);
            } catch (DateTimeParseException e) {
                throw new TypeConversionException("'" + text + "' is not a time such as 90s, 30m or 48h");
            }
        }
    }

    private NodeDirectory.Check verify(NodeDirectory directory, Consumer<NodeDirectory.Damage> found) {
        NodeDirectory.Check check = (isNewestOnly ? directory.newest() : directory).verify(found);
        Optional<Instant> complete =
                maxAge == null ? Optional.empty() : directory.coverage().map(NodeDirectory.Coverage::completeUntil);
        if (maxAge == null
                || complete.filter(Instant.now().minus(maxAge)::isBefore).isPresent()) {
            return check;
        }
        found.accept(new NodeDirectory.Damage(
                "archive",
                0,
                0,
                complete.map(time -> "it is complete only up to " + time + ", which is older than --max-age")
                        .orElse("--max-age needs scheduled backups that can be restored")));
        return new NodeDirectory.Check(check.entries(), check.first(), check.last(), check.term(), check.corrupt() + 1);
    }

    @Override
    int run(NodeDirectory directory, PrintWriter out) {
        NodeDirectory.Check check;
        if (json) {
            List<NodeDirectory.Damage> damages = new ArrayList<>();
            check = verify(directory, damages::add);
            Map<String, Object> fields = new HashMap<>(Map.of("check", check, "damages", damages));
            directory.coverage().ifPresent(coverage -> fields.put("coverage", coverage));
            out.println(JsonFormatter.of(fields));
        } else {
            check = verify(directory, damage -> out.println(TerminalFormatter.of(damage)));
            directory.coverage().ifPresent(coverage -> out.println("complete " + TerminalFormatter.of(coverage)));
            out.println(TerminalFormatter.of(check));
        }
        return check.corrupt() == 0 ? HuckLog.EXIT_OK : HuckLog.EXIT_DAMAGED;
    }
}
