package dev.huck.runtime.user;

import dev.huck.raft.api.CommandSpec;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The command names that an ACL rule may use when a client or a file sets it. Rules from the log or a snapshot are not
 * validated again: nodes of different versions know different commands, and must still agree on the user table.
 */
public final class KnownCommandNames {
    /** Accepts any command name. */
    public static final KnownCommandNames ANY = new KnownCommandNames(Set.of(), Set.of(), true);

    private final Set<String> commands;
    private final Set<String> containers;
    private final boolean acceptsUnknown;

    private KnownCommandNames(Set<String> commands, Set<String> containers, boolean acceptsUnknown) {
        this.commands = commands;
        this.containers = containers;
        this.acceptsUnknown = acceptsUnknown;
    }

    /**
     * Collects the names of a node's commands.
     *
     * @param acceptsUnknown whether unknown names are accepted too, because the state machine does not declare its commands
     */
    public static KnownCommandNames of(Collection<CommandSpec> specs, boolean acceptsUnknown) {
        Set<String> commands = new HashSet<>();
        Set<String> containers = new HashSet<>();
        for (CommandSpec spec : specs) {
            commands.add(spec.name());
            int bar = spec.name().lastIndexOf('|');
            if (bar > 0) {
                containers.add(spec.name().substring(0, bar));
            }
        }
        return new KnownCommandNames(commands, containers, acceptsUnknown);
    }

    /**
     * Checks that a rule names a known command or category.
     *
     * @param name in lower case: a command, a subcommand, a command with its first argument, or a category after
     *     {@code @}
     * @param allows whether the rule allows the name rather than denying it
     * @throws AclRuleException if the name is unknown or not supported in such a rule
     */
    void check(String name, boolean allows) throws AclRuleException {
        int bar = name.lastIndexOf('|');
        if (bar > name.indexOf('|') && !commands.contains(name) && commands.contains(name.substring(0, bar))) {
            throw new AclRuleException("Allowing first-arg of a subcommand is not supported");
        }
        if (!isValidName(name, allows)) {
            throw new AclRuleException(AclRuleException.UNKNOWN_COMMAND);
        }
    }

    private boolean isValidName(String name, boolean allows) {
        if (name.startsWith("@")) {
            return this == ANY || AclCategories.ALL.contains(name.substring(1));
        }
        // Rules that were written for Redis may name commands that Huck lacks, as in -debug. Other unknown names are
        // refused, because a misspelled -flushal would leave the command allowed.
        if (commands.contains(name) || UnsupportedRedisCommands.contains(name)) {
            return true;
        }
        int bar = name.indexOf('|');
        String command = bar < 0 ? name : name.substring(0, bar);
        if (commands.contains(command)) {
            return allows && bar > 0 && bar + 1 < name.length() && !containers.contains(command);
        }
        return acceptsUnknown;
    }
}
