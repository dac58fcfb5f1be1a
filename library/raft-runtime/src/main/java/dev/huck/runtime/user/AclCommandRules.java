package dev.huck.runtime.user;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The commands that an ACL selector allows: all or none, followed by exceptions, of which the last match wins. The
 * exceptions are kept as text, so each build decides which commands a category contains. Immutable.
 */
final class AclCommandRules {
    static final AclCommandRules NONE = new AclCommandRules(false, List.of());
    static final AclCommandRules ALL = new AclCommandRules(true, List.of());

    private final boolean all;
    private final List<String> exceptions;
    /** Caches the decision for each command name. The number of declared commands bounds its size. */
    private final Map<String, Boolean> decisionCache = new ConcurrentHashMap<>();

    private AclCommandRules(boolean all, List<String> exceptions) {
        this.all = all;
        this.exceptions = exceptions;
    }

    /**
     * Returns these rules with one rule added, which replaces earlier rules for the same command or its subcommands.
     *
     * @param rule such as {@code +get}, {@code -@write} or {@code +client|id}
     */
    AclCommandRules with(String rule, KnownCommandNames known) throws AclRuleException {
        boolean allows = rule.startsWith("+");
        String name = rule.substring(1).toLowerCase(Locale.ROOT);
        if (name.equals("@all")) {
            return allows ? ALL : NONE;
        }
        if (name.isEmpty() || AclKeyPattern.hasSpaces(name)) {
            throw new AclRuleException(AclRuleException.UNKNOWN_COMMAND);
        }
        known.check(name, allows);
        List<String> kept = new ArrayList<>();
        for (String exception : exceptions) {
            if (!covers(name, exception.substring(1))) {
                kept.add(exception);
            }
        }
        kept.add((allows ? "+" : "-") + name);
        return new AclCommandRules(all, List.copyOf(kept));
    }

    /** Whether a name covers another name: the two are equal, or the other is one of its subcommands. */
    private static boolean covers(String name, String other) {
        return other.startsWith(name) && (other.length() == name.length() || other.charAt(name.length()) == '|');
    }

    boolean allowsAll() {
        return all && exceptions.isEmpty();
    }

    boolean allowsSetUser() {
        return decide("acl|setuser", Set.of("@admin", "@dangerous", "@slow"), "");
    }

    /**
     * Whether a command is allowed.
     *
     * @param spec the command's specification; null for a command that the state machine does not declare, to which no
     *     category but {@code @all} applies
     */
    boolean isAllowed(@Nullable CommandSpec spec, Command command) {
        if (exceptions.isEmpty()) {
            return all;
        }
        if (spec == null) {
            return decide(command.name(), Set.of(), "");
        }
        Boolean known = decisionCache.get(spec.name());
        if (known == null) {
            known = decide(spec.name(), spec.allCategories(), "");
            decisionCache.put(spec.name(), known);
        }
        return known
                || (command.count() > 0
                        && spec.name().equals(command.name())
                        && decide(spec.name(), spec.allCategories(), "|" + firstArgument(command)));
    }

    /**
     * Returns the first argument in lower case, as a rule such as {@code +select|0} can allow a command with one
     * particular first argument.
     */
    private static String firstArgument(Command command) {
        return Latin1Strings.of(command.bytes(0)).toLowerCase(Locale.ROOT);
    }

    private boolean decide(String name, Set<String> categories, String argument) {
        boolean allowed = all;
        for (String exception : exceptions) {
            String what = exception.substring(1);
            if (what.startsWith("@") ? categories.contains(what) : covers(what, name) || what.equals(name + argument)) {
                allowed = exception.startsWith("+");
            }
        }
        return allowed;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AclCommandRules rules && all == rules.all && exceptions.equals(rules.exceptions);
    }

    @Override
    public int hashCode() {
        return Objects.hash(all, exceptions);
    }

    /** Returns the rules in the format that Redis prints. */
    @Override
    public String toString() {
        String rules = all ? "+@all" : "-@all";
        return exceptions.isEmpty() ? rules : rules + " " + String.join(" ", exceptions);
    }
}
