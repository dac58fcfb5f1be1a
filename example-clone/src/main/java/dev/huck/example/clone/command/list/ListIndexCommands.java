package dev.huck.example.clone.command.list;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.ReplyHelpers;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.ListValue;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.List;

/**
 * {@code LINDEX}, {@code LPOS}, {@code LSET} and {@code LINSERT}, which work on a single element anywhere in a list.
 */
public final class ListIndexCommands {
    private final Database database;
    private final ListCommands lists;

    public ListIndexCommands(Database database, ListCommands lists) {
        this.database = database;
        this.lists = lists;
    }

    public void declare(CommandTable.Builder table) {
        table.group("list", "@list");
        table.read(
                "lindex",
                arity(2),
                this::lindex,
                spec -> spec.keys(1, 1, 1).help("Returns the element at a position.", "key", "index"));
        table.read(
                "lpos",
                atLeast(2),
                this::lpos,
                spec -> spec.keys(1, 1, 1)
                        .check(ListSearch::of)
                        .help(
                                "Returns where an element is.",
                                "key",
                                "element",
                                "[RANK rank]",
                                "[COUNT count]",
                                "[MAXLEN len]"));
        table.write(
                "lset",
                arity(3),
                this::lset,
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("denyoom")
                        .help("Replaces the element at a position.", "key", "index", "element"));
        table.write(
                "linsert",
                arity(4),
                this::linsert,
                spec -> spec.keys(KeySpec.at(1).access("RW", "insert"))
                        .flags("denyoom")
                        .check(ListIndexCommands::isAfter)
                        .help("Inserts an element beside another.", "key", "BEFORE|AFTER", "pivot", "element"));
    }

    private void lindex(ReadContext context, Command command, Reply reply) {
        ListValue list = lists.find(context, command.bytes(0));
        if (list == null) {
            reply.nil();
            return;
        }
        long index = command.integer(1);
        List<byte[]> found = list.elements(IndexRange.at(index, list.size()));
        ReplyHelpers.bulkOrNil(reply, found.isEmpty() ? null : found.get(0));
    }

    private void lpos(ReadContext context, Command command, Reply reply) {
        ListSearch search = ListSearch.of(command);
        ListValue list = lists.find(context, command.bytes(0));
        List<Long> found = list == null ? List.of() : search.findIn(list);
        if (search.hasCountOption()) {
            reply.array(found.size());
            found.forEach(reply::integer);
        } else if (found.isEmpty()) {
            reply.nil();
        } else {
            reply.integer(found.get(0));
        }
    }

    private void lset(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        if (value == null) {
            throw new CommandException("ERR no such key");
        }
        ListValue list = database.list(value);
        IndexRange target = IndexRange.at(command.integer(1), list.size());
        if (target.count() == 0) {
            throw new CommandException("ERR index out of range");
        }
        list.set(target.from(), command.bytes(2));
        lists.store(context, key, value, list);
        reply.ok();
    }

    private static boolean isAfter(Command linsert) {
        boolean isAfter = linsert.is(1, "after");
        if (!isAfter && !linsert.is(1, "before")) {
            throw CommandException.syntax();
        }
        return isAfter;
    }

    private void linsert(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        if (value == null) {
            reply.integer(0);
            return;
        }
        ListValue list = database.list(value);
        List<Long> pivot = ListSearch.first(command.bytes(2)).findIn(list);
        if (pivot.isEmpty()) {
            reply.integer(-1);
            return;
        }
        long at = pivot.get(0) + (isAfter(command) ? 1 : 0);
        if (at == list.size()) {
            list.push(command.bytes(3), false);
        } else {
            list.insert(at, command.bytes(3));
        }
        lists.store(context, key, value, list);
        reply.integer(list.size());
    }
}
