package dev.huck.example.clone.command.hash;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.hash.HashFieldArguments.HashFieldFlag;
import dev.huck.example.clone.command.support.ExpiryOption;
import dev.huck.example.clone.command.support.ReplyHelpers;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.HashValue;
import dev.huck.example.clone.store.KeyspaceNotifier;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Commands that set, read and remove the TTLs of hash fields. As in Redis, all but {@code HSETEX} check the key's type
 * before their arguments.
 */
public final class HashFieldExpiryCommands {
    // The replies for one field.
    private static final int NO_FIELD = -2;
    private static final int NO_TTL = -1;
    private static final int CONDITION_NOT_MET = 0;
    private static final int CHANGED = 1;
    private static final int DELETED = 2;

    private static final String FIELDS = "FIELDS numfields";
    private static final String EXPIRY_OPTIONS =
            "[EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|";

    private final Database database;

    public HashFieldExpiryCommands(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("hash", "@hash");
        declareExpire(table, "hexpire", ExpiryOption.EX, "seconds", "Sets the TTL of fields in seconds.");
        declareExpire(table, "hpexpire", ExpiryOption.PX, "milliseconds", "Sets the TTL of fields in milliseconds.");
        declareExpire(table, "hexpireat", ExpiryOption.EXAT, "unix-time-seconds", "Sets when fields expire.");
        declareExpire(table, "hpexpireat", ExpiryOption.PXAT, "unix-time-milliseconds", "Sets when fields expire.");
        declareTtl(table, "httl", ExpiryOption.EX, "Returns the TTL of fields in seconds.");
        declareTtl(table, "hpttl", ExpiryOption.PX, "Returns the TTL of fields in milliseconds.");
        declareTtl(table, "hexpiretime", ExpiryOption.EXAT, "Returns the Unix time at which fields expire.");
        declareTtl(table, "hpexpiretime", ExpiryOption.PXAT, "Returns the Unix time in ms at which fields expire.");
        KeySpec updated = KeySpec.at(1).access("RW", "update");
        table.write(
                "hpersist",
                atLeast(4),
                this::hpersist,
                spec -> spec.keys(updated)
                        .flags("fast")
                        .help("Removes the TTL of fields.", "key", FIELDS, "field ..."));
        table.write(
                "hgetex",
                atLeast(4),
                this::hgetex,
                spec -> spec.keys(KeySpec.at(1).access("RW", "access", "update"))
                        .flags("fast")
                        .help(
                                "Returns the values of fields and changes their TTL.",
                                "key",
                                EXPIRY_OPTIONS + "PERSIST]",
                                FIELDS,
                                "field ..."));
        table.write(
                "hsetex",
                atLeast(5),
                this::hsetex,
                spec -> spec.keys(updated)
                        .flags("denyoom", "fast")
                        .check(command -> HashFieldArguments.ofHsetex(command, 0))
                        .help(
                                "Sets the values of fields and their TTL.",
                                "key",
                                "[FNX|FXX]",
                                EXPIRY_OPTIONS + "KEEPTTL]",
                                FIELDS,
                                "field value ..."));
    }

    private void declareExpire(CommandTable.Builder table, String name, ExpiryOption unit, String time, String help) {
        table.write(
                name,
                atLeast(5),
                (context, command, reply) -> hexpire(context, command, reply, unit),
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("fast")
                        .help(help, "key", time, "[NX|XX|GT|LT]", FIELDS, "field ..."));
    }

    private void declareTtl(CommandTable.Builder table, String name, ExpiryOption unit, String help) {
        table.read(
                name,
                atLeast(4),
                (context, command, reply) -> httl(context, command, reply, unit),
                spec -> spec.keys(KeySpec.at(1).access("RO", "access"))
                        .flags("fast")
                        .help(help, "key", FIELDS, "field ..."));
    }

    private void httl(ReadContext context, Command command, Reply reply, ExpiryOption unit) {
        HashValue hash = database.hash(context, command.bytes(0));
        HashFieldArguments arguments = HashFieldArguments.withoutOptions(command);
        long now = ExpiryIndex.now(context);
        reply.array(arguments.count());
        for (int i = 0; i < arguments.count(); i++) {
            byte[] field = arguments.field(i);
            long deadline = hash.deadline(field);
            if (hash.get(field) == null) {
                reply.integer(NO_FIELD);
            } else {
                reply.integer(deadline == ExpiryIndex.NONE ? NO_TTL : unit.amountRoundedUp(deadline, now));
            }
        }
    }

