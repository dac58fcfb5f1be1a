package dev.huck.raft.core.users;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads and writes Redis's ACL file format: one line {@code user NAME rule…} for each user, as {@code ACL LIST} prints
 * them.
 */
public final class UsersFile {
    private final String name;
    private final Vocabulary known;
    private final StringBuilder errors = new StringBuilder();
    private final Set<String> names = new HashSet<>();
    private final List<String> lines = new ArrayList<>();

    private UsersFile(String name, Vocabulary known) {
        this.name = name;
        this.known = known;
    }

    /**
     * Parses an ACL file.
     *
     * @param name the file's name, for error messages
     * @param text the file's contents
     * @param known the command names that rules may use
     * @throws RuleException if the file has errors; the message lists all of them
     */
    public static UserTable read(String name, String text, Vocabulary known) throws RuleException {
        UsersFile file = new UsersFile(name, known);
        List<String> all = text.lines().toList();
        for (int i = 0; i < all.size(); i++) {
            file.line(i + 1, all.get(i).strip());
        }
        if (!file.errors.isEmpty()) {
            throw new RuleException(file.errors
                    + "WARNING: ACL errors detected, no change to the previously active ACL rules was performed");
        }
        return UserTable.of(file.lines);
    }

    /** Returns the contents of an ACL file with the given users. */
    public static String write(UserTable table) {
        StringBuilder text = new StringBuilder();
        table.lines().forEach(line -> text.append("user ").append(line).append('\n'));
        return text.toString();
    }

    private void line(int number, String line) {
        if (line.isEmpty()) {
            return;
        }
        List<String> words = List.of(line.split(" +"));
        if (words.size() < 2 || !words.get(0).equals("user")) {
            wrong(number, " should start with user keyword followed by the username. ");
        } else if (!names.add(words.get(1))) {
            errors.append("WARNING: Duplicate user '")
                    .append(words.get(1))
                    .append("' found on line ")
                    .append(number)
                    .append(". ");
        } else {
            try {
                lines.add(words.get(1) + " " + SetUser.apply(User.NEW, words.subList(2, words.size()), known));
            } catch (RuleException e) {
                wrong(number, ": " + e.getMessage() + ". ");
            }
        }
    }

    private void wrong(int number, String what) {
        errors.append(name).append(':').append(number).append(what);
    }
}
