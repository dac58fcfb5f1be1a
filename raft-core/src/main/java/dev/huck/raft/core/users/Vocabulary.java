package dev.huck.raft.core.users;

import dev.huck.raft.api.CommandSpec;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The command names that an ACL rule may use when a client or a file sets it. Rules from the log or a snapshot are not
 * validated again: nodes of different versions know different commands, and must still agree on the user table.
 */
public final class Vocabulary {
    /** Accepts any command name. */
    public static final Vocabulary ANY = new Vocabulary(Set.of(), Set.of(), true);

    private final Set<String> commands;
    private final Set<String> containers;
    private final boolean isOpen;

    private Vocabulary(Set<String> commands, Set<String> containers, boolean isOpen) {
        this.commands = commands;
        this.containers = containers;
        this.isOpen = isOpen;
    }

    /**
     * Collects the names of a node's commands.
     *
     * @param specs the commands and subcommands
     * @param isOpen whether unknown names are accepted too, because the state machine does not declare its commands
     */
    public static Vocabulary of(Collection<CommandSpec> specs, boolean isOpen) {
        Set<String> commands = new HashSet<>();
        Set<String> containers = new HashSet<>();
        for (CommandSpec spec : specs) {
            commands.add(spec.name());
            int bar = spec.name().lastIndexOf('|');
            if (bar > 0) {
                containers.add(spec.name().substring(0, bar));
            }
        }
        return new Vocabulary(commands, containers, isOpen);
    }

    /**
     * Checks that a rule names a known command or category.
     *
     * @param name in lower case: a command, a subcommand, a command with its first argument, or a category after
     *     {@code @}
     * @param allows whether the rule allows the name rather than denying it
     * @throws RuleException if the name is unknown or not supported in such a rule
     */
    void check(String name, boolean allows) throws RuleException {
        int bar = name.lastIndexOf('|');
        if (bar > name.indexOf('|') && !commands.contains(name) && commands.contains(name.substring(0, bar))) {
            throw new RuleException("Allowing first-arg of a subcommand is not supported");
        }
        if (!has(name, allows)) {
            throw new RuleException(RuleException.UNKNOWN_COMMAND);
        }
    }

    private boolean has(String name, boolean allows) {
        if (name.startsWith("@")) {
            return this == ANY || Categories.ALL.contains(name.substring(1));
        }
        if (commands.contains(name)) {
            return true;
        }
        int bar = name.indexOf('|');
        String command = bar < 0 ? name : name.substring(0, bar);
        if (commands.contains(command)) {
            return allows && bar > 0 && bar + 1 < name.length() && !containers.contains(command);
        }
        return isOpen;
    }
}
