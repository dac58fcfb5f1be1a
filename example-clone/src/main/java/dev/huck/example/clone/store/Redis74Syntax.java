package dev.huck.example.clone.store;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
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

    private Redis74Syntax() {}

    /** Whether the earlier command versions do not know the command's name. */
    public static boolean isNewCommand(Command command) {
        return NEW_COMMANDS.contains(command.name());
    }

    /** Whether the earlier releases had no description of the command, so that their ACL checks did not know it. */
    public static boolean isUnknownToAcl(Command command) {
        return (isNewCommand(command) && !command.name().equals("wait"))
                || (command.name().equals("latency") && command.count() > 0 && command.is(0, "histogram"));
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
        if (isNewCommand(command)) {
            return CommandException.unknown(command);
        }
        if (hasNewArity(command)) {
            return CommandException.wrongNumberOfArguments(command);
        }
        return earlierOptionError(command);
    }

    private static @Nullable CommandException earlierOptionError(Command command) {
        return null;
    }
}
