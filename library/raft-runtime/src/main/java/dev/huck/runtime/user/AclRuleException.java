package dev.huck.runtime.user;

/** Thrown when an ACL rule can't be applied. The message gives the reason in Redis's words. */
public final class AclRuleException extends Exception {
    private static final long serialVersionUID = 1;

    static final String SYNTAX = "Syntax error";
    static final String UNKNOWN_COMMAND = "Unknown command or category name in ACL";
    static final String UNKNOWN_PASSWORD = "The password you are trying to remove from the user does not exist";
    static final String INVALID_HASH =
            "The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters";

    AclRuleException(String message) {
        super(message, null, false, false); // bad input needs no stack trace
    }

    /** Creates the error for an invalid argument of {@code ACL SETUSER}. */
    static AclRuleException forModifier(String modifier, String reason) {
        return new AclRuleException("Error in ACL SETUSER modifier '" + withoutSecret(modifier) + "': " + reason);
    }

    /** Redacts a password in a rule. Redis, in contrast, repeats passwords in its error messages. */
    private static String withoutSecret(String modifier) {
        return modifier.startsWith(">") || modifier.startsWith("<") ? modifier.charAt(0) + "(redacted)" : modifier;
    }

    static String patternAfterWildcard(String star, String what, String reset) {
        return "Adding a pattern after the * pattern (or the '" + star
                + "' flag) is not valid and does not have any effect. Try '" + reset
                + "' to start with an empty list of "
                + what;
    }
}
