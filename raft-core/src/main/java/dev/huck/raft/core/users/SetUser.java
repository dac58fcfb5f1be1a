package dev.huck.raft.core.users;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Parses the rules of {@code ACL SETUSER} and applies them to a user. */
public final class SetUser {
    private SetUser() {}

    /**
     * Applies rules from left to right. If a rule fails, the given user is unchanged, as users are immutable.
     *
     * @param before the user before the change
     * @param rules the rules as a client sent them; a selector may span several elements
     * @param known the command names that rules may use
     * @return the changed user
     * @throws RuleException if a rule can't be applied
     */
    public static User apply(User before, List<String> rules, Vocabulary known) throws RuleException {
        User user = before;
        for (String rule : joined(rules)) {
            try {
                user = apply(user, rule, known);
            } catch (RuleException e) {
                throw RuleException.in(rule, String.valueOf(e.getMessage()));
            }
        }
        return user;
    }

    /**
     * Validates rules as far as possible without knowing the user, whom earlier commands may still change.
     *
     * @param rules the rules as a client sent them
     * @param known the command names that rules may use
     * @throws RuleException if a rule is invalid for every user
     */
    public static void check(List<String> rules, Vocabulary known) throws RuleException {
        for (String rule : joined(rules)) {
            boolean removes = rule.startsWith("<") || (rule.startsWith("!") && Passwords.isHash(rule.substring(1)));
            if (!removes) {
                apply(User.NEW, List.of(rule), known);
            }
        }
    }

    /**
     * Replaces the passwords in rules by their hashes, because a plain password must not leave the node that received
     * it.
     */
    public static List<String> withoutPasswords(List<String> rules) {
        List<String> hashed = new ArrayList<>();
        boolean inSelector = false;
        for (String rule : rules) {
            inSelector |= rule.startsWith("(");
            boolean isPassword = !inSelector && (rule.startsWith(">") || rule.startsWith("<"));
            hashed.add(isPassword ? hashed(rule) : rule);
            inSelector &= !rule.endsWith(")");
        }
        return hashed;
    }

    private static String hashed(String rule) {
        return (rule.startsWith(">") ? "#" : "!") + Passwords.hash(Words.bytes(rule.substring(1)));
    }

    /** Joins the parts of each parenthesised selector into one rule. */
    private static List<String> joined(List<String> rules) throws RuleException {
        List<String> joined = new ArrayList<>();
        StringBuilder open = null;
        String start = "";
        for (String rule : rules) {
            if (open != null) {
                open.append(' ').append(rule);
            } else if (rule.startsWith("(")) {
                open = new StringBuilder(rule);
                start = rule;
            } else {
                joined.add(rule);
            }
            if (open != null && rule.endsWith(")")) {
                joined.add(open.toString());
                open = null;
            }
        }
        if (open != null) {
            throw new RuleException("Unmatched parenthesis in acl selector starting at '" + start + "'.");
        }
        return joined;
    }

    private static User apply(User user, String rule, Vocabulary known) throws RuleException {
        if (rule.isEmpty()) {
            return user;
        }
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "on", "off" -> {
                boolean isOn = rule.equalsIgnoreCase("on");
                return new User(
                        isOn, user.noPassword(), user.sanitize(), user.passwords(), user.root(), user.selectors());
            }
            case "nopass" -> {
                return withPasswords(user, true, List.of());
            }
            case "resetpass" -> {
                return withPasswords(user, false, List.of());
            }
            case "sanitize-payload", "skip-sanitize-payload" -> {
                return sanitize(user, rule.toLowerCase(Locale.ROOT));
            }
            case "clearselectors" -> {
                return withSelectors(user, List.of());
            }
            case "reset" -> {
                return sanitize(User.NEW, "sanitize-payload");
            }
            default -> {
                return switch (rule.charAt(0)) {
                    case '>', '#' -> add(user, rule);
                    case '<', '!' -> remove(user, rule);
                    case '(' -> select(user, rule, known);
                    default -> {
                        Selector root = user.root().with(rule, known);
                        yield new User(
                                user.isOn(),
                                user.noPassword(),
                                user.sanitize(),
                                user.passwords(),
                                root,
                                user.selectors());
                    }
                };
            }
        }
    }

    private static User sanitize(User user, String flag) {
        return new User(user.isOn(), user.noPassword(), flag, user.passwords(), user.root(), user.selectors());
    }

    private static User withPasswords(User user, boolean none, List<String> passwords) {
        return new User(user.isOn(), none, user.sanitize(), passwords, user.root(), user.selectors());
    }

    private static User withSelectors(User user, List<Selector> selectors) {
        return new User(user.isOn(), user.noPassword(), user.sanitize(), user.passwords(), user.root(), selectors);
    }

    private static String hash(String rule) throws RuleException {
        String hash = rule.startsWith(">") || rule.startsWith("<")
                ? Passwords.hash(Words.bytes(rule.substring(1)))
                : rule.substring(1);
        if (!Passwords.isHash(hash)) {
            throw new RuleException(RuleException.HASH);
        }
        return hash;
    }

    private static User add(User user, String rule) throws RuleException {
        List<String> passwords = new ArrayList<>(user.passwords());
        String hash = hash(rule);
        if (!passwords.contains(hash)) {
            passwords.add(hash);
        }
        return withPasswords(user, false, passwords);
    }

    private static User remove(User user, String rule) throws RuleException {
        List<String> passwords = new ArrayList<>(user.passwords());
        if (!passwords.remove(hash(rule))) {
            throw new RuleException(RuleException.UNKNOWN_PASSWORD);
        }
        return withPasswords(user, user.noPassword(), passwords);
    }

    private static User select(User user, String rule, Vocabulary known) throws RuleException {
        Selector selector = Selector.NOTHING;
        for (String part : rule.substring(1, rule.length() - 1).split(" ")) {
            if (part.endsWith(")")) {
                // Redis accepts such a pattern and then can't read its own ACL file, where the parenthesis ends the
                // selector.
                throw new RuleException("A pattern in a selector can't end with a parenthesis");
            }
            if (!part.isEmpty()) {
                selector = selector.with(part, known);
            }
        }
        List<Selector> selectors = new ArrayList<>(user.selectors());
        selectors.add(selector);
        return withSelectors(user, selectors);
    }
}
