package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;

/**
 * {@code MOVE} and {@code SWAPDB}, which involve two databases, and the internal command that changes the replicated
 * settings.
 */
public final class DatabaseCommands {
    private final Database database;
    private final ReadyKeys readyKeys;
    private final ReadOnlyMode readOnly;

    public DatabaseCommands(Database database, ReadyKeys readyKeys, ReadOnlyMode readOnly) {
        this.database = database;
        this.readyKeys = readyKeys;
        this.readOnly = readOnly;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace");
        table.write(
                "move",
                arity(2),
                this::move,
                spec -> spec.keys(KeySpec.at(1).access("RW", "access", "update"))
                        .flags(
                                "denyoom",
                                "fast") // Unlike in Redis, MOVE needs memory, because it copies the elements of a large
                        // collection.
                        .check(command -> NumericArguments.database(command, 1))
                        .help("Moves a key to another database, unless that has one of this name.", "key", "db"));
        table.group("server", "@keyspace");
        table.write(
                "swapdb",
                arity(2),
                this::swap,
                spec -> spec.flags("fast")
                        .categories("@dangerous")
                        .check(DatabaseCommands::checkSwap)
                        .help("Exchanges the keys of two databases.", "index1", "index2"));
        table.group("server");
        table.write(
                "config-set",
                atLeast(2),
                this::configure,
                spec -> spec.flags("internal", "admin")
                        .check(ReplicatedSettings.DEFAULT::with)
                        .flags("audit")
                        .help(
                                "What CONFIG SET of settings that all nodes share becomes in the log.",
                                "name value ..."));
    }

    static CommandException sameObjectError() {
        return new CommandException("ERR source and destination objects are the same");
    }

    private void move(WriteContext context, Command command, Reply reply) {
        int from = database.selected();
        int to = NumericArguments.database(command, 1);
        if (from == to) {
            throw sameObjectError();
        }
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        boolean moves = value != null && RenameCopyCommands.copy(context, database, readyKeys, value, to, key, false);
        if (moves) {
            database.remove(context, key);
        }
        reply.integer(moves ? 1 : 0);
    }

    private static void checkSwap(Command swap) {
        for (int at = 0; at < 2; at++) {
            try {
                Math.toIntExact(swap.integer(at));
            } catch (CommandException | ArithmeticException e) {
                throw new CommandException("ERR invalid " + (at == 0 ? "first" : "second") + " DB index");
            }
        }
        NumericArguments.database(swap, 0);
        NumericArguments.database(swap, 1);
    }

    private void swap(WriteContext context, Command command, Reply reply) {
        int first = NumericArguments.database(command, 0);
        int second = NumericArguments.database(command, 1);
        if (first != second) {
            database.swap(context, first, second);
            ReadyKeys.signalDatabaseReplaced(context, first);
            ReadyKeys.signalDatabaseReplaced(context, second);
        }
        reply.ok();
    }

    private void configure(WriteContext context, Command command, Reply reply) {
        ReplicatedSettings changed = database.settings().with(command);
        if (context.version() >= CommandVersionGate.HUCK_2_VERSION
                && readOnly.isImporting()
                && changed.evicts()
                && !database.settings().evicts()) {
            throw new CommandException("ERR " + ReplicatedSettings.EVICTS_COPY);
        }
        for (int i = 0; i < command.count(); i += 2) {
            if (command.is(i, ReplicatedSettings.REDELIVERY_CHOSEN)) {
                throw new CommandException("ERR there is no such setting");
            } else if (command.is(i, ReplicatedSettings.REDELIVER_AFTER)
                    && context.version() >= CommandVersionGate.HUCK_2_VERSION) {
                changed = changed.with(ReplicatedSettings.REDELIVERY_CHOSEN, "yes");
            }
        }
        database.configure(context, changed);
        reply.ok();
    }
}
