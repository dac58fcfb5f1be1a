package dev.huck.json;

import dev.huck.raft.api.Command;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A call with what is logged in front of it: {@code [huck.as user] [huck.once key] method arguments...}.
 *
 * @param user null if the caller is unknown
 * @param key the idempotency key, with one character for each byte; null if the call has none
 */
record CallEnvelope(@Nullable String user, @Nullable String key, Command call) {
    static final String AS = "huck.as";
    static final String ONCE = "huck.once";

    /** Takes a command apart. A prefix that is incomplete or out of place remains in the call, where it names no method. */
    static CallEnvelope of(Command command) {
        boolean hasUser = command.name().equals(AS) && command.count() > 1;
        Command rest = hasUser ? command.carried(1) : command;
        boolean hasKey = rest.name().equals(ONCE) && rest.count() > 1;
        return new CallEnvelope(
                hasUser ? command.string(0) : null,
                hasKey ? new String(rest.bytes(0), StandardCharsets.ISO_8859_1) : null,
                hasKey ? rest.carried(1) : rest);
    }

    /** Whether nothing precedes the call. */
    boolean isEmpty() {
        return user == null && key == null;
    }

    Command toCommand() {
        Command keyed = key == null ? call : prefix(ONCE, key.getBytes(StandardCharsets.ISO_8859_1), call);
        return user == null ? keyed : prefix(AS, user, keyed);
    }

    private static Command prefix(String name, Object argument, Command rest) {
        Object[] words = new Object[rest.count() + 2];
        words[0] = argument;
        words[1] = rest.name();
        for (int i = 0; i < rest.count(); i++) {
            words[i + 2] = rest.bytes(i);
        }
        return Command.of(name, words);
    }
}
