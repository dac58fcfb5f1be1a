package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.rdb.RdbStream.RdbIdmp;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;

/** {@code XCFGSET} and {@code XIDMPRECORD}, which change the {@link IdempotentIds} of a stream. Neither counts as a change of the key. */
final class StreamIdmpCommands {
    private static final KeySpec KEY = KeySpec.at(1).access("RW", "update");
    private static final long NOT_GIVEN = -1;

    /** No tick removes expired IDs during an import, so each imported ID removes some. */
    private static final int EXPIRED_PER_IMPORTED_ID = 10;

    private final Database database;
    private final StreamCommands streams;

    StreamIdmpCommands(Database database, StreamCommands streams) {
        this.database = database;
        this.streams = streams;
    }

    void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.write(
                "xcfgset",
                atLeast(1),
                this::xcfgset,
                spec -> spec.keys(KEY)
                        .flags("fast")
                        .help(
                                "Sets for how many seconds XADD IDMP remembers an ID, and how many for each producer.",
                                "key",
                                "[IDMP-DURATION idmp-duration]",
                                "[IDMP-MAXSIZE idmp-maxsize]"));
        table.write(
                "xidmprecord",
                arity(4),
                this::xidmprecord,
                spec -> spec.keys(KEY)
                        .flags("denyoom", "fast")
                        .check(StreamIdmpCommands::recordedEntry)
                        .help("Gives an entry the idempotent ID of a producer.", "key", "pid", "iid", "stream-id"));
    }

    private StoredValue find(WriteContext context, Command command) {
        StoredValue value = database.find(context, command.bytes(0));
        if (value == null) {
            throw StreamCommands.noSuchKey();
        }
        return value;
    }

    private void xcfgset(WriteContext context, Command command, Reply reply) {
        IdempotentIds ids = streams.of(find(context, command)).idempotentIds();
        long seconds = NOT_GIVEN;
        long maxSize = NOT_GIVEN;
        for (int at = 1; at < command.count(); at += 2) {
            if (at + 1 < command.count() && command.is(at, "idmp-duration")) {
                seconds = limit(command, at + 1, seconds, "IDMP-DURATION", RdbIdmp.MAX_SECONDS, "seconds");
            } else if (at + 1 < command.count() && command.is(at, "idmp-maxsize")) {
                maxSize = limit(command, at + 1, maxSize, "IDMP-MAXSIZE", RdbIdmp.LARGEST_MAX_SIZE, "entries");
            } else {
                throw CommandException.syntax();
            }
        }
        if (command.count() == 1) {
            throw new CommandException("ERR At least one parameter must be specified");
        }
        if (ids.configure(
                seconds == NOT_GIVEN ? ids.seconds() : seconds, maxSize == NOT_GIVEN ? ids.maxSize() : maxSize)) {
            database.effects().add(command);
        }
        reply.ok();
    }

    private static long limit(Command xcfgset, int at, long earlier, String option, long max, String unit) {
        if (earlier != NOT_GIVEN) {
            throw new CommandException("ERR " + option + " specified multiple times");
        }
        long limit = xcfgset.integer(at);
        if (limit < 1 || limit > max) {
            throw new CommandException("ERR " + option + " must be between 1 and " + max + " " + unit);
        }
        return limit;
    }

    /** Checks the arguments of {@code XIDMPRECORD}, and returns the ID of the entry. */
    private static StreamId recordedEntry(Command xidmprecord) {
        StreamId id = StreamId.parse(xidmprecord.bytes(3));
        if (xidmprecord.length(1) == 0 || xidmprecord.length(2) == 0) {
            throw new CommandException(
                    "ERR " + (xidmprecord.length(1) == 0 ? "producer" : "idempotent") + " ID must be non-empty");
        }
        return id;
    }

    /** In an import, the source may have trimmed the entry as it added it, or have let an earlier use of the ID expire. */
    private void xidmprecord(WriteContext context, Command command, Reply reply) {
        StreamId id = recordedEntry(command);
        StoredValue old = find(context, command);
        StreamValue stream = streams.of(old);
        boolean isImported = context instanceof ReadOnlyMode.ImportContext;
        StreamId earlier = stream.idempotentIds().get(command.bytes(1), command.bytes(2));
        if (isImported) {
            stream.idempotentIds().removeExpired(ExpiryIndex.now(context), EXPIRED_PER_IMPORTED_ID);
        } else if (!stream.contains(id)) {
            throw new CommandException("ERR No such message in stream");
        } else if (earlier != null && !earlier.equals(id)) {
            throw new CommandException("ERR IID already exists for this producer with a different stream ID");
        }
        if (!id.equals(earlier)) {
            stream.putIdempotentId(command.bytes(1), command.bytes(2), id);
            streams.storeSchedule(command.bytes(0), old, stream);
            if (stream.contains(id)) {
                database.effects().add(command);
            }
        }
        reply.ok();
    }
}
