package dev.huck.runtime.redis;

import dev.huck.common.Glob;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.command.KeySpec;
import dev.huck.runtime.catalog.CommandCatalog;
import dev.huck.runtime.catalog.CommandDocsReply;
import dev.huck.runtime.catalog.CommandInfoReply;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.user.AclSelector;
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
public final class CommandIntrospectionCommands {
    private final Function<GroupChannel, CommandCatalog> catalog;

    /**
     * @param catalog returns the commands to describe
     */
    public CommandIntrospectionCommands(Function<GroupChannel, CommandCatalog> catalog) {
        this.catalog = catalog;
    }

    /** Writes a reply from the catalog of commands. */
    @FunctionalInterface
    private interface CatalogReplyWriter {
        void write(Command command, CommandCatalog catalog, Reply reply);
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("command", Arity.atLeast(0), "loading", "stale", "while_full", "reserved")
                        .help("Describes every command."),
                this::info);
        table.add(
                spec("count", Arity.arity(1)).help("Returns the number of commands."),
                answer((command, all, reply) -> reply.integer(all.commands().size())));
        table.add(
                spec("docs", Arity.atLeast(1))
                        .help("Returns help for these commands, or for all.", "[command-name ...]"),
                answer((command, all, reply) -> CommandDocsReply.write(requestedCommands(command, all), all, reply)));
        table.add(
                spec("getkeys", Arity.atLeast(2)).help("Returns the keys in a command.", "command", "[argument ...]"),
                answer(CommandIntrospectionCommands::keys));
        table.add(
                spec("getkeysandflags", Arity.atLeast(2))
                        .help("Returns the keys in a command, and how it accesses them.", "command", "[argument ...]"),
                answer(CommandIntrospectionCommands::keysAndFlags));
        table.add(
                spec("info", Arity.atLeast(1)).help("Describes these commands, or all.", "[command-name ...]"),
                this::info);
        table.add(
                spec("list", Arity.atLeast(1))
                        .help(
                                "Returns the names of commands and their subcommands.",
                                "[FILTERBY MODULE name|ACLCAT category|PATTERN pattern|SELECTS GROUP]"),
                this::list);
    }

    private static CommandSpec spec(String subcommand, Arity arity) {
        return CommandSpec.of("command|" + subcommand, arity, "loading", "stale");
    }

    private BuiltInCommandHandler answer(CatalogReplyWriter answer) {
        return (client, command) -> {
            CommandCatalog all = catalog.apply(client);
            client.answer(reply -> answer.write(command, all, reply), command);
        };
    }

    private void info(GroupChannel client, Command command) {
        CommandCatalog all = catalog.apply(client);
        CommandTable routed =
                client.clusterNode() == null ? null : client.machine().commands();
        client.answer(reply -> CommandInfoReply.write(requestedCommands(command, all), all, routed, reply), command);
    }

    /** Returns the commands named as arguments, with null for unknown ones; all commands if none is named. */
    private static List<? extends @Nullable CommandSpec> requestedCommands(Command command, CommandCatalog all) {
        if (command.count() <= 1) {
            return all.commands();
        }
        List<@Nullable CommandSpec> found = new ArrayList<>();
        for (int i = 1; i < command.count(); i++) {
            found.add(all.findByName(command.string(i)));
        }
        return found;
    }

    private void list(GroupChannel client, Command command) {
        List<String> names = catalog.apply(client).all().stream()
                .filter(filter(client, command))
                .map(CommandSpec::name)
                .toList();
        client.answer(reply -> reply.value(names), command);
    }

    private static Predicate<CommandSpec> filter(GroupChannel client, Command command) {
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
            } else if (command.is(2, "selects") && wanted.equals("group")) {
                // Tells a client which of the state machine's commands do not outlast a reconnect.
                return spec -> client.lookUp(Command.of(spec.name(), "")).selectedGroup() != null;
            }
        }
        throw CommandException.syntax();
    }

    private record KeyAccess(byte[] name, Set<String> access) {}

    private static void keys(Command command, CommandCatalog all, Reply reply) {
        List<KeyAccess> keys = keys(command.carried(1), all);
        reply.array(keys.size());
        keys.forEach(key -> reply.bulk(key.name));
    }

    private static void keysAndFlags(Command command, CommandCatalog all, Reply reply) {
        List<KeyAccess> keys = keys(command.carried(1), all);
        reply.array(keys.size());
        for (KeyAccess key : keys) {
            reply.array(2);
            reply.bulk(key.name);
            CommandInfoReply.writeSortedSet(key.access, reply);
        }
    }

    private static List<KeyAccess> keys(Command asked, CommandCatalog all) {
        CommandSpec spec = all.resolve(asked);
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
        List<KeyAccess> found = new ArrayList<>();
        for (KeySpec keys : specs) {
            int[] positions = asked.keyPlaces(keys);
            if (keys.counted() && positions.length == 0) {
                found.clear(); // The number of keys is wrong.
                break;
            }
            boolean overwrites = AclSelector.isSetWithoutGet(keys.access(), asked);
            for (int position : positions) {
                found.add(new KeyAccess(asked.bytes(position), overwrites ? Set.of("OW", "update") : keys.access()));
            }
        }
        if (found.isEmpty() && !spec.flags().contains("no_mandatory_keys")) {
            throw new CommandException("ERR Invalid arguments specified for command");
        }
        return found;
    }
}
