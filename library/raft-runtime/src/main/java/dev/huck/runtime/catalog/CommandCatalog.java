package dev.huck.runtime.catalog;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The specifications of all commands that a node answers, by full name: those of the state machine, of the transport
 * and of the node itself.
 */
public final class CommandCatalog {
    /** The documentation group of commands that declare no group. */
    private static final String DEFAULT_GROUP = "application";

    private final Map<String, CommandSpec> specs = new LinkedHashMap<>();

    /** Adds commands, replacing earlier commands of the same name. */
    public void add(Collection<CommandSpec> added) {
        added.forEach(spec -> specs.put(spec.name(), spec.group().isEmpty() ? spec.group(DEFAULT_GROUP) : spec));
    }

    /** Returns commands and subcommands. */
    public Collection<CommandSpec> all() {
        return specs.values();
    }

    /** Returns the top-level commands, without subcommands. */
    public List<CommandSpec> commands() {
        return specs.values().stream()
                .filter(spec -> spec.name().indexOf('|') < 0)
                .toList();
    }

    /** Returns the subcommands of a command. */
    public List<CommandSpec> subcommands(CommandSpec command) {
        String prefix = command.name() + "|";
        return specs.values().stream()
                .filter(spec -> spec.name().startsWith(prefix) && spec.name().indexOf('|', prefix.length()) < 0)
                .toList();
    }

    /** Returns the command or subcommand with the given full name, ignoring case; null if there is none. */
    @Nullable
    public CommandSpec findByName(String name) {
        return specs.get(name.toLowerCase(Locale.ROOT));
    }

    /**
     * Returns the specification of the command or subcommand that a client's request would execute; null if there is
     * none.
     */
    @Nullable
    public CommandSpec resolve(Command command) {
        CommandSpec spec = specs.get(command.name());
        for (int word = 0;
                spec != null && word < command.count() && !subcommands(spec).isEmpty();
                word++) {
            spec = findByName(spec.name() + "|" + command.string(word));
        }
        return spec;
    }
}
