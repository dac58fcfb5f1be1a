package dev.huck.runtime.user;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Parses the rules of {@code ACL SETUSER} and applies them to a user. */
public final class AclRuleParser {
    private AclRuleParser() {}

    /**
     * Applies rules from left to right. If a rule fails, the given user is unchanged, as users are immutable.
     *
     * @param before the user before the change
     * @param rules the rules as a client sent them; a selector may span several elements
     * @param known the command names that rules may use
     * @throws AclRuleException if a rule can't be applied
     */
    public static AclUser apply(AclUser before, List<String> rules, KnownCommandNames known) throws AclRuleException {
        AclUser user = before;
        for (String rule : joinSelectors(rules)) {
            try {
                user = apply(user, rule, known);
            } catch (AclRuleException e) {
                throw AclRuleException.forModifier(rule, String.valueOf(e.getMessage()));
            }
        }
        return user;
    }

    /**
     * Validates rules as far as possible without knowing the user, whom earlier commands may still change.
     *
     * @param rules the rules as a client sent them
     * @param known the command names that rules may use
     * @throws AclRuleException if a rule is invalid for every user
     */
    public static void check(List<String> rules, KnownCommandNames known) throws AclRuleException {
        for (String rule : joinSelectors(rules)) {
            boolean removes =
                    rule.startsWith("<") || (rule.startsWith("!") && PasswordHashes.isHash(rule.substring(1)));
            if (!removes) {
                apply(AclUser.NEW, List.of(rule), known);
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
            hashed.add(isPassword ? hashPasswordRule(rule) : rule);
            inSelector &= !rule.endsWith(")");
        }
        return hashed;
    }

    private static String hashPasswordRule(String rule) {
        return (rule.startsWith(">") ? "#" : "!") + PasswordHashes.hash(Latin1Strings.bytes(rule.substring(1)));
    }

    /** Joins the parts of each parenthesised selector into one rule. */
    private static List<String> joinSelectors(List<String> rules) throws AclRuleException {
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
            throw new AclRuleException("Unmatched parenthesis in acl selector starting at '" + start + "'.");
        }
        return joined;
    }

    private static AclUser apply(AclUser user, String rule, KnownCommandNames known) throws AclRuleException {
        if (rule.isEmpty()) {
            return user;
        }
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "on", "off" -> {
                boolean isOn = rule.equalsIgnoreCase("on");
                return new AclUser(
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
                return sanitize(AclUser.NEW, "sanitize-payload");
            }
            default -> {
                return switch (rule.charAt(0)) {
                    case '>', '#' -> addPassword(user, rule);
                    case '<', '!' -> removePassword(user, rule);
                    case '(' -> addSelector(user, rule, known);
                    default -> {
                        AclSelector root = user.root().with(rule, known);
                        yield new AclUser(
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

    private static AclUser sanitize(AclUser user, String flag) {
        return new AclUser(user.isOn(), user.noPassword(), flag, user.passwords(), user.root(), user.selectors());
    }

    private static AclUser withPasswords(AclUser user, boolean none, List<String> passwords) {
        return new AclUser(user.isOn(), none, user.sanitize(), passwords, user.root(), user.selectors());
    }

    private static AclUser withSelectors(AclUser user, List<AclSelector> selectors) {
        return new AclUser(user.isOn(), user.noPassword(), user.sanitize(), user.passwords(), user.root(), selectors);
    }

    private static String hash(String rule) throws AclRuleException {
        String hash = rule.startsWith(">") || rule.startsWith("<")
                ? PasswordHashes.hash(Latin1Strings.bytes(rule.substring(1)))
                : rule.substring(1);
        if (!PasswordHashes.isHash(hash)) {
            throw new AclRuleException(AclRuleException.INVALID_HASH);
        }
        return hash;
    }

    private static AclUser addPassword(AclUser user, String rule) throws AclRuleException {
        List<String> passwords = new ArrayList<>(user.passwords());
        String hash = hash(rule);
        if (!passwords.contains(hash)) {
            passwords.add(hash);
        }
        return withPasswords(user, false, passwords);
    }

    private static AclUser removePassword(AclUser user, String rule) throws AclRuleException {
        List<String> passwords = new ArrayList<>(user.passwords());
        if (!passwords.remove(hash(rule))) {
            throw new AclRuleException(AclRuleException.UNKNOWN_PASSWORD);
        }
        return withPasswords(user, user.noPassword(), passwords);
    }

    private static AclUser addSelector(AclUser user, String rule, KnownCommandNames known) throws AclRuleException {
        AclSelector selector = AclSelector.NOTHING;
        for (String part : rule.substring(1, rule.length() - 1).split(" ")) {
            if (part.endsWith(")")) {
                // Redis accepts such a pattern and then can't read its own ACL file, where the parenthesis ends the
                // selector.
                throw new AclRuleException("A pattern in a selector can't end with a parenthesis");
            }
            if (!part.isEmpty()) {
                selector = selector.with(part, known);
            }
        }
        List<AclSelector> selectors = new ArrayList<>(user.selectors());
        selectors.add(selector);
        return withSelectors(user, selectors);
    }
}
