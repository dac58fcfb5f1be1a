package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.Arrays;

/** {@code RENAME}, {@code RENAMENX} and {@code COPY}, which move or copy a value to another key. */
public final class RenameCopyCommands {
    private final Database database;
    private final ReadyKeys readyKeys;

    public RenameCopyCommands(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace");
        table.write(
                "rename",
                arity(2),
                (context, command, reply) -> rename(context, command, reply, true),
                spec -> spec.keys(
                                KeySpec.at(1).access("RW", "access", "delete"),
                                KeySpec.at(2).access("OW", "update"))
                        .help("Renames a key; another one of that name is lost.", "key", "newkey"));
        table.write(
                "renamenx",
                arity(2),
                (context, command, reply) -> rename(context, command, reply, false),
                spec -> spec.keys(
                                KeySpec.at(1).access("RW", "access", "delete"),
                                KeySpec.at(2).access("OW", "insert"))
                        .flags("fast")
                        .help("Renames a key if there is no other one of that name.", "key", "newkey"));
        table.write(
                "copy",
                atLeast(2),
                this::copy,
                spec -> spec.keys(
                                KeySpec.at(1).access("RO", "access"),
                                KeySpec.at(2).access("OW", "update"))
                        .flags("denyoom")
                        .check(command -> CopyOptions.of(command, 0))
                        .help("Copies a value to another key.", "source", "destination", "[DB db]", "[REPLACE]"));
    }

    private void rename(WriteContext context, Command command, Reply reply, boolean replaces) {
        byte[] from = command.bytes(0);
        byte[] to = command.bytes(1);
        StoredValue value = database.find(context, from);
        if (value == null) {
            throw new CommandException("ERR no such key");
        }
        boolean isSame = Arrays.equals(from, to);
        boolean moves = !isSame && (replaces || !database.exists(context, to));
        if (moves) {
            database.move(context, from, to, value);
            readyKeys.markReady(context, to, value.kind());
        }
        if (replaces) {
            reply.ok();
        } else {
            reply.integer(moves ? 1 : 0);
        }
    }

    private void copy(WriteContext context, Command command, Reply reply) {
        CopyOptions options = CopyOptions.of(command, database.selected());
        byte[] to = command.bytes(1);
        if (options.database == database.selected() && Arrays.equals(command.bytes(0), to)) {
            throw DatabaseCommands.sameObjectError();
        }
        StoredValue value = database.find(context, command.bytes(0));
        boolean copies =
                value != null && copy(context, database, readyKeys, value, options.database, to, options.replaces);
        reply.integer(copies ? 1 : 0);
    }

    /**
     * Copies a value of the selected database to a key in any database.
     *
     * @return false if the target key exists and may not be replaced
     */
    static boolean copy(
            WriteContext context,
            Database database,
            ReadyKeys readyKeys,
            StoredValue value,
            int to,
            byte[] key,
            boolean replaces) {
        int from = database.selected();
        database.select(to);
        boolean copies = replaces || !database.exists(context, key);
        database.select(from);
        if (copies) {
            database.memoryGuard().checkCopy(() -> database.estimatedBytes(value));
            database.select(to);
            database.set(context, key, database.copy(from, value));
            readyKeys.markReady(context, key, value.kind());
            database.select(from);
        }
        return copies;
    }

    private record CopyOptions(int database, boolean replaces) {
        static CopyOptions of(Command copy, int selected) {
            boolean replaces = false;
            int database = selected;
            int at = 2;
            while (at < copy.count()) {
                if (copy.is(at, "replace")) {
                    replaces = true;
                } else if (copy.is(at, "db") && at + 1 < copy.count()) {
                    database = NumericArguments.database(copy, ++at);
                } else {
                    throw CommandException.syntax();
                }
                at++;
            }
            return new CopyOptions(database, replaces);
        }
    }
}
