package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.stream.XaddArguments.IdempotentId;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands that add, read and remove the entries of a single stream. Unlike other collections, an empty stream is not
 * deleted.
 */
public final class StreamCommands {
    private static final StoredValue.DataType KIND = StoredValue.DataType.STREAM;
    private static final KeySpec UPDATED = KeySpec.at(1).access("RW", "update");
    private static final KeySpec SHORTENED = KeySpec.at(1).access("RW", "delete");

    private final Database database;
    private final ReadyKeys readyKeys;

    public StreamCommands(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.write(
                "xadd",
                atLeast(4),
                this::xadd,
                spec -> spec.keys(UPDATED)
                        .flags("denyoom", "fast")
                        .check(XaddArguments::new)
                        .help(
                                "Adds an entry and returns its ID; with * as ID the stream picks one.",
                                "key",
                                "[NOMKSTREAM]",
                                ReferencePolicy.SYNTAX,
                                "[IDMPAUTO pid|IDMP pid iid]",
                                "[MAXLEN [=|~] threshold|MINID [=|~] threshold]",
                                "[LIMIT count]",
                                "id",
                                "field value ..."));
        table.write(
                "xtrim",
                atLeast(3),
                this::xtrim,
                spec -> spec.keys(SHORTENED)
                        .check(StreamTrimOptions::of)
                        .help(
                                "Removes the oldest entries and returns how many.",
                                "key",
                                "MAXLEN|MINID",
                                "[=|~]",
                                "threshold",
                                "[LIMIT count]",
                                ReferencePolicy.SYNTAX));
        table.write(
                "xdel",
                atLeast(2),
                this::xdel,
                spec -> spec.keys(SHORTENED)
                        .flags("fast")
                        .help("Removes entries and returns how many there were.", "key", "id ..."));
        table.write(
                "xsetid",
                atLeast(2),
                this::xsetid,
                spec -> spec.keys(UPDATED)
                        .flags("denyoom", "fast")
                        .check(XsetidArguments::of)
                        .help(
                                "Sets the ID that new entries must exceed.",
                                "key",
                                "last-id",
                                "[ENTRIESADDED entries-added]",
                                "[MAXDELETEDID max-deleted-id]"));
        table.read(
                "xlen",
                arity(1),
                this::xlen,
                spec -> spec.keys(KeySpec.at(1).access("RO"))
                        .flags("fast")
                        .help("Returns the number of entries.", "key"));
        table.read(
                "xrange",
                atLeast(3),
                (context, command, reply) -> range(context, command, reply, false),
                spec -> spec.keys(1, 1, 1)
                        .help("Returns the entries from one ID to another.", "key", "start", "end", "[COUNT count]"));
        table.read(
                "xrevrange",
                atLeast(3),
                (context, command, reply) -> range(context, command, reply, true),
                spec -> spec.keys(1, 1, 1)
                        .help("Does the same as XRANGE, newest first.", "key", "end", "start", "[COUNT count]"));
        new XnackCommand(this, readyKeys).declare(table);
        new StreamIdmpCommands(database, this).declare(table);
        new StreamPieceCommand(database, this).declare(table);
    }

    CommandHeapGuard memoryGuard() {
        return database.memoryGuard();
    }

    /** Returns a counter for the pending entries of a reply. Under the earlier command versions, it has no limit. */
    CommandHeapGuard.AllocationCounter newPendingCounter(ReadContext context) {
        return (CommandVersionGate.isBeforeRedis8(context) ? CommandHeapGuard.UNLIMITED : memoryGuard()).newCounter();
    }

    ReplicationEffects effects() {
        return database.effects();
    }

    /** Returns the stream at a key, or null if the key does not exist. */
    @Nullable
    StreamValue find(ReadContext context, byte[] key) {
        StoredValue value = database.find(context, key);
        return value == null ? null : of(value);
    }

    StreamValue of(StoredValue value) {
        return StreamValue.of(database.elements(), value.content(KIND));
    }

