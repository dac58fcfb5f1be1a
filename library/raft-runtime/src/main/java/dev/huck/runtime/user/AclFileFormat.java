package dev.huck.runtime.user;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads and writes Redis's ACL file format: one line {@code user NAME rule…} for each user, as {@code ACL LIST} prints
 * them. A file may also have empty lines and comments.
 */
public final class AclFileFormat {
    private static final String UTF8_BYTE_ORDER_MARK = Latin1Strings.of("\uFEFF");

    /** After a user's rules, a space must follow the sign, which otherwise begins the hash of a password. */
    private static final Pattern COMMENT = Pattern.compile("(?s)^#.*|[ \\t]+#([ \\t].*|$)");

    private final String name;
    private final KnownCommandNames known;
    private final StringBuilder errors = new StringBuilder();
    private final Set<String> names = new HashSet<>();
    private final List<String> lines = new ArrayList<>();

    private AclFileFormat(String name, KnownCommandNames known) {
        this.name = name;
        this.known = known;
    }

    /**
     * Parses an ACL file.
     *
     * @param name the file's name, for error messages
     * @param text the file's contents, with one character for each byte
     * @param known the command names that rules may use
     * @throws AclRuleException if the file has no users, or has errors; the message lists all errors
     */
    public static AclUserTable read(String name, String text, KnownCommandNames known) throws AclRuleException {
        AclFileFormat file = new AclFileFormat(name, known);
        List<String> all = toUtf8(text).lines().toList();
        for (int i = 0; i < all.size(); i++) {
            file.parseLine(i + 1, COMMENT.matcher(all.get(i).strip()).replaceFirst(""));
        }
        if (!file.errors.isEmpty()) {
            throw new AclRuleException(file.errors
                    + "WARNING: ACL errors detected, no change to the previously active ACL rules was performed");
        }
        if (file.lines.isEmpty()) {
            // Loading a file that was truncated by accident would delete all users of the cluster.
            throw new AclRuleException(
                    name + " defines no user, so nothing was changed; use ACL DELUSER to delete users");
        }
        return AclUserTable.of(file.lines);
    }

    /** Removes a byte order mark, and converts UTF-16, which Windows tools write, to the UTF-8 that clients send. */
    private static String toUtf8(String text) {
        if (text.startsWith("\u00FF\u00FE") || text.startsWith("\u00FE\u00FF")) {
            return Latin1Strings.of(new String(Latin1Strings.bytes(text), StandardCharsets.UTF_16));
        }
        return text.startsWith(UTF8_BYTE_ORDER_MARK) ? text.substring(UTF8_BYTE_ORDER_MARK.length()) : text;
    }

    /** Returns the contents of an ACL file with the given users. */
    public static String write(AclUserTable table) {
        StringBuilder text = new StringBuilder();
        table.lines().forEach(line -> text.append("user ").append(line).append('\n'));
        return text.toString();
    }

    private void parseLine(int number, String line) {
        if (line.isEmpty()) {
            return;
        }
        List<String> words = List.of(line.split("[ \t]+"));
        if (words.size() < 2 || !words.get(0).equalsIgnoreCase("user")) {
            addError(number, " should start with user keyword followed by the username. ");
        } else if (!names.add(words.get(1))) {
            errors.append("WARNING: Duplicate user '")
                    .append(words.get(1))
                    .append("' found on line ")
                    .append(number)
                    .append(". ");
        } else {
            try {
                lines.add(words.get(1) + " " + AclRuleParser.apply(AclUser.NEW, words.subList(2, words.size()), known));
            } catch (AclRuleException e) {
                addError(number, ": " + e.getMessage() + ". ");
            }
        }
    }

    private void addError(int number, String what) {
        errors.append(name).append(':').append(number).append(what);
    }
}
