package dev.huck.runtime.user;

import dev.huck.raft.api.internal.GroupNames;
import java.util.List;
import java.util.Locale;

/**
 * The Raft groups in which an ACL selector applies.
 *
 * @param names the names of the groups; a name that ends with {@code *} stands for all names with that prefix
 */
record AclGroupRule(List<String> names) {
    static final AclGroupRule ALL = new AclGroupRule(List.of("*"));

    private static final String PREFIX = "group=";

    AclGroupRule {
        names = names.contains("*") ? List.of("*") : names.stream().distinct().toList();
    }

    static boolean isGroupRule(String rule) {
        String lower = rule.toLowerCase(Locale.ROOT);
        return lower.equals("allgroups") || lower.equals("resetgroups") || lower.startsWith(PREFIX);
    }

    /** Parses a rule for which {@link #isGroupRule} is true. */
    static AclGroupRule parse(String rule) throws AclRuleException {
        if (rule.equalsIgnoreCase("allgroups")) {
            return ALL;
        }
        if (rule.equalsIgnoreCase("resetgroups")) {
            return new AclGroupRule(List.of());
        }
        List<String> names = List.of(rule.substring(PREFIX.length()).split(",", -1));
        for (String name : names) {
            if (!name.equals("*") && !GroupNames.isValid(withoutWildcard(name))) {
                throw new AclRuleException("Separate the names of groups by commas. A name has " + GroupNames.RULE
                        + ", and may end with *");
            }
        }
        return new AclGroupRule(names);
    }

    private static String withoutWildcard(String name) {
        return name.endsWith("*") ? name.substring(0, name.length() - 1) : name;
    }

    boolean allowsAll() {
        return names.contains("*");
    }

    boolean allows(String group) {
        for (String name : names) {
            if (name.endsWith("*") ? group.regionMatches(0, name, 0, name.length() - 1) : name.equals(group)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the rule; empty for all groups, so that Redis and builds without groups can read such a user. */
    @Override
    public String toString() {
        if (allowsAll()) {
            return "";
        }
        return names.isEmpty() ? "resetgroups" : PREFIX + String.join(",", names);
    }
}
