package dev.huck.runtime.user;

/**
 * The reason why a user's ACL rules deny a command.
 *
 * @param reason the kind of permission that is missing
 * @param object the denied command, group, key or channel, with one character for each byte
 * @param argumentIndex the index of the denied argument, from 0; -1 if the command itself is denied
 */
public record AclDenial(Reason reason, String object, int argumentIndex) {

    /**
     * The kinds of missing permission, in the order in which they are checked; a later kind means that more checks
     * passed.
     */
    public enum Reason {
        COMMAND("run the '%s' command", "run the '%s' command"),
        GROUP("access the '%s' group", "access the '%s' group"),
        KEY("access a key", "access the '%s' key"),
        KEY_PREFIX(
                "access all keys that begin with '%s', which needs a pattern such as ~%s*",
                "access all keys that begin with '%s'"),
        CHANNEL("access a channel", "access the '%s' channel"),
        /** A wrong password or an unknown user. */
        AUTH("log in", "log in");

        private final String errorFormat;
        private final String dryRunFormat;

        Reason(String errorFormat, String dryRunFormat) {
            this.errorFormat = errorFormat;
            this.dryRunFormat = dryRunFormat;
        }

        /** Returns the name of this reason in {@code ACL LOG}. */
        public String logName() {
            return (this == KEY_PREFIX ? KEY : this).name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    /** Whether this denial occurred at a later step of the checks than another denial. */
    boolean isAfter(AclDenial other) {
        int order = reason.compareTo(other.reason);
        return order > 0 || (order == 0 && argumentIndex > other.argumentIndex);
    }

    /** The error for the client, in Redis's words. */
    public String error(String user) {
        boolean namesUser = reason != Reason.KEY && reason != Reason.CHANNEL;
        return (namesUser ? "NOPERM User " + user + " has no permissions to " : "NOPERM No permissions to ")
                + reason.errorFormat.replace("%s", object);
    }

    /** Returns the reply of {@code ACL DRYRUN}, which names the denied command, key or channel. */
    public String explanation(String user) {
        return "User " + user + " has no permissions to " + reason.dryRunFormat.replace("%s", object);
    }
}