    /**
     * Stores a changed stream at its key.
     *
     * @param old the previous value of the key; null if the key did not exist
     */
    void store(WriteContext context, byte[] key, @Nullable StoredValue old, StreamValue stream) {
        database.store(context, key, old, KIND, stream.content());
    }

    /** Stores a stream whose {@linkplain StreamValue#scheduleAt schedule} has changed. Clients do not see the key as modified. */
    void storeSchedule(byte[] key, StoredValue old, StreamValue stream) {
        database.open(database.selected()).update(key, old, stream.content());
    }

    /** Parses all arguments from the given index on as stream IDs. */
    static List<StreamId> ids(Command command, int from) {
        List<StreamId> ids = new ArrayList<>();
        for (int i = from; i < command.count(); i++) {
            ids.add(StreamId.parse(command.bytes(i)));
        }
        return ids;
    }

    /** Parses an integer argument, with a custom error message if the argument is invalid. */
    static long integer(Command command, int at, String error) {
        try {
            return command.integer(at);
        } catch (CommandException e) {
            throw new CommandException("ERR " + error);
        }
    }

    static CommandException noSuchKey() {
        return new CommandException("ERR no such key");
    }

    private void xadd(WriteContext context, Command command, Reply reply) {
        XaddArguments addition = new XaddArguments(command);
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        if (old == null && !addition.createsStream()) {
            reply.nil();
            return;
        }
        StreamValue stream = old == null ? StreamValue.create(database.elements()) : of(old);
        IdempotentId once = addition.idempotentId();
        StreamId earlier = once == null ? null : stream.idempotentIds().get(once.producer(), once.name());
        if (earlier != null) {
            stream.idempotentIds().countDuplicate();
            reply.text(earlier.toString());
            return;
        }
        StreamEntry entry = addition.entry(stream.lastId(), ExpiryIndex.now(context));
        long perBlock = database.settings().streamBlock();
        stream.append(entry, perBlock);
        if (once != null) {
            stream.putIdempotentId(once.producer(), once.name(), entry.id());
        }
        StreamTrimOptions trim = addition.trim();
        try (StreamEffects effects = StreamEffects.sinceRedis8(context, effects(), key)) {
            List<Object> trimming = trim.apply(stream, perBlock, effects);
            store(context, key, old, stream);
            if (effects.isRecording()) {
                // XIDMPRECORD needs the entry, so a trimming that removes it comes later.
                boolean trimsLater = once != null && stream.length() == 0;
                effects.describe(
                        "XADD", addition.exactArguments(entry.id(), trimsLater ? Stream.of() : trimming.stream()));
                if (once != null) {
                    effects.describe(
                            "XIDMPRECORD",
                            Stream.of(once.producer(), once.name(), entry.id().toString()));
                }
                if (trimsLater) {
                    effects.describe("XTRIM", trimming.stream());
                }
            } else if (effects().isRecording() && trim.isRepeatable()) {
                StreamEffects.of(context, effects(), key)
                        .describe("XADD", addition.exactArguments(entry.id(), trim.wordsOfVersion5(stream.length())));
            }
        }
        readyKeys.markReady(context, key, KIND);
        reply.text(entry.id().toString());
    }

    private void xtrim(WriteContext context, Command command, Reply reply) {
        StreamTrimOptions trim = StreamTrimOptions.of(command);
        long perBlock = database.settings().streamBlock();
        shorten(context, command, reply, stream -> {
            long before = stream.length();
            try (StreamEffects effects = StreamEffects.sinceRedis8(context, effects(), command.bytes(0))) {
                List<Object> trimming = trim.apply(stream, perBlock, effects);
                if (!CommandVersionGate.isBeforeRedis8(context)) {
                    if (!trimming.isEmpty()) {
                        effects.describe("XTRIM", trimming.stream());
                    }
                } else if (trim.isRepeatable() && stream.length() < before) {
                    StreamEffects.of(context, effects(), command.bytes(0))
                            .describe("XTRIM", trim.wordsOfVersion5(stream.length()));
                }
            }
        });
    }

