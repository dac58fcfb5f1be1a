package dev.huck.example.clone.store;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the commands and options that {@link CommandVersionGate#REDIS_7_4_VERSION} adds. Under an earlier command
 * version they must fail with exactly the error of the releases that lack them, because nodes compare their results.
 */
public final class Redis74Syntax {
    private static final Set<String> NEW_COMMANDS = Set.of(
            "delex",
            "delifeq",
            "hexpire",
            "hexpireat",
            "hexpiretime",
            "hgetdel",
            "hgetex",
            "hpersist",
            "hpexpire",
            "hpexpireat",
            "hpexpiretime",
            "hpttl",
            "hsetex",
            "httl",
            "msetex",
            "wait", // It is new in scripts and transactions.
            "waitaof",
            "xackdel",
            "xdelex");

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
    private static final Set<String> SET_COMPARISONS = Set.of("ifeq", "ifne", "ifdeq", "ifdne");
    private static final Set<String> SET_OPTIONS_WITH_VALUE = Set.of("ex", "px", "exat", "pxat");
    private static final Set<String> STREAM_REFERENCE_OPTIONS = Set.of("keepref", "delref", "acked");

    private Redis74Syntax() {}

    /** Whether the command, or one of its options, needs the new command version. */
    public static boolean isNew(Command command) {
        return earlierError(command) != null || newOptionIndex(command) >= 0;
    }

    /** Whether the earlier command versions refuse this blocking command in a script. */
    public static boolean isNewInScripts(Command command) {
        return NEW_IN_SCRIPTS.contains(command.name());
    }

    /** Returns an error in the wording of the earlier command versions. */
    public static CommandException withEarlierMessage(CommandException error) {
        String earlier = EARLIER_MESSAGES.get(String.valueOf(error.getMessage()));
        return earlier == null ? error : new CommandException(earlier);
    }

    /**
     * Replaces a new option by a word that no version knows. The command then fails as in the earlier command versions,
     * also if an argument before that option is invalid.
     */
    static Command withNewOptionUnknown(Command command) {
        int option = newOptionIndex(command);
        if (option < 0) {
            return command;
        }
        Object[] words = new Object[command.count()];
        Arrays.setAll(words, at -> at == option ? "?" : command.bytes(at));
        return Command.of(command.typedName(), words);
    }

    /** Returns the index of the first new option of {@code SET}, {@code XADD} or {@code XTRIM}, or -1. */
    private static int newOptionIndex(Command command) {
        return switch (command.name()) {
            case "set" -> comparisonIndex(command);
            case "xadd", "xtrim" -> referenceOptionIndex(command);
            default -> -1;
        };
    }

    private static int comparisonIndex(Command set) {
        int at = 2;
        while (at < set.count() && !isOneOf(SET_COMPARISONS, set, at)) {
            at += isOneOf(SET_OPTIONS_WITH_VALUE, set, at) ? 2 : 1;
        }
        return at < set.count() ? at : -1;
    }

    private static int referenceOptionIndex(Command command) {
        int at = 1;
        while (at < command.count() && !isOneOf(STREAM_REFERENCE_OPTIONS, command, at)) {
            if (command.is(at, "maxlen") || command.is(at, "minid")) {
                at += at + 2 < command.count() && (command.is(at + 1, "~") || command.is(at + 1, "=")) ? 3 : 2;
            } else if (command.is(at, "limit")) {
                at += 2;
            } else if (command.is(at, "nomkstream")) {
                at++;
            } else {
                return -1; // The options end at the entry ID.
            }
        }
        return at < command.count() ? at : -1;
    }

    private static boolean isOneOf(Set<String> options, Command command, int at) {
        for (String option : options) {
            if (command.is(at, option)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the earlier command versions do not know the command's name. */
    public static boolean isNewCommand(Command command) {
        return NEW_COMMANDS.contains(command.name());
    }

    /** Whether the earlier releases had no description of the command, so that their ACL checks did not know it. */
    public static boolean isUnknownToAcl(Command command) {
        return switch (command.name()) {
            case "wait" -> false;
            case "shared-state" -> true;
            case "cluster" -> hasWord(command, 0, "myshardid");
            case "latency" -> hasWord(command, 0, "histogram");
            case "raft" ->
                hasWord(command, 0, "group")
                        || (hasWord(command, 0, "session")
                                && (hasWord(command, 1, "skip") || hasWord(command, 1, "share")));
            default -> isNewCommand(command);
        };
    }

    private static boolean hasWord(Command command, int at, String word) {
        return at < command.count() && command.is(at, word);
    }

    /** Whether the node had the command before, but scripts and transactions did not. */
    public static boolean isNewInLogEntry(Command command) {
        return command.name().equals("info") || command.name().equals("pubsub");
    }

    /** Whether the command existed before, but did not take this many arguments. */
    public static boolean hasNewArity(Command command) {
        return switch (command.name()) {
            case "zrank", "zrevrank" -> command.count() > 2;
            default -> false;
        };
    }

    /** Returns the error of the earlier command versions if the command needs the new version, and otherwise null. */
    public static @Nullable CommandException earlierError(Command command) {
        if (isNewCommand(command) || isNewInLogEntry(command)) {
            return CommandException.unknown(command);
        }
        if (command.name().equals("config-set") && namesNewSetting(command)) {
            return new CommandException("ERR there is no such setting");
        }
        return hasNewArity(command) ? CommandException.wrongNumberOfArguments(command) : null;
    }

    private static boolean namesNewSetting(Command changes) {
        for (int i = 0; i < changes.count(); i += 2) {
            if (ReplicatedSettings.SINCE_REDIS_7_4.contains(changes.string(i).toLowerCase(Locale.ROOT))) {
                return true;
            }
        }
        return false;
    }
}
