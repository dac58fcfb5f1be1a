package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.KeyAccessStats;
import dev.huck.example.clone.store.ListValue;
import dev.huck.example.clone.store.PackedFields;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.command.KeySpec;

/**
 * The {@code OBJECT} subcommands, which inspection tools send for each key. {@code OBJECT ENCODING} reports the
 * encoding that Redis would use for the value.
 */
public final class ObjectCommands {
    /** The maximum length of a string for which Redis uses the {@code embstr} encoding. */
    private static final int MAX_EMBSTR_BYTES = 44;

    private static final int MAX_LIST_LISTPACK_BYTES = 8_192;

    private static final String POLICY_SWITCH_NOTE =
            " Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.";

    private final Database database;

    public ObjectCommands(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace").container("object", "Shows how a value is kept.");
        add(
                table,
                "encoding",
                "Returns what kind of value this is to Redis.",
                (context, key, value, reply) -> reply.text(encoding(context, value)));
        add(table, "freq", "Returns how often a key is used, under an LFU policy.", this::frequency);
        add(
                table,
                "idletime",
                "Returns the seconds since a key was used, under an LRU policy; else 0.",
                this::idleTime);
        add(table, "refcount", "Returns 1.", (context, key, value, reply) -> reply.integer(1));
    }

    /** Writes the reply of an {@code OBJECT} subcommand for an existing key. */
    private interface SubcommandHandler {
        void write(ReadContext context, byte[] key, StoredValue value, Reply reply);
    }

    private void add(CommandTable.Builder table, String name, String help, SubcommandHandler answer) {
        table.read(
                "object|" + name,
                arity(2),
                (context, command, reply) -> answer(context, command, reply, answer),
                spec -> spec.keys(KeySpec.at(2).access("RO")).help(help, "key"));
    }

    private void answer(ReadContext context, Command command, Reply reply, SubcommandHandler answer) {
        byte[] key = command.bytes(1);
        StoredValue value = database.peek(context, key);
        if (value == null) {
            reply.nil();
        } else {
            answer.write(context, key, value, reply);
        }
    }

    private void frequency(ReadContext context, byte[] key, StoredValue value, Reply reply) {
        KeyAccessStats.AccessRecord use = database.accessOf(key);
        if (use == null || !database.settings().policy().isLfu) {
            throw new CommandException(
                    "ERR An LFU maxmemory policy is not selected, access frequency not tracked." + POLICY_SWITCH_NOTE);
        }
        reply.integer(use.frequencyAt(ExpiryIndex.now(context)));
    }

    private void idleTime(ReadContext context, byte[] key, StoredValue value, Reply reply) {
        if (database.settings().policy().isLfu) {
            throw new CommandException(
                    "ERR An LFU maxmemory policy is selected, idle time not tracked." + POLICY_SWITCH_NOTE);
        }
        KeyAccessStats.AccessRecord use = database.accessOf(key);
        reply.integer(use == null ? 0 : Math.max(0, ExpiryIndex.now(context) - use.millis()) / 1000);
    }

    private String encoding(ReadContext context, StoredValue value) {
        boolean packsListsAndSets = !CommandVersionGate.isBeforeRedis74(context);
        byte[] content = value.content();
        return switch (value.kind()) {
            case STRING -> encoding(content);
            case LIST -> packsListsAndSets && fitsListpack(database.list(value)) ? "listpack" : "quicklist";
            case HASH -> hashEncoding(value);
            case SET ->
                fitsIntset(value) ? "intset" : packsListsAndSets && fitsListpack(value, 128) ? "listpack" : "hashtable";
            case ZSET -> fitsListpack(value, 128) ? "listpack" : "skiplist";
            case STREAM -> "stream";
        };
    }

    private String hashEncoding(StoredValue hash) {
        if (!fitsListpack(hash, 512)) {
            return "hashtable";
        }
        return hash.firstFieldDeadline() == ExpiryIndex.NONE ? "listpack" : "listpackex";
    }

    private static String encoding(byte[] string) {
        return isInteger(string) ? "int" : string.length <= MAX_EMBSTR_BYTES ? "embstr" : "raw";
    }

    private static boolean isInteger(byte[] string) {
        try {
            Command.parseInteger(string, 0, string.length);
            return true;
        } catch (CommandException e) {
            return false;
        }
    }

    /**
     * Whether the collection has at most the given number of fields, and all its fields and values are short enough for
     * a listpack.
     */
    private boolean fitsListpack(StoredValue value, int maxFields) {
        return allFieldsMatch(
                value,
                maxFields,
                (field, marked, bytes, offset, length) ->
                        field.length <= PackedFields.MAX_FIELD_BYTES && length <= PackedFields.MAX_FIELD_BYTES);
    }

    /** Whether a list fits into one listpack, in which each element has at least two bytes of overhead. */
    private static boolean fitsListpack(ListValue list) {
        long[] bytes = {2 * list.size()};
        if (bytes[0] <= MAX_LIST_LISTPACK_BYTES) {
            list.visit(new IndexRange(0, list.size()), element -> bytes[0] += element.length);
        }
        return bytes[0] <= MAX_LIST_LISTPACK_BYTES;
    }

    private boolean fitsIntset(StoredValue value) {
        return allFieldsMatch(value, 512, (member, marked, bytes, offset, length) -> isInteger(member));
    }

    private boolean allFieldsMatch(StoredValue value, int maxFields, CopyOnWriteBTree.EntryVisitor condition) {
        CollectionFieldMap fields = database.fields(value, value.kind());
        boolean[] all = {fields.size() <= maxFields};
        if (all[0]) {
            fields.visit(new byte[0], (field, marked, bytes, offset, length) -> {
                all[0] = condition.entry(field, marked, bytes, offset, length);
                return all[0];
            });
        }
        return all[0];
    }
}
