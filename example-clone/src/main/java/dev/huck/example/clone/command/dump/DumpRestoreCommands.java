package dev.huck.example.clone.command.dump;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.btree.ReadableBTree;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.rdb.RdbException;
import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.KeyAccessStats;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.io.IOException;
import java.io.UncheckedIOException;

/** {@code DUMP} and {@code RESTORE}, which serialize and deserialize one value in the RDB format of Redis. */
public final class DumpRestoreCommands {
    private static final long NOT_GIVEN = -1;

    private final Database database;
    private final ReadyKeys readyKeys;

    public DumpRestoreCommands(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace");
        table.read(
                "dump",
                arity(1),
                this::dump,
                spec -> spec.keys(KeySpec.at(1).access("RO", "access"))
                        .help("Returns a value as bytes for RESTORE, here or at a Redis.", "key"));
        table.write(
                "restore",
                atLeast(3),
                this::restore,
                spec -> spec.keys(KeySpec.at(1).access("OW", "update"))
                        .flags("denyoom")
                        .categories("@dangerous")
                        .check(RestoreOptions::of)
                        .help(
                                "Sets a key to what DUMP has returned.",
                                "key",
                                "ttl",
                                "serialized-value",
                                "[REPLACE]",
                                "[ABSTTL]",
                                "[IDLETIME seconds]",
                                "[FREQ frequency]"));
    }

    private void dump(ReadContext context, Command command, Reply reply) {
        StoredValue value = database.find(context, command.bytes(0));
        if (value == null) {
            reply.nil();
            return;
        }
        // The output buffer doubles as it grows, and is copied at the end.
        database.memoryGuard().checkTemporary(3 * database.estimatedBytes(value));
        try {
            reply.bulk(payloadOf(value, database));
        } catch (UncheckedIOException e) {
            throw new CommandException("ERR the dump of a value may take 512 MB at most; redis-cli --rdb has no limit");
        }
    }

    /** Serializes a value of the selected database. */
    static byte[] payloadOf(StoredValue value, Database database) {
        ReadableBTree elements = database.elements().entries();
        RdbFormat format = RdbValueWriter.oldestFormat(value, elements);
        return DumpPayload.of(
                format,
                out -> RdbValueWriter.write(value, elements, format, type -> {
                    out.writeByte(type);
                    return out;
                }));
    }

    private record RestoreOptions(boolean replaces, boolean isAbsolute, long idleSeconds, long frequency) {
        static RestoreOptions of(Command restore) {
            boolean replaces = false;
            boolean isAbsolute = false;
            long idle = NOT_GIVEN;
            long frequency = NOT_GIVEN;
            int at = 3;
            while (at < restore.count()) {
                boolean hasValue = at + 1 < restore.count();
                if (restore.is(at, "replace")) {
                    replaces = true;
                } else if (restore.is(at, "absttl")) {
                    isAbsolute = true;
                } else if (restore.is(at, "idletime") && hasValue && frequency == NOT_GIVEN) {
                    idle = checkRange(Long.MAX_VALUE, restore.integer(++at), "IDLETIME value, must be >= 0");
                } else if (restore.is(at, "freq") && hasValue && idle == NOT_GIVEN) {
                    frequency = checkRange(255, restore.integer(++at), "FREQ value, must be >= 0 and <= 255");
                } else {
                    throw CommandException.syntax();
                }
                at++;
            }
            return new RestoreOptions(replaces, isAbsolute, idle, frequency);
        }
    }

    private static long checkRange(long max, long number, String what) {
        if (number < 0 || number > max) {
            throw new CommandException("ERR Invalid " + what);
        }
        return number;
    }

    private void restore(WriteContext context, Command command, Reply reply) {
        RestoreOptions options = RestoreOptions.of(command);
        byte[] key = command.bytes(0);
        if (!options.replaces && database.exists(context, key)) {
            throw new CommandException("BUSYKEY Target key name already exists.");
        }
        long ttl = checkRange(Long.MAX_VALUE, command.integer(1), "TTL value, must be >= 0");
        long now = ExpiryIndex.now(context);
        long deadline =
                ttl == 0 ? ExpiryIndex.NONE : options.isAbsolute ? ttl : now + Math.min(ttl, Long.MAX_VALUE - now);
        if (ttl != 0 && !options.isAbsolute) {
            database.ttlCorrector().onTtl(context, deadline);
        }
        byte[] payload = command.bytes(2);
        DumpPayload.checkIntact(payload, CommandVersionGate.acceptsRedis810Payloads(context));
        RestoredValueBuilder builder = new RestoredValueBuilder(context, database.elements());
        long before = database.estimatedBytes();
        StoredValue value = read(payload, builder).withDeadline(deadline);
        try {
            // The elements of the restored value are already included in the data size.
            database.memoryGuard().checkFurtherGrowth(database.estimatedBytes() - before, value.content().length);
        } catch (CommandException e) {
            builder.discard();
            throw e;
        }
        if (ttl != 0 && ExpiryIndex.expiresImmediately(context, deadline)) {
            builder.discard();
            database.remove(context, key);
        } else {
            database.set(context, key, value);
            readyKeys.markReady(context, key, value.kind());
            setAccessRecord(key, options, now);
            if (builder.hasDisputedLength()) {
                database.effects().sendResult();
            }
        }
        reply.ok();
    }

    private StoredValue read(byte[] payload, RestoredValueBuilder builder) {
        try {
            DumpPayload.read(payload, database.memoryGuard().maxStringBytes(), builder);
            return builder.value();
        } catch (IOException e) {
            builder.discard();
            boolean isWhole = e instanceof RdbException refused && !refused.isDamage();
            throw new CommandException(isWhole ? "ERR " + e.getMessage() : "ERR Bad data format");
        }
    }

    /** Gives the restored key a fresh access record, even if it replaces an existing key. */
    private void setAccessRecord(byte[] key, RestoreOptions options, long now) {
        if (database.settings().policy().tracksAccess) {
            boolean isByFrequency = database.settings().policy().isLfu;
            long idle = isByFrequency ? 0 : Math.min(Math.max(0, options.idleSeconds), now / 1_000);
            KeyAccessStats.AccessRecord use = isByFrequency && options.frequency != NOT_GIVEN
                    ? new KeyAccessStats.AccessRecord(now, (int) options.frequency)
                    : KeyAccessStats.AccessRecord.first(now - 1_000 * idle);
            database.open(database.selected()).accessStats.put(key, use);
        }
    }
}
