package dev.huck.runtime.user;

import dev.huck.common.Glob;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of keys that an ACL user may read, write, or both.
 *
 * @param reads whether matching keys may be read
 * @param writes whether matching keys may be written
 */
record AclKeyPattern(String text, boolean reads, boolean writes, Glob glob) {

    AclKeyPattern(String text, boolean reads, boolean writes) {
        this(text, reads, writes, new Glob(Latin1Strings.bytes(text)));
    }

    /** Parses an ACL rule that starts with {@code ~} or {@code %}. */
    static AclKeyPattern parse(String rule) throws AclRuleException {
        int tilde = rule.indexOf('~');
        boolean reads = tilde == 0;
        boolean writes = tilde == 0;
        for (int i = 1; i < tilde; i++) {
            char access = Character.toUpperCase(rule.charAt(i));
            boolean again = access == 'R' ? reads : writes;
            if ((access != 'R' && access != 'W') || again) {
                throw new AclRuleException(AclRuleException.SYNTAX);
            }
            reads |= access == 'R';
            writes |= access == 'W';
        }
        if ((!reads && !writes) || hasSpaces(rule)) {
            throw new AclRuleException(AclRuleException.SYNTAX);
        }
        return new AclKeyPattern(rule.substring(tilde + 1), reads, writes);
    }

    /** Whether a rule contains whitespace or NUL, which would split the rule when it is printed. */
    static boolean hasSpaces(String rule) {
        return rule.chars().anyMatch(c -> c == ' ' || (c >= '\t' && c <= '\r') || c == 0);
    }

    /** Returns this pattern with the read and write permissions of both patterns. */
    AclKeyPattern mergeAccess(AclKeyPattern other) {
        return new AclKeyPattern(text, reads || other.reads, writes || other.writes, glob);
    }

    boolean allows(byte[] key, boolean read, boolean write) {
        return (reads || !read) && (writes || !write) && glob.matches(key);
    }

    /** Whether this pattern allows reading every key with a prefix, and also writing those keys if that is asked for. */
    boolean allowsPrefix(byte[] prefix, boolean write) {
        return reads && (writes || !write) && glob.matchesAllWithPrefix(prefix);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AclKeyPattern pattern && toString().equals(pattern.toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    @Override
    public String toString() {
        return (reads && writes ? "~" : reads ? "%R~" : "%W~") + text;
    }
}
