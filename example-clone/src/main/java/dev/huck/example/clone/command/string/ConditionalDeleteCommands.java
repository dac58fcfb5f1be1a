package dev.huck.example.clone.command.string;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;

/** {@code DELEX} of Redis and {@code DELIFEQ} of Valkey, which delete a string depending on its value. */
public final class ConditionalDeleteCommands {
    private final Database database;

    public ConditionalDeleteCommands(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("string", "@string");
        table.write(
                "delex",
                atLeast(1),
                this::delex,
                spec -> spec.keys(KeySpec.at(1).access("RW", "delete", "variable_flags"))
                        .flags("fast")
                        .check(ConditionalDeleteCommands::checkDelex)
                        .help(
                                "Deletes a key if its value meets a condition.",
                                "key",
                                "[IFEQ value|IFNE value|IFDEQ digest|IFDNE digest]"));
        table.write(
                "delifeq",
                arity(2),
                this::deleteIfEqual,
                spec -> spec.keys(KeySpec.at(1).access("RM", "delete"))
                        .flags("fast")
                        .help("Deletes a key if it has the given value.", "key", "value"));
    }

    private static void checkDelex(Command delex) {
        if (delex.count() != 1 && delex.count() != 3) {
            throw CommandException.wrongNumberOfArguments(delex);
        }
    }

    private void delex(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        boolean deletes = value != null && (command.count() == 1 || meetsCondition(context, value, command));
        reply.integer(deletes && database.remove(context, key) ? 1 : 0);
    }

    private static boolean meetsCondition(WriteContext context, StoredValue value, Command delex) {
        if (value.kind() != StoredValue.DataType.STRING) {
            throw new CommandException("ERR Key should be of string type if conditions are specified");
        }
        StringComparison comparison = StringComparison.of(delex, 1);
        if (comparison == null) {
            throw new CommandException("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
        }
        return comparison.holds(context, value.content(), delex.bytes(2));
    }

    private void deleteIfEqual(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        boolean deletes = StringComparison.IFEQ.holds(context, database.string(context, key), command.bytes(1));
        reply.integer(deletes && database.remove(context, key) ? 1 : 0);
    }
}
