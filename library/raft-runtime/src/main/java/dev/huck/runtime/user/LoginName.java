package dev.huck.runtime.user;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The name with which a client logs in: a user, or {@code user.group}. A client library repeats its login when it reconnects, but no
 * other command. The dot needs no escaping in a URL, and no group has one in its name.
 *
 * @param group null if the login names no group
 */
public record LoginName(String user, @Nullable String group) {
    private static final char SEPARATOR = '.';

    /** @param isUser whether a user exists; a user whose own name has a dot takes precedence */
    public static LoginName parse(String name, Predicate<String> isUser) {
        int separator = name.lastIndexOf(SEPARATOR);
        return separator < 0 || isUser.test(name)
                ? new LoginName(name, null)
                : new LoginName(name.substring(0, separator), name.substring(separator + 1));
    }

    public static boolean mayNameGroup(String name) {
        return name.indexOf(SEPARATOR) >= 0;
    }
}
