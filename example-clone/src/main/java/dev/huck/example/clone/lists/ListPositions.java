package dev.huck.example.clone.lists;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.common.Replies;
import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.ListValue;
import dev.huck.example.clone.data.Range;
import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.List;

/**
 * {@code LINDEX}, {@code LPOS}, {@code LSET} and {@code LINSERT}, which work on a single element anywhere in a list.
 */
public final class ListPositions {
    private final Database database;
    private final Lists lists;

    public ListPositions(Database database, Lists lists) {
        this.database = database;
        this.lists = lists;
    }

    public void declare(CommandTable.Builder table) {
        table.group("list", "@list");
        table.read("lindex", arity(2), this::lindex, spec -> spec.keys(1, 1, 1)
                .help("Returns the element at a position.", "key", "index"));
        table.read("lpos", atLeast(2), this::lpos, spec -> spec.keys(1, 1, 1)
                .check(ListSearch::of)
                .help(
                        "Returns where an element is.",
                        "key",
                        "element",
                        "[RANK rank]",
                        "[COUNT count]",
                        "[MAXLEN len]"));
        table.write(
                "lset", arity(3), this::lset, spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("denyoom")
                        .help("Replaces the element at a position.", "key", "index", "element"));
        table.write("linsert", arity(4), this::linsert, spec -> spec.keys(
                        KeySpec.at(1).access("RW", "insert"))
                .flags("denyoom")
                .check(ListPositions::isAfter)
                .help("Inserts an element beside another.", "key", "BEFORE|AFTER", "pivot", "element"));
    }

    private void lindex(ReadContext context, Command command, Reply reply) {
        ListValue list = lists.find(context, command.bytes(0));
        if (list == null) {
            reply.nil();
            return;
        }
        long index = command.integer(1);
        List<byte[]> found = list.elements(Range.at(index, list.size()));
        Replies.bulkOrNil(reply, found.isEmpty() ? null : found.get(0));
    }

    private void lpos(ReadContext context, Command command, Reply reply) {
        ListSearch search = ListSearch.of(command);
        ListValue list = lists.find(context, command.bytes(0));
        List<Long> found = list == null ? List.of() : search.in(list);
        if (search.isForSeveral()) {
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
        Value value = database.find(context, key);
        if (value == null) {
            throw new CommandException("ERR no such key");
        }
        ListValue list = database.list(value);
        Range place = Range.at(command.integer(1), list.size());
        if (place.count() == 0) {
            throw new CommandException("ERR index out of range");
        }
        list.set(place.from(), command.bytes(2));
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
        Value value = database.find(context, key);
        if (value == null) {
            reply.integer(0);
            return;
        }
        ListValue list = database.list(value);
        List<Long> pivot = ListSearch.first(command.bytes(2)).in(list);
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
