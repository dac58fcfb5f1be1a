package dev.huck.json;

import dev.huck.common.WaitingCommands;
import dev.huck.raft.api.Command;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A call with what is logged in front of it: {@code [huck.as user] [huck.once key | huck.wait millis:key] method arguments...}.
 *
 * @param user null if the caller is unknown
 * @param key the idempotency key, with one character for each byte; null if the call has none
 * @param maxWaitMillis how long a call with a key may wait
 */
record CallEnvelope(@Nullable String user, @Nullable String key, long maxWaitMillis, Command call) {
    static final String AS = "huck.as";
    static final String ONCE = "huck.once";

    private static final Pattern WAIT = Pattern.compile("([1-9]\\d{0,14}):(.*)", Pattern.DOTALL);

    /** Takes a command apart. A prefix that is incomplete or out of place remains in the call, where it names no method. */
    static CallEnvelope of(Command command) {
        boolean hasUser = command.name().equals(AS) && command.count() > 1;
        String user = hasUser ? command.string(0) : null;
        Command rest = hasUser ? command.carried(1) : command;
        if (rest.count() > 1 && rest.name().equals(ONCE)) {
            return new CallEnvelope(user, firstArgument(rest), 0, rest.carried(1));
        } else if (rest.count() > 1 && rest.name().equals(WaitingCommands.CALL)) {
            Matcher wait = WAIT.matcher(firstArgument(rest));
            if (wait.matches()) {
                return new CallEnvelope(user, wait.group(2), Long.parseLong(wait.group(1)), rest.carried(1));
            }
        }
        return new CallEnvelope(user, null, 0, rest);
    }

    private static String firstArgument(Command command) {
        return new String(command.bytes(0), StandardCharsets.ISO_8859_1);
    }

    /** Whether nothing precedes the call. */
    boolean isEmpty() {
        return user == null && key == null;
    }

    Command toCommand() {
        Command keyed = call;
        if (key != null) {
            String argument = maxWaitMillis == 0 ? key : maxWaitMillis + ":" + key;
            keyed = prefix(
                    maxWaitMillis == 0 ? ONCE : WaitingCommands.CALL,
                    argument.getBytes(StandardCharsets.ISO_8859_1),
                    call);
        }
        return user == null ? keyed : prefix(AS, user, keyed);
    }

    static Command prefix(String name, Object argument, Command rest) {
        Object[] words = new Object[rest.count() + 2];
        words[0] = argument;
        words[1] = rest.name();
        for (int i = 0; i < rest.count(); i++) {
            words[i + 2] = rest.bytes(i);
        }
        return Command.of(name, words);
    }
}
