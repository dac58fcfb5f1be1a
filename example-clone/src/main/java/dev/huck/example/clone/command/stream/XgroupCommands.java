package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.example.clone.command.stream.ConsumerGroup.GroupConsumer;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The {@code XGROUP} subcommands. As in Redis, a change of a group does not count as a change of its key for
 * {@code WATCH}. The database does not see such a change, so this class sends the keyspace notifications itself.
 */
public final class XgroupCommands {
    private static final KeySpec KEY = KeySpec.at(2);
    private static final String READ = "[ENTRIESREAD entries-read]";
    /** The index of the first argument after the ID. */
    private static final int FIRST_OPTION = 4;

    private final Database database;
    private final StreamCommands streams;
    private final ReadyKeys readyKeys;

    public XgroupCommands(Database database, StreamCommands streams, ReadyKeys readyKeys) {
        this.database = database;
        this.streams = streams;
        this.readyKeys = readyKeys;
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream").container("xgroup", "Changes the consumer groups of a stream.");
        table.write(
                "xgroup|create",
                atLeast(4),
                this::create,
                spec -> spec.keys(KEY.access("RW", "insert"))
                        .flags("denyoom")
                        .check(XgroupOptions::of)
                        .help(
                                "Adds a group that reads after an ID; $ is the last one.",
                                "key group id",
                                "[MKSTREAM]",
                                READ));
        table.write(
                "xgroup|setid",
                atLeast(4),
                this::setId,
                spec -> spec.keys(KEY.access("RW", "update"))
                        .check(XgroupOptions::of)
                        .help("Lets a group go on after another ID.", "key group id", READ));
        table.write(
                "xgroup|destroy",
                arity(3),
                this::destroy,
                spec -> spec.keys(KEY.access("RW", "delete"))
                        .help("Removes a group with its consumers and pending entries.", "key group"));
        table.write(
                "xgroup|createconsumer",
                arity(4),
                this::createConsumer,
                spec -> spec.keys(KEY.access("RW", "insert"))
                        .flags("denyoom")
                        .help("Adds a consumer to a group.", "key group consumer"));
        table.write(
                "xgroup|delconsumer",
                arity(4),
                this::removeConsumer,
                spec -> spec.keys(KEY.access("RW", "delete"))
                        .help(
                                "Removes a consumer and returns how many entries were pending for it.",
                                "key group consumer"));
    }

    /** The options that follow the ID in {@code XGROUP CREATE} and {@code XGROUP SETID}. */
    private record XgroupOptions(boolean createsStream, long read) {
        static XgroupOptions of(Command xgroup) {
            boolean createsStream = false;
            long read = ConsumerGroup.UNKNOWN;
            int at = FIRST_OPTION;
            while (at < xgroup.count()) {
                if (xgroup.is(0, "create") && xgroup.is(at, "mkstream")) {
                    createsStream = true;
                } else if (xgroup.is(at, "entriesread") && at + 1 < xgroup.count()) {
                    read = xgroup.integer(++at);
                    if (read < ConsumerGroup.UNKNOWN) {
                        throw new CommandException("ERR value for ENTRIESREAD must be positive or -1");
                    }
                } else {
                    throw wrongSubcommand(xgroup);
                }
                at++;
            }
            return new XgroupOptions(createsStream, read);
        }
    }

    static CommandException wrongSubcommand(Command command) {
        return new CommandException("ERR unknown subcommand or wrong number of arguments for '" + command.string(0)
                + "'. Try " + command.name().toUpperCase(Locale.ROOT) + " HELP.");
    }

    /** Returns the {@code NOGROUP} error for a missing key or group, with a suffix that depends on the command. */
    static CommandException noKeyOrGroup(byte[] key, byte[] group, String more) {
        return new CommandException("NOGROUP No such key '" + new String(key, UTF_8) + "' or consumer group '"
                + new String(group, UTF_8) + "'" + more);
    }

    /** Returns the group that a subcommand names after its key, or throws {@code NOGROUP}. */
    static ConsumerGroup group(StreamValue stream, Command command) {
        ConsumerGroup group = stream.group(command.bytes(2));
        if (group == null) {
            throw new CommandException("NOGROUP No such consumer group '" + command.string(2) + "' for key name '"
                    + command.string(1) + "'");
        }
        return group;
    }

    private StreamValue stream(WriteContext context, Command xgroup) {
        StreamValue stream = streams.find(context, xgroup.bytes(1));
        if (stream == null) {
            throw new CommandException("ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you"
                    + " may want to use the MKSTREAM option to create an empty stream automatically.");
        }
        return stream;
    }

