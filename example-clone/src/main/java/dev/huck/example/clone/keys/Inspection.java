package dev.huck.example.clone.keys;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Deadlines;
import dev.huck.example.clone.data.Fields;
import dev.huck.example.clone.data.PackedFields;
import dev.huck.example.clone.data.Uses;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.tree.KeyTree;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Integers;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;

/**
 * The {@code OBJECT} subcommands, which inspection tools send for each key. {@code OBJECT ENCODING} reports the
 * encoding that Redis would use for the value.
 */
public final class Inspection {
    /** The maximum length of a string for which Redis uses the {@code embstr} encoding. */
    private static final int EMBEDDED = 44;

    private static final String SWITCHING =
            " Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.";

    private final Database database;

    public Inspection(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace").container("object", "Shows how a value is kept.");
        add(
                table,
                "encoding",
                "Returns what kind of value this is to Redis.",
                (context, key, value, reply) -> reply.text(encoding(value)));
        add(table, "freq", "Returns how often a key is used, under an LFU policy.", this::frequency);
        add(
                table,
                "idletime",
                "Returns the seconds since a key was used, under an LRU policy; else 0.",
                this::idleTime);
        add(table, "refcount", "Returns 1.", (context, key, value, reply) -> reply.integer(1));
    }

    /** Writes the reply of an {@code OBJECT} subcommand for an existing key. */
    private interface Answer {
        void write(ReadContext context, byte[] key, Value value, Reply reply);
    }

    private void add(CommandTable.Builder table, String name, String help, Answer answer) {
        table.read(
                "object|" + name,
                arity(2),
                (context, command, reply) -> answer(context, command, reply, answer),
                spec -> spec.keys(KeySpec.at(2).access("RO")).help(help, "key"));
    }

    private void answer(ReadContext context, Command command, Reply reply, Answer answer) {
        byte[] key = command.bytes(1);
        Value value = database.peek(context, key);
        if (value == null) {
            reply.nil();
        } else {
            answer.write(context, key, value, reply);
        }
    }

    private void frequency(ReadContext context, byte[] key, Value value, Reply reply) {
        Uses.Use use = database.use(key);
        if (use == null || !database.settings().policy().isByFrequency) {
            throw new CommandException(
                    "ERR An LFU maxmemory policy is not selected, access frequency not tracked." + SWITCHING);
        }
        reply.integer(use.frequencyAt(Deadlines.now(context)));
    }

    private void idleTime(ReadContext context, byte[] key, Value value, Reply reply) {
        if (database.settings().policy().isByFrequency) {
            throw new CommandException("ERR An LFU maxmemory policy is selected, idle time not tracked." + SWITCHING);
        }
        Uses.Use use = database.use(key);
        reply.integer(use == null ? 0 : Math.max(0, Deadlines.now(context) - use.millis()) / 1000);
    }

    private String encoding(Value value) {
        byte[] content = value.content();
        return switch (value.kind()) {
            case STRING -> encoding(content);
            case LIST -> "quicklist";
            case HASH -> isShort(content, 512) ? "listpack" : "hashtable";
            case SET -> isIntegers(content) ? "intset" : "hashtable";
            case ZSET -> isShort(content, 128) ? "listpack" : "skiplist";
            case STREAM -> "stream";
        };
    }

    private static String encoding(byte[] string) {
        return isInteger(string) ? "int" : string.length <= EMBEDDED ? "embstr" : "raw";
    }

    private static boolean isInteger(byte[] string) {
        try {
            Integers.parse(string, 0, string.length);
            return true;
        } catch (CommandException e) {
            return false;
        }
    }

    /**
     * Whether the collection has at most the given number of fields, and all its fields and values are short enough for
     * a listpack.
     */
    private boolean isShort(byte[] content, int most) {
        return isAll(
                content,
                most,
                (field, marked, bytes, offset, length) ->
                        field.length <= PackedFields.LONGEST && length <= PackedFields.LONGEST);
    }

    private boolean isIntegers(byte[] content) {
        return isAll(content, 512, (member, marked, bytes, offset, length) -> isInteger(member));
    }

    private boolean isAll(byte[] content, int most, KeyTree.Visitor condition) {
        Fields fields = Fields.of(database.elements(), content);
        boolean[] all = {fields.size() <= most};
        if (all[0]) {
            fields.visit(new byte[0], (field, marked, bytes, offset, length) -> {
                all[0] = condition.entry(field, marked, bytes, offset, length);
                return all[0];
            });
        }
        return all[0];
    }
}
