package dev.huck.example.clone.version;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Knows what {@link CommandVersionGate#REDIS_7_4_VERSION} has changed in earlier commands; {@link SyntaxVersions} has
 * what it has added. Under an earlier command version a command must fail with exactly the error of the releases of
 * that time, because nodes compare their results.
 */
public final class Redis74Syntax {
    /** The settings that need {@link CommandVersionGate#REDIS_7_4_VERSION}. */
    public static final Set<String> SETTINGS = Set.of("script-max-steps", "script-max-memory");

    /** Error messages whose wording has changed, each with its earlier wording. */
    private static final Map<String, String> EARLIER_MESSAGES = Map.of(
            "ERR Unbalanced 'xread' list of streams: for each stream key an ID, '+', or '$' must be specified.",
            "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
            "ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified.",
            "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
            "ERR timeout is out of range",
            "ERR timeout is negative");

    private static final Set<String> NEW_IN_SCRIPTS =
            Set.of("blmove", "blpop", "brpop", "brpoplpush", "bzpopmax", "bzpopmin");

    private Redis74Syntax() {}

    /** Whether the earlier command versions refuse this blocking command in a script. */
    public static boolean isNewInScripts(Command command) {
        return NEW_IN_SCRIPTS.contains(command.name());
    }

    /** Returns an error in the wording of the earlier command versions. */
    public static CommandException withEarlierMessage(CommandException error) {
        String earlier = EARLIER_MESSAGES.get(String.valueOf(error.getMessage()));
        return earlier == null ? error : new CommandException(earlier);
    }

    /** Whether the earlier releases had no description of the command, so that their ACL checks did not know it. */
    static boolean isUnknownToAcl(Command command) {
        return switch (command.name()) {
            case "wait" -> false;
            case "shared-state" -> true;
            case "cluster" -> hasWord(command, 0, "myshardid");
            case "latency" -> hasWord(command, 0, "histogram");
            case "raft" ->
                hasWord(command, 0, "group")
                        || (hasWord(command, 0, "session")
                                && (hasWord(command, 1, "skip") || hasWord(command, 1, "share")));
            default -> SyntaxVersions.lacksName(CommandVersionGate.SCRIPTS_VERSION, command);
        };
    }

    private static boolean hasWord(Command command, int at, String word) {
        return at < command.count() && command.is(at, word);
    }

    /** Whether the node had the command before, but scripts and transactions did not. */
    static boolean isNewInLogEntry(Command command) {
        return command.name().equals("info") || command.name().equals("pubsub");
    }

    /** Whether the command existed before, but did not take this many arguments. */
    public static boolean hasNewArity(Command command) {
        return switch (command.name()) {
            case "zrank", "zrevrank" -> command.count() > 2;
            default -> false;
        };
    }

    /** Returns the error of the earlier command versions for arguments that they lack, and otherwise null. */
    static @Nullable CommandException earlierError(Command command) {
        if (command.name().equals("config-set") && namesNewSetting(command)) {
            return new CommandException("ERR there is no such setting");
        }
        return hasNewArity(command) ? CommandException.wrongNumberOfArguments(command) : null;
    }

    private static boolean namesNewSetting(Command changes) {
        for (int i = 0; i < changes.count(); i += 2) {
            if (SETTINGS.contains(changes.string(i).toLowerCase(Locale.ROOT))) {
                return true;
            }
        }
        return false;
    }
}
