package dev.huck.raft.core.users;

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
final class CommandRules {
    static final CommandRules NONE = new CommandRules(false, List.of());
    static final CommandRules ALL = new CommandRules(true, List.of());

    private final boolean all;
    private final List<String> exceptions;
    /** Caches the decision for each command name. The number of declared commands bounds its size. */
    private final Map<String, Boolean> decided = new ConcurrentHashMap<>();

    private CommandRules(boolean all, List<String> exceptions) {
        this.all = all;
        this.exceptions = exceptions;
    }

    /**
     * Returns these rules with one rule added, which replaces earlier rules for the same command or its subcommands.
     *
     * @param rule such as {@code +get}, {@code -@write} or {@code +client|id}
     */
    CommandRules with(String rule, Vocabulary known) throws RuleException {
        boolean allows = rule.startsWith("+");
        String name = rule.substring(1).toLowerCase(Locale.ROOT);
        if (name.equals("@all")) {
            return allows ? ALL : NONE;
        }
        if (name.isEmpty() || KeyPattern.hasSpaces(name)) {
            throw new RuleException(RuleException.UNKNOWN_COMMAND);
        }
        known.check(name, allows);
        List<String> kept = new ArrayList<>();
        for (String exception : exceptions) {
            if (!covers(name, exception.substring(1))) {
                kept.add(exception);
            }
        }
        kept.add((allows ? "+" : "-") + name);
        return new CommandRules(all, List.copyOf(kept));
    }

    /** Whether a name covers another name: the two are equal, or the other is one of its subcommands. */
    private static boolean covers(String name, String other) {
        return other.startsWith(name) && (other.length() == name.length() || other.charAt(name.length()) == '|');
    }

    boolean isAll() {
        return all && exceptions.isEmpty();
    }

    /**
     * Whether a command is allowed.
     *
     * @param spec the command's specification; null for a command that the state machine does not declare, to which no
     *     category but {@code @all} applies
     */
    boolean allow(@Nullable CommandSpec spec, Command command) {
        if (exceptions.isEmpty()) {
            return all;
        }
        if (spec == null) {
            return decide(command.name(), Set.of(), "");
        }
        Boolean known = decided.get(spec.name());
        if (known == null) {
            known = decide(spec.name(), spec.allCategories(), "");
            decided.put(spec.name(), known);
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
        return Words.of(command.bytes(0)).toLowerCase(Locale.ROOT);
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
        return other instanceof CommandRules rules && all == rules.all && exceptions.equals(rules.exceptions);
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