    private void hexpire(WriteContext context, Command command, Reply reply, ExpiryOption unit) {
        StoredValue old = database.find(context, command.bytes(0));
        HashValue hash = database.hash(context, old);
        HashFieldArguments arguments = HashFieldArguments.ofHexpire(command, unit, ExpiryIndex.now(context));
        boolean isChanged = false;
        reply.array(arguments.count());
        for (int i = 0; i < arguments.count(); i++) {
            byte[] field = arguments.field(i);
            if (hash.get(field) == null) {
                reply.integer(NO_FIELD);
            } else if (arguments.allowsReplacing(hash.deadline(field))) {
                reply.integer(expire(context, hash, field, arguments));
                isChanged = true;
            } else {
                reply.integer(CONDITION_NOT_MET);
            }
        }
        if (isChanged) {
            store(context, command, old, hash, expiryEvent(context, arguments));
        }
    }

    private int expire(WriteContext context, HashValue hash, byte[] field, HashFieldArguments arguments) {
        long deadline = arguments.deadline();
        if (ExpiryIndex.expiresImmediately(context, deadline)) {
            hash.remove(field);
            return DELETED;
        }
        if (arguments.isRelative()) {
            database.ttlCorrector().onTtl(context, deadline);
        }
        hash.setDeadline(field, deadline);
        return CHANGED;
    }

    private static String expiryEvent(WriteContext context, HashFieldArguments arguments) {
        return ExpiryIndex.expiresImmediately(context, arguments.deadline()) ? "hdel" : "hexpire";
    }

    private void hpersist(WriteContext context, Command command, Reply reply) {
        StoredValue old = database.find(context, command.bytes(0));
        HashValue hash = database.hash(context, old);
        HashFieldArguments arguments = HashFieldArguments.withoutOptions(command);
        boolean isChanged = false;
        reply.array(arguments.count());
        for (int i = 0; i < arguments.count(); i++) {
            byte[] field = arguments.field(i);
            int result = hash.get(field) == null ? NO_FIELD : persist(hash, field);
            isChanged |= result == CHANGED;
            reply.integer(result);
        }
        if (isChanged) {
            store(context, command, old, hash, "hpersist");
        }
    }

    private static int persist(HashValue hash, byte[] field) {
        if (hash.deadline(field) == ExpiryIndex.NONE) {
            return NO_TTL;
        }
        hash.setDeadline(field, ExpiryIndex.NONE);
        return CHANGED;
    }

    private void hgetex(WriteContext context, Command command, Reply reply) {
        StoredValue old = database.find(context, command.bytes(0));
        HashValue hash = database.hash(context, old);
        HashFieldArguments arguments = HashFieldArguments.ofHgetex(command, ExpiryIndex.now(context));
        boolean isChanged = false;
        reply.array(arguments.count());
        for (int i = 0; i < arguments.count(); i++) {
            byte[] field = arguments.field(i);
            byte[] value = hash.get(field);
            ReplyHelpers.bulkOrNil(reply, value);
            if (value != null && arguments.hasDeadline()) {
                expire(context, hash, field, arguments);
                isChanged = true;
            } else if (value != null && arguments.has(HashFieldFlag.PERSIST)) {
                isChanged |= persist(hash, field) == CHANGED;
            }
        }
        if (isChanged) {
            store(context, command, old, hash, arguments.hasDeadline() ? expiryEvent(context, arguments) : "hpersist");
        }
    }

    private void hsetex(WriteContext context, Command command, Reply reply) {
        HashFieldArguments arguments = HashFieldArguments.ofHsetex(command, ExpiryIndex.now(context));
        StoredValue old = database.find(context, command.bytes(0));
        HashValue hash = database.hash(context, old);
        boolean mustExist = arguments.has(HashFieldFlag.FXX);
        for (int i = 0; i < arguments.count() && (mustExist || arguments.has(HashFieldFlag.FNX)); i++) {
            if ((hash.get(arguments.field(i)) != null) != mustExist) {
                reply.integer(0);
                return;
            }
        }
        for (int i = 0; i < arguments.count(); i++) {
            byte[] field = arguments.field(i);
            hash.putKeepingDeadline(field, arguments.value(i));
            if (arguments.hasDeadline()) {
                expire(context, hash, field, arguments);
            } else if (!arguments.has(HashFieldFlag.KEEPTTL)) {
                persist(hash, field);
            }
        }
        if (arguments.hasDeadline()) {
            store(context, command, old, hash, "hset", expiryEvent(context, arguments));
        } else {
            store(context, command, old, hash, "hset");
        }
        reply.integer(1);
    }

    /** Stores a changed hash and sends its keyspace events, which can't be derived from the key's values. */
    private void store(
            WriteContext context, Command command, @Nullable StoredValue old, HashValue hash, String... events) {
        byte[] key = command.bytes(0);
        boolean exists = database.store(context, key, old, hash);
        KeyspaceNotifier notifications = database.notifications();
        notifications.skipDerivedEvents();
        if (old == null) {
            notifications.send(context, 'n', "new", key);
        }
        for (String event : events) {
            notifications.send(context, 'h', event, key);
        }
        if (!exists) {
            notifications.send(context, 'g', "del", key);
        }
    }
}
