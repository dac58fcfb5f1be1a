package dev.huck.raft.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A lookup table of commands with their descriptions and handlers, each declared once. State machines use
 * {@link CommandTable}, which is a registry with handlers for replicated data.
 *
 * <p>A command may have subcommands, which are declared after it under their full names, such as
 * {@code client|setname}. Such a command also gets a {@code HELP} subcommand, generated from the subcommands'
 * descriptions.
 *
 * @param <H> the type of the handlers
 */
public final class CommandRegistry<H> {
    private final Map<String, Entry<H>> entries;
    private final List<CommandSpec> specs;

    private static final class Entry<H> {
        final CommandSpec spec;
        final @Nullable H handler;
        /**
         * The subcommands, by the last word of their names; null if there are none, so that most commands cost one
         * lookup.
         */
        @Nullable
        Map<String, Entry<H>> subcommands;

        Entry(CommandSpec spec, @Nullable H handler) {
            this.spec = spec;
            this.handler = handler;
        }

        @Nullable
        Entry<H> subcommand(String word) {
            return subcommands == null ? null : subcommands.get(word);
        }
    }

    private CommandRegistry(Map<String, Entry<H>> entries, List<CommandSpec> specs) {
        this.entries = new HashMap<>(entries);
        this.specs = List.copyOf(specs);
    }

    /**
     * Returns a builder for a new registry.
     *
     * @param replying creates a handler that only writes a reply, for {@code HELP}
     * @param <H> the type of the handlers
     * @return an empty builder
     */
    public static <H> Builder<H> builder(Function<Consumer<Reply>, H> replying) {
        return new Builder<>(replying);
    }

    /**
     * Finds a command's handler and checks the command's arguments.
     *
     * @param command the command
     * @return the handler; null if there is no command of this name
     * @throws CommandException for an unknown subcommand, a wrong number of arguments, or arguments that fail the
     *     command's check
     */
    public @Nullable H find(Command command) {
        Entry<H> entry = entries.get(command.name());
        if (entry == null) {
            return null;
        }
        for (int word = 0; entry.subcommands != null && word < command.count(); word++) {
            Entry<H> subcommand = entry.subcommand(command.word(word));
            if (subcommand == null) {
                throw CommandException.unknownSubcommand(entry.spec.name(), command, word);
            }
            entry = subcommand;
        }
        entry.spec.accept(command);
        return entry.handler;
    }

    /**
     * The description of a command or subcommand. The arguments are not checked.
     *
     * @param command the command
     * @return the description; null if there is no such command or subcommand
     */
    public @Nullable CommandSpec spec(Command command) {
        Entry<H> entry = entries.get(command.name());
        for (int word = 0; entry != null && entry.subcommands != null && word < command.count(); word++) {
            entry = entry.subcommand(command.word(word));
        }
        return entry == null ? null : entry.spec;
    }

    /**
     * Whether there is a command of this name.
     *
     * @param name the name of a top-level command, in lower case
     * @return true if the command exists
     */
    public boolean contains(String name) {
        return entries.containsKey(name);
    }

    /**
     * Whether a top-level command has a flag, regardless of the flags of its subcommands.
     *
     * @param name the name of a top-level command, in lower case
     * @param flag one of {@link CommandSpec#flags}
     * @return false if there is no such command
     */
    public boolean hasFlag(String name, String flag) {
        Entry<H> entry = entries.get(name);
        return entry != null && entry.spec.flags().contains(flag);
    }

    /**
     * The descriptions of all commands and subcommands. Subcommands come after their command.
     *
     * @return the descriptions, in the order of declaration
     */
    public Collection<CommandSpec> specs() {
        return specs;
    }

    /**
     * Collects the commands of a registry. A name can be declared only once.
     *
     * @param <H> the type of the handlers
     */
    public static final class Builder<H> {
        private final Map<String, Entry<H>> entries = new HashMap<>();
        private final List<Entry<H>> ordered = new ArrayList<>();
        private final Function<Consumer<Reply>, H> replying;
        private String group = "";
        private String[] categories = {};

        private Builder(Function<Consumer<Reply>, H> replying) {
            this.replying = replying;
        }

        /**
         * Starts a help group. All commands declared after this call belong to the group, unless their description
         * names another group.
         *
         * @param title the group's name in help
         * @param rights the ACL categories of all commands in the group, such as {@code @string}
         * @return this
         */
        public Builder<H> group(String title, String... rights) {
            group = title;
            categories = rights.clone();
            return this;
        }

        /**
         * Adds a command, or a subcommand of a command that is already declared.
         *
         * @param spec the command's description
         * @param handler the command's handler
         * @return this
         */
        public Builder<H> add(CommandSpec spec, H handler) {
            boolean placed = !spec.group().isEmpty();
            add(new Entry<>(placed ? spec : spec.group(group).categories(categories), handler));
            return this;
        }

        /**
         * Adds a command that only has subcommands. Declare the subcommands next.
         *
         * @param name the command's name, in lower case
         * @param summary one sentence for the help
         * @param flags the flags of the command as a whole
         * @return this
         */
        public Builder<H> container(String name, String summary, String... flags) {
            Arity arity = Arity.atLeast(name.split("\\|", -1).length);
            add(new Entry<>(
                    CommandSpec.of(name, arity, flags)
                            .help(summary, "subcommand", "[argument ...]")
                            .group(group),
                    null));
            return this;
        }

        /**
         * Builds the registry.
         *
         * @return the registry
         */
        public CommandRegistry<H> build() {
            for (Entry<H> entry : List.copyOf(ordered)) {
                if (entry.subcommands != null && entry.subcommand("help") == null) {
                    addHelp(entry.spec, entry.subcommands.values());
                }
            }
            return new CommandRegistry<>(entries, specs(ordered));
        }

        private void addHelp(CommandSpec spec, Collection<Entry<H>> subcommands) {
            List<CommandSpec> listed = specs(subcommands);
            CommandSpec help = CommandHelp.spec(spec, listed.get(0));
            listed.add(help);
            add(new Entry<>(help, replying.apply(reply -> {
                List<String> lines = CommandHelp.lines(spec, listed); // Generated on demand, as HELP is rarely called.
                reply.array(lines.size());
                lines.forEach(reply::simple);
            })));
        }

        private void add(Entry<H> entry) {
            String name = entry.spec.name();
            int bar = name.lastIndexOf('|');
            Map<String, Entry<H>> siblings = bar < 0 ? entries : subcommandsOf(name.substring(0, bar));
            if (siblings.putIfAbsent(name.substring(bar + 1), entry) != null) {
                throw new IllegalArgumentException("command '" + name + "' is declared twice");
            }
            ordered.add(entry);
        }

        private Map<String, Entry<H>> subcommandsOf(String name) {
            for (int i = ordered.size() - 1;
                    i >= 0;
                    i--) { // Search backwards: the parent command is usually the most recent declaration.
                Entry<H> entry = ordered.get(i);
                if (entry.spec.name().equals(name)) {
                    if (entry.subcommands == null) {
                        entry.subcommands = new LinkedHashMap<>();
                    }
                    return entry.subcommands;
                }
            }
            throw new IllegalArgumentException("command '" + name + "' must be declared before its subcommands");
        }

        private static <H> List<CommandSpec> specs(Collection<Entry<H>> entries) {
            return entries.stream().map(entry -> entry.spec).collect(Collectors.toCollection(ArrayList::new));
        }
    }
}
