package dev.huck.example.clone.command.list;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.ListValue;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The non-blocking commands that push to, pop from, read or trim a single list. */
public final class ListCommands {
    private final Database database;
    private final ReadyKeys readyKeys;

    public ListCommands(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
    }

    public void declare(CommandTable.Builder table) {
        table.group("list", "@list");
        declarePush(table, "lpush", true, true, "Inserts elements at the beginning of a list.");
        declarePush(table, "rpush", false, true, "Appends elements to a list.");
        declarePush(table, "lpushx", true, false, "Inserts elements at the beginning of a list that exists.");
        declarePush(table, "rpushx", false, false, "Appends elements to a list that exists.");
        declarePop(table, "lpop", true, "Removes and returns the first elements of a list.");
        declarePop(table, "rpop", false, "Removes and returns the last elements of a list.");
        table.read(
                "llen",
                arity(1),
                this::llen,
                spec -> spec.keys(KeySpec.at(1).access("RO"))
                        .flags("fast")
                        .help("Returns the number of elements of a list.", "key"));
        table.read(
                "lrange",
                arity(3),
                this::lrange,
                spec -> spec.keys(1, 1, 1)
                        .check(ListCommands::checkRange)
                        .help("Returns the elements from one position to another.", "key", "start", "stop"));
        table.write(
                "lrem",
                arity(3),
                this::lrem,
                spec -> spec.keys(KeySpec.at(1).access("RW", "delete"))
                        .check(command -> command.integer(1))
                        .help("Removes elements that are equal to another.", "key", "count", "element"));
        table.write(
                "ltrim",
                arity(3),
                this::ltrim,
                spec -> spec.keys(KeySpec.at(1).access("RW", "delete"))
                        .check(ListCommands::checkRange)
                        .help("Removes all elements but those from one position to another.", "key", "start", "stop"));
    }

    private void declarePush(CommandTable.Builder table, String name, boolean atLeft, boolean creates, String help) {
        table.write(
                name,
                atLeast(2),
                (context, command, reply) -> push(context, command, reply, atLeft, creates),
                spec -> spec.keys(KeySpec.at(1).access("RW", "insert"))
                        .flags("denyoom", "fast")
                        .help(help, "key", "element ..."));
    }

    private void declarePop(CommandTable.Builder table, String name, boolean atLeft, String help) {
        table.write(
                name,
                atLeast(1),
                (context, command, reply) -> pop(context, command, reply, atLeft),
                spec -> spec.keys(KeySpec.at(1).access("RW", "access", "delete"))
                        .flags("fast")
                        .check(ListCommands::count)
                        .help(help, "key", "[count]"));
    }

    private static void checkRange(Command command) {
        command.integer(1);
        command.integer(2);
    }

    /** Parses the count argument of a pop. Returns -1 if the argument is absent. */
    private static long count(Command pop) {
        if (pop.count() > 2) {
            throw CommandException.wrongNumberOfArguments(pop);
        }
        return pop.count() == 1 ? -1 : NumericArguments.nonNegative(pop, 1);
    }

    @Nullable
    ListValue find(ReadContext context, byte[] key) {
        StoredValue value = database.find(context, key);
        return value == null ? null : database.list(value);
    }

    private void push(WriteContext context, Command command, Reply reply, boolean atLeft, boolean creates) {
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        if (value == null && !creates) {
            reply.integer(0);
            return;
        }
        ListValue list = value == null ? database.newList() : database.list(value);
        for (int i = 1; i < command.count(); i++) {
            list.push(command.bytes(i), atLeft);
        }
        store(context, key, value, list);
        reply.integer(list.size());
    }

    /**
     * Stores a changed list, or deletes its key if the list is empty.
     *
     * @param old the previous value of the key; null if the key did not exist
     */
    void store(WriteContext context, byte[] key, @Nullable StoredValue old, ListValue list) {
        if (list.size() == 0) {
            database.remove(context, key);
        } else {
            database.store(context, key, old, StoredValue.DataType.LIST, list.content());
            if (old == null) {
                readyKeys.markReady(context, key, StoredValue.DataType.LIST);
            }
        }
    }

    private void pop(WriteContext context, Command command, Reply reply, boolean atLeft) {
        byte[] key = command.bytes(0);
        long count = count(command);
        StoredValue value = database.find(context, key);
        if (value == null && count >= 0) {
            reply.nilArray();
        } else if (value == null) {
            reply.nil();
        } else {
            List<byte[]> elements = take(context, key, value, atLeft, Math.abs(count));
            if (count >= 0) {
                reply.array(elements.size());
            }
            elements.forEach(reply::bulk);
        }
    }

    /** Pops elements from one end of a list, and returns them in the order of popping. */
    List<byte[]> take(WriteContext context, byte[] key, StoredValue value, boolean atLeft, long count) {
        ListValue list = database.list(value);
        long taken = Math.min(count, list.size());
        List<byte[]> elements = list.elements(new IndexRange(atLeft ? 0 : list.size() - taken, taken));
        database.memoryGuard().checkPop(elements, element -> element.length, 1);
        if (!atLeft) {
            Collections.reverse(elements);
        }
        if (taken > 0) {
            list.removeFromEnd(taken, atLeft);
            store(context, key, value, list);
        }
        return elements;
    }

    private void llen(ReadContext context, Command command, Reply reply) {
        ListValue list = find(context, command.bytes(0));
        reply.integer(list == null ? 0 : list.size());
    }

    private void lrange(ReadContext context, Command command, Reply reply) {
        ListValue list = find(context, command.bytes(0));
        if (list == null) {
            reply.array(0);
            return;
        }
        IndexRange range = IndexRange.of(command.integer(1), command.integer(2), list.size());
        reply.array((int) range.count());
        list.visit(range, reply::bulk);
    }

    private void lrem(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        if (value == null) {
            reply.integer(0);
            return;
        }
        ListValue list = database.list(value);
        long count = command.integer(1);
        // Long.MIN_VALUE has no absolute value, but no list is that long, so it means all occurrences.
        long removed = list.remove(command.bytes(2), count == Long.MIN_VALUE ? 0 : Math.abs(count), count >= 0);
        if (removed > 0) {
            store(context, key, value, list);
        }
        reply.integer(removed);
    }

    private void ltrim(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        if (value != null) {
            ListValue list = database.list(value);
            IndexRange kept = IndexRange.of(command.integer(1), command.integer(2), list.size());
            if (kept.count() == 0) {
                database.remove(context, key);
            } else {
                list.removeFromEnd(list.size() - kept.from() - kept.count(), false);
                list.removeFromEnd(kept.from(), true);
                store(context, key, value, list);
            }
        }
        reply.ok();
    }
}
