package dev.huck.raft.core.server.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.core.server.connection.ClientHandler;
import java.time.Duration;
import java.util.Locale;

/**
 * {@code RAFT INDEX}, which returns the highest log index that a connection has seen, and {@code RAFT READ}, which sets
 * the connection's read consistency.
 */
public final class ReadConsistencyCommands {
    private ReadConsistencyCommands() {}

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|index", Arity.arity(1))
                        .help("Returns the highest log index that the replies on this connection reflect."),
                // Answered after the earlier commands, because the index must reflect their replies.
                (client, command) ->
                        client.answerOnMachineThread(reply -> reply.integer(client.highestIndexWritten()), command));
        table.add(
                CommandSpec.of("raft|read", Arity.atLeast(2))
                        .help(
                                "Sets how this connection reads from now on; DEFAULT: as configured on the node."
                                        + " MAXSTALE, with LOW: the maximum age of the data. MININDEX: the index that must"
                                        + " be applied, such as the INDEX of another connection.",
                                "LOW|MEDIUM|HIGH|DEFAULT",
                                "[MAXSTALE ms]",
                                "[MININDEX index]"),
                ReadConsistencyCommands::read);
    }

    private static void read(ClientHandler client, Command command) {
        client.setReadOptions(options(command));
        // This reply needs no memory, so it is never refused under memory pressure; the setting has already taken
        // effect.
        client.reply(Reply::ok);
    }

    /** Parses {@code RAFT READ}. */
    public static ReadOptions options(Command command) {
        ReadOptions options = parseLevel(command.string(1));
        int at = 2;
        while (at + 1 < command.count()) {
            String name = command.string(at).toLowerCase(Locale.ROOT);
            long value = command.integer(at + 1);
            if (value < 0) {
                throw new CommandException("ERR value is out of range, must be positive");
            }
            if (name.equals("maxstale") && options.consistency() == Consistency.LOW) {
                options = options.maxStale(Duration.ofMillis(value));
            } else if (name.equals("minindex") && options.consistency() != null) {
                options = options.minIndex(value);
            } else {
                throw new CommandException("ERR syntax error");
            }
            at += 2;
        }
        if (at < command.count()) {
            throw new CommandException("ERR syntax error");
        }
        return options;
    }

    private static ReadOptions parseLevel(String level) {
        return switch (level.toLowerCase(Locale.ROOT)) {
            case "low" -> ReadOptions.at(Consistency.LOW);
            case "medium" -> ReadOptions.at(Consistency.MEDIUM);
            case "high" -> ReadOptions.at(Consistency.HIGH);
            case "default" -> ReadOptions.DEFAULT;
            default -> throw new CommandException("ERR syntax error");
        };
    }
}
