package dev.huck.raft.core.commands;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.internal.Glob;
import dev.huck.raft.core.catalog.Catalog;
import dev.huck.raft.core.catalog.CommandDocs;
import dev.huck.raft.core.catalog.CommandInfo;
import dev.huck.raft.core.service.ClientCommands;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * {@code COMMAND} and its subcommands. Clients use them to find the key arguments of commands, and {@code redis-cli} to
 * show hints.
 */
final class CommandCommand {
    private final Function<ClientCommands, Catalog> catalog;

    /**
     * @param catalog returns the commands to describe
     */
    CommandCommand(Function<ClientCommands, Catalog> catalog) {
        this.catalog = catalog;
    }

    /** Writes a reply from the catalog of commands. */
    @FunctionalInterface
    private interface Answer {
        void write(Command command, Catalog catalog, Reply reply);
    }

    void declare(CommandRegistry.Builder<Handler> table) {
        table.add(
                CommandSpec.of("command", Arity.atLeast(0), "loading", "stale", "while_full", "reserved")
                        .help("Describes every command."),
                answer((command, all, reply) -> CommandInfo.write(all.commands(), all, reply)));
        table.add(
                spec("count", Arity.arity(1)).help("Returns the number of commands."),
                answer((command, all, reply) -> reply.integer(all.commands().size())));
        table.add(
                spec("docs", Arity.atLeast(1))
                        .help("Returns help for these commands, or for all.", "[command-name ...]"),
                answer((command, all, reply) -> CommandDocs.write(wanted(command, all), all, reply)));
        table.add(
                spec("getkeys", Arity.atLeast(2)).help("Returns the keys in a command.", "command", "[argument ...]"),
                answer(CommandCommand::keys));
        table.add(
                spec("getkeysandflags", Arity.atLeast(2))
                        .help("Returns the keys in a command, and how it accesses them.", "command", "[argument ...]"),
                answer(CommandCommand::keysAndFlags));
        table.add(
                spec("info", Arity.atLeast(1)).help("Describes these commands, or all.", "[command-name ...]"),
                answer((command, all, reply) -> CommandInfo.write(wanted(command, all), all, reply)));
        table.add(
                spec("list", Arity.atLeast(1))
                        .help(
                                "Returns the names of commands and their subcommands.",
                                "[FILTERBY MODULE name|ACLCAT category|PATTERN pattern]"),
                answer(CommandCommand::list));
    }

    private static CommandSpec spec(String subcommand, Arity arity) {
        return CommandSpec.of("command|" + subcommand, arity, "loading", "stale");
    }

    private Handler answer(Answer answer) {
        return (client, command) -> {
            Catalog all = catalog.apply(client);
            client.answer(reply -> answer.write(command, all, reply), command);
        };
    }

    /** Returns the commands named as arguments, with null for unknown ones; all commands if none is named. */
    private static List<? extends @Nullable CommandSpec> wanted(Command command, Catalog all) {
        if (command.count() == 1) {
            return all.commands();
        }
        List<@Nullable CommandSpec> found = new ArrayList<>();
        for (int i = 1; i < command.count(); i++) {
            found.add(all.named(command.string(i)));
        }
        return found;
    }

    private static void list(Command command, Catalog all, Reply reply) {
        Predicate<CommandSpec> filter = filter(command);
        List<String> names =
                all.all().stream().filter(filter).map(CommandSpec::name).toList();
        reply.array(names.size());
        names.forEach(reply::text);
    }

    private static Predicate<CommandSpec> filter(Command command) {
        if (command.count() == 1) {
            return spec -> true;
        }
        if (command.count() == 4 && command.is(1, "filterby")) {
            String wanted = command.string(3).toLowerCase(Locale.ROOT);
            if (command.is(2, "module")) {
                return spec -> false;
            } else if (command.is(2, "aclcat")) {
                return spec -> spec.allCategories().contains("@" + wanted);
            } else if (command.is(2, "pattern")) {
                Glob pattern = new Glob(command.bytes(3), true);
                return spec -> pattern.matches(spec.name().getBytes(StandardCharsets.UTF_8));
            }
        }
        throw CommandException.syntax();
    }

    private record Key(byte[] name, Set<String> access) {}

    private static void keys(Command command, Catalog all, Reply reply) {
        List<Key> keys = keys(command.carried(1), all);
        reply.array(keys.size());
        keys.forEach(key -> reply.bulk(key.name));
    }

    private static void keysAndFlags(Command command, Catalog all, Reply reply) {
        List<Key> keys = keys(command.carried(1), all);
        reply.array(keys.size());
        for (Key key : keys) {
            reply.array(2);
            reply.bulk(key.name);
            CommandInfo.words(key.access, reply);
        }
    }

    private static List<Key> keys(Command asked, Catalog all) {
        CommandSpec spec = all.of(asked);
        if (spec == null) {
            throw new CommandException("ERR Invalid command specified");
        }
        if (!spec.arity().accepts(asked.count())) {
            throw new CommandException("ERR Invalid number of arguments specified for command");
        }
        List<KeySpec> specs = spec.keySpecs().stream()
                .filter(keys -> !keys.access().contains("not_key"))
                .toList();
        if (specs.isEmpty()) {
            throw new CommandException("ERR The command has no key arguments");
        }
        List<Key> found = new ArrayList<>();
        for (KeySpec keys : specs) {
            for (int place : keys.places(asked)) {
                found.add(new Key(asked.bytes(place), keys.access()));
            }
        }
        if (found.isEmpty() && !spec.flags().contains("no_mandatory_keys")) {
            throw new CommandException("ERR Invalid arguments specified for command");
        }
        return found;
    }
}
