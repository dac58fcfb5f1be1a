package dev.huck.example.clone.command.script;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.command.KeySpec;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The commands that run a script or a function: {@code EVAL}, {@code EVALSHA}, {@code FCALL} and their read-only
 * variants.
 */
enum EvalVariant {
    EVAL(FirstArgument.SCRIPT, false, "Runs a script."),
    EVAL_RO(FirstArgument.SCRIPT, true, "Runs a script that only reads."),
    EVALSHA(FirstArgument.SHA1, false, "Runs a script that the nodes know."),
    EVALSHA_RO(FirstArgument.SHA1, true, "Runs a script that the nodes know and that only reads."),
    FCALL(FirstArgument.FUNCTION, false, "Calls a function of a library."),
    FCALL_RO(FirstArgument.FUNCTION, true, "Calls a function that only reads.");

    /** The meaning of the command's first argument: source code, a SHA-1 digest or a function name. */
    enum FirstArgument {
        SCRIPT,
        SHA1,
        FUNCTION
    }

    private static final Set<String> NAMES =
            Arrays.stream(values()).map(EvalVariant::lowerCase).collect(Collectors.toUnmodifiableSet());

    final FirstArgument target;
    final boolean isReadOnly;
    private final String help;

    EvalVariant(FirstArgument target, boolean isReadOnly, String help) {
        this.target = target;
        this.isReadOnly = isReadOnly;
        this.help = help;
    }

    /** Whether the command runs a script or a function. */
    static boolean includes(Command command) {
        return NAMES.contains(command.name());
    }

    /** Returns the variant of a command that {@link #includes} accepts. */
    static EvalVariant of(Command command) {
        return valueOf(command.name().toUpperCase(Locale.ROOT));
    }

    /** Returns the command's specification. As in Redis, the specification lacks the {@code write} flag. */
    CommandSpec spec() {
        return CommandSpec.of(lowerCase(this), atLeast(2), "noscript", "stale", "skip_monitor", "no_mandatory_keys")
                .flags(isReadOnly ? "readonly" : "may_grow")
                .keys(KeySpec.counted(2)
                        .access(isReadOnly ? new String[] {"RO", "access"} : new String[] {"RW", "access", "update"}))
                .help(help, lowerCase(target), "numkeys", "[key ...]", "[arg ...]");
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