    private void create(WriteContext context, Command command, Reply reply) {
        XgroupOptions options = XgroupOptions.of(command);
        byte[] key = command.bytes(1);
        boolean isNew = options.createsStream && !database.exists(context, key);
        StreamValue stream = isNew ? StreamValue.create(database.elements()) : stream(context, command);
        if (command.count() > FIRST_OPTION + 3) {
            throw wrongSubcommand(command);
        }
        StreamId id = command.is(3, "$") ? stream.lastId() : StreamId.parse(command.bytes(3));
        if (stream.group(command.bytes(2)) != null) {
            throw new CommandException("BUSYGROUP Consumer Group name already exists");
        }
        long read = entriesRead(context, stream, options);
        stream.createGroup(command.bytes(2), id, read);
        if (isNew) {
            streams.store(context, key, null, stream);
        } else {
            notifyEvent(context, "create", key);
        }
        effects(context, command)
                .describeXgroup(
                        "CREATE",
                        command.bytes(2),
                        Stream.of(
                                        Stream.of(id.toString()),
                                        isNew ? Stream.of("MKSTREAM") : Stream.empty(),
                                        read == ConsumerGroup.UNKNOWN ? Stream.empty() : Stream.of("ENTRIESREAD", read))
                                .flatMap(some -> some)
                                .toArray());
        reply.ok();
    }

    /** A subcommand changes no pending entries one by one, so its description needs no closing. */
    private StreamEffects effects(WriteContext context, Command xgroup) {
        return StreamEffects.sinceRedis8(context, database.effects(), xgroup.bytes(1));
    }

    /** A group can't have read more entries than were ever added. */
    private static long entriesRead(WriteContext context, StreamValue stream, XgroupOptions options) {
        return CommandVersionGate.isBeforeRedis74(context) ? options.read : Math.min(options.read, stream.added());
    }

    private void setId(WriteContext context, Command command, Reply reply) {
        StreamValue stream = stream(context, command);
        ConsumerGroup group = group(stream, command);
        if (command.count() > FIRST_OPTION + 2) {
            throw wrongSubcommand(command);
        }
        StreamId id = command.is(3, "$") ? stream.lastId() : StreamId.parseBound(command.bytes(3));
        long read = entriesRead(context, stream, XgroupOptions.of(command));
        if (!id.equals(group.lastDelivered()) || read != group.entriesRead()) {
            group.describeChanges(effects(context, command));
            group.moveTo(id, read);
        }
        notifyEvent(context, "setid", command.bytes(1));
        reply.ok();
    }

    private void destroy(WriteContext context, Command command, Reply reply) {
        ConsumerGroup group = stream(context, command).group(command.bytes(2));
        if (group != null) {
            group.describeChanges(effects(context, command));
            group.destroy();
            notifyEvent(context, "destroy", command.bytes(1));
            // Wake the group's blocked consumers, which then get an error.
            readyKeys.markReady(context, command.bytes(1), StoredValue.DataType.STREAM);
        }
        reply.integer(group == null ? 0 : 1);
    }

    private void createConsumer(WriteContext context, Command command, Reply reply) {
        ConsumerGroup group = group(stream(context, command), command);
        boolean isNew = !group.hasConsumer(command.bytes(3));
        if (isNew) {
            group.describeChanges(effects(context, command));
            touchConsumer(context, command.bytes(1), group, command.bytes(3), false);
        }
        reply.integer(isNew ? 1 : 0);
    }

    /**
     * Records that a consumer is seen at the current time, and creates the consumer if it is new.
     *
     * @param isActive whether the consumer has received entries that are now pending
     */
    void touchConsumer(WriteContext context, byte[] key, ConsumerGroup group, byte[] name, boolean isActive) {
        GroupConsumer old = group.consumer(name);
        if (old == null) {
            notifyEvent(context, "createconsumer", key);
        }
        long now = ExpiryIndex.now(context);
        long before = old == null ? ConsumerGroup.NEVER : old.active();
        long active = isActive || CommandVersionGate.isBeforeRedis74(context) ? now : before;
        group.putConsumer(new GroupConsumer(name, now, active));
        if (isActive && group.queue().isComplete()) {
            // Readers that are blocked with CLAIM must schedule an attempt for these entries.
            readyKeys.markReady(context, key, StoredValue.DataType.STREAM);
        }
    }

    private void removeConsumer(WriteContext context, Command command, Reply reply) {
        ConsumerGroup group = group(stream(context, command), command);
        byte[] consumer = command.bytes(3);
        long pending = group.countPending(consumer);
        if (group.hasConsumer(consumer)) {
            group.describeChanges(effects(context, command));
            group.removeConsumer(consumer);
            notifyEvent(context, "delconsumer", command.bytes(1));
        }
        reply.integer(pending);
    }

    private void notifyEvent(WriteContext context, String what, byte[] key) {
        database.notifications().send(context, 't', "xgroup-" + what, key);
    }
}
