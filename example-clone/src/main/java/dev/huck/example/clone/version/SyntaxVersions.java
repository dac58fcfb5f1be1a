package dev.huck.example.clone.version;

import static dev.huck.example.clone.version.CommandVersionGate.REDIS_7_4_VERSION;
import static dev.huck.example.clone.version.CommandVersionGate.REDIS_8_VERSION;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import java.util.Set;

/** Knows the command version that has added each command and option that Redis 7.0 lacks. */
final class SyntaxVersions {
    private static final Set<String> REDIS_7_4_COMMANDS = Set.of(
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

    private static final Set<String> REDIS_8_COMMANDS = Set.of(
            "digest",
            "import-stream-piece",
            "increx",
            "lean-script-in-shard",
            "script-in-shard",
            "replication-getack",
            "xcfgset",
            "xidmprecord",
            "xnack");

    private static final Set<String> COMPARISONS = Set.of("ifeq", "ifne", "ifdeq", "ifdne");
    private static final Set<String> DIGEST_COMPARISONS = Set.of("ifdeq", "ifdne");
    private static final Set<String> SET_OPTIONS_WITH_VALUE = Set.of("ex", "px", "exat", "pxat", "ifeq", "ifne");
    private static final Set<String> BITOP_OPERATORS = Set.of("andor", "diff", "diff1", "one");
    private static final Set<String> REFERENCE_POLICIES = Set.of("keepref", "delref", "acked");
    private static final Set<String> IDEMPOTENCE_OPTIONS = Set.of("idmp", "idmpauto");

    private SyntaxVersions() {}

    /** Whether a command version does not know the command's name. */
    static boolean lacksName(int version, Command command) {
        return (version < CommandVersionGate.HUCK_2_VERSION && command.name().equals("pop-claimed"))
                || (version < REDIS_8_VERSION && REDIS_8_COMMANDS.contains(command.name()))
                || (version < REDIS_7_4_VERSION && REDIS_7_4_COMMANDS.contains(command.name()));
    }

    /** Whether a command version can't carry out one of the command's options. */
    static boolean lacksOption(int version, Command command) {
        return unknownOptionIndex(version, command) >= 0 || (version < REDIS_8_VERSION && comparesDigests(command));
    }

    /** Versions 4 and 5 know these options, and refuse them only when there is a value to compare. */
    private static boolean comparesDigests(Command command) {
        return switch (command.name()) {
            case "set" -> setOptionIndex(DIGEST_COMPARISONS, command) >= 0;
            case "delex" -> isOneOf(DIGEST_COMPARISONS, command, 1);
            default -> false;
        };
    }

    /**
     * Replaces the first option that a command version lacks by a word that no version knows. The command then fails
     * as in that version, also if an argument before that option is invalid.
     */
    static Command withNewOptionUnknown(int version, Command command) {
        int option = unknownOptionIndex(version, command);
        if (option < 0) {
            return command;
        }
        Object[] words = new Object[command.count()];
        Arrays.setAll(words, at -> at == option ? "?" : command.bytes(at));
        return Command.of(command.typedName(), words);
    }

    private static int unknownOptionIndex(int version, Command command) {
        int count = version < CommandVersionGate.HUCK_2_VERSION ? aggregateCountIndex(command) : -1;
        if (count >= 0 || version >= REDIS_8_VERSION) {
            return count;
        }
        return switch (command.name()) {
            case "set" -> version < REDIS_7_4_VERSION ? setOptionIndex(COMPARISONS, command) : -1;
            case "bitop" -> isOneOf(BITOP_OPERATORS, command, 0) ? 0 : -1;
            case "xadd", "xtrim" -> unknownStreamOptionIndex(version, command);
            case "xread", "xreadgroup" -> claimIndex(command);
            default -> -1;
        };
    }

    /** Finds the word {@code COUNT} after {@code AGGREGATE}, behind the keys, which may have those names too. */
    private static int aggregateCountIndex(Command command) {
        int numkeys = switch (command.name()) {
            case "zunion", "zinter" -> 0;
            case "zunionstore", "zinterstore" -> 1;
            default -> -1;
        };
        for (int at = numkeys + 3; numkeys >= 0 && at < command.count(); at++) {
            if (command.is(at - 1, "aggregate") && command.is(at, "count") && isBehindKeys(command, numkeys, at - 1)) {
                return at;
            }
        }
        return -1;
    }

    private static boolean isBehindKeys(Command command, int numkeys, int at) {
        try {
            return command.integer(numkeys) < at - numkeys;
        } catch (CommandException notAnInteger) {
            return false;
        }
    }

    private static int setOptionIndex(Set<String> options, Command set) {
        int at = 2;
        while (at < set.count() && !isOneOf(options, set, at)) {
            at += isOneOf(SET_OPTIONS_WITH_VALUE, set, at) ? 2 : 1;
        }
        return at < set.count() ? at : -1;
    }

    private static int unknownStreamOptionIndex(int version, Command command) {
        int at = 1;
        while (at < command.count()) {
            if (command.is(at, "maxlen") || command.is(at, "minid")) {
                at += at + 2 < command.count() && (command.is(at + 1, "~") || command.is(at + 1, "=")) ? 3 : 2;
            } else if (command.is(at, "limit")) {
                at += 2;
            } else if (command.is(at, "nomkstream")) {
                at++;
            } else if (isOneOf(REFERENCE_POLICIES, command, at)) {
                if (version < REDIS_7_4_VERSION) {
                    return at;
                }
                at++;
            } else { // The options end at the entry ID.
                return command.name().equals("xadd") && isOneOf(IDEMPOTENCE_OPTIONS, command, at) ? at : -1;
            }
        }
        return -1;
    }

    private static int claimIndex(Command xreadgroup) {
        int at = 0;
        while (at < xreadgroup.count() && !xreadgroup.is(at, "streams")) {
            if (xreadgroup.is(at, "claim")) {
                return at;
            }
            at += xreadgroup.is(at, "noack") ? 1 : xreadgroup.is(at, "group") ? 3 : 2;
        }
        return -1;
    }

    private static boolean isOneOf(Set<String> options, Command command, int at) {
        for (String option : options) {
            if (at < command.count() && command.is(at, option)) {
                return true;
            }
        }
        return false;
    }
}