    private void xdel(WriteContext context, Command command, Reply reply) {
        shorten(context, command, reply, stream -> ids(command, 1).forEach(stream::delete));
    }

    /** Applies a change that removes entries, and replies with the number of removed entries. */
    private void shorten(WriteContext context, Command command, Reply reply, Consumer<StreamValue> change) {
        StoredValue old = database.find(context, command.bytes(0));
        if (old == null) {
            reply.integer(0);
            return;
        }
        StreamValue stream = of(old);
        long before = stream.length();
        change.accept(stream);
        if (stream.length() < before) {
            store(context, command.bytes(0), old, stream);
        }
        reply.integer(before - stream.length());
    }

    /**
     * The parsed arguments of {@code XSETID}.
     *
     * @param last the new last ID of the stream
     * @param added the new count of added entries; -1 to leave the count unchanged
     * @param deleted the new greatest deleted ID; {@link StreamId#MIN} to leave that ID unchanged
     */
    private record XsetidArguments(StreamId last, long added, StreamId deleted) {
        static XsetidArguments of(Command xsetid) {
            StreamId last = StreamId.parse(xsetid.bytes(1));
            long added = -1;
            StreamId deleted = StreamId.MIN;
            for (int at = 2; at < xsetid.count(); at += 2) {
                if (at + 1 < xsetid.count() && xsetid.is(at, "entriesadded")) {
                    added = xsetid.integer(at + 1);
                    if (added < 0) {
                        throw new CommandException("ERR entries_added must be positive");
                    }
                } else if (at + 1 < xsetid.count() && xsetid.is(at, "maxdeletedid")) {
                    deleted = StreamId.parse(xsetid.bytes(at + 1));
                    if (deleted.isAfter(last)) {
                        throw tooSmall("ID", "provided max_deleted_entry_id");
                    }
                } else {
                    throw CommandException.syntax();
                }
            }
            return new XsetidArguments(last, added, deleted);
        }
    }

    private static CommandException tooSmall(String what, String least) {
        return new CommandException("ERR The " + what + " specified in XSETID is smaller than the " + least);
    }

    private void xsetid(WriteContext context, Command command, Reply reply) {
        XsetidArguments history = XsetidArguments.of(command);
        StoredValue old = database.find(context, command.bytes(0));
        if (old == null) {
            throw noSuchKey();
        }
        StreamValue stream = of(old);
        if (stream.lastDeleted().isAfter(history.last) && !CommandVersionGate.isBeforeRedis74(context)) {
            throw new CommandException("ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
        }
        if (stream.topId().isAfter(history.last)) {
            throw tooSmall("ID", "target stream top item");
        }
        if (history.added >= 0 && history.added < stream.length()) {
            throw tooSmall("entries_added", "target stream length");
        }
        stream.setHistory(
                history.last,
                history.added < 0 ? stream.added() : history.added,
                history.deleted.equals(StreamId.MIN) ? stream.lastDeleted() : history.deleted);
        store(context, command.bytes(0), old, stream);
        reply.ok();
    }

    private void xlen(ReadContext context, Command command, Reply reply) {
        StreamValue stream = find(context, command.bytes(0));
        reply.integer(stream == null ? 0 : stream.length());
    }

    private void range(ReadContext context, Command command, Reply reply, boolean fromEnd) {
        StreamId from = StreamId.parseStart(command.bytes(fromEnd ? 2 : 1));
        StreamId to = StreamId.parseEnd(command.bytes(fromEnd ? 1 : 2));
        long limit = Long.MAX_VALUE;
        for (int at = 3; at < command.count(); at += 2) {
            if (at + 1 == command.count() || !command.is(at, "count")) {
                throw CommandException.syntax();
            }
            limit = command.integer(at + 1);
        }
        StreamValue stream = find(context, command.bytes(0));
        if (stream == null) {
            reply.array(0);
        } else if (limit <= 0) {
            reply.nilArray();
        } else {
            StreamEntry.write(reply, fromEnd ? stream.reverseRange(from, to, limit) : stream.range(from, to, limit));
        }
    }
}
