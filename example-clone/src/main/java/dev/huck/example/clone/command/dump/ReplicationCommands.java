package dev.huck.example.clone.command.dump;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.command.support.Fence;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.store.CrossSlotCheck;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.redis.RedisApplier;
import java.io.DataInput;
import java.io.EOFException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** {@code REPLICATION}, with which {@code bin/clone follow} inspects and fences a source, and the writes that keep a {@link ReplicationStream}. */
public final class ReplicationCommands {
    static final String PING = "replication-ping";

    static final String GETACK = "replication-getack";

    /** The field of the status with the real size of the group's backlog. */
    static final String BACKLOG_SIZE = "backlog-size";

    /** The field that the status has while the fence refuses reads. */
    public static final String REFUSES_READS = "refuses-reads";

    private static final String NAME = "replication";
    private static final String STOP = "replication-stop";
    private static final long MIN_BACKLOG_BYTES = 16 << 10;
    private static final int MAX_PLACE_BYTES = 1_000;

    private final Database database;
    private final ReplicationStream stream;
    private final RedisImportCommands imports;
    private final ReadOnlyMode readOnly;

    public ReplicationCommands(
            Database database, ReplicationStream stream, RedisImportCommands imports, ReadOnlyMode readOnly) {
        this.database = database;
        this.stream = stream;
        this.imports = imports;
        this.readOnly = readOnly;
    }

    public void declare(CommandTable.Builder table) {
        table.group("server");
        table.container(NAME, "Commands for a cluster that is followed.");
        table.read(
                "replication|status",
                arity(1),
                this::status,
                spec -> admin(spec)
                        .help("Returns the offset of the replication stream, and where the data has moved to."));
        table.write(
                "replication|fence",
                arity(2),
                since5(this::fence),
                spec -> inAllGroups(spec)
                        .check(ReplicationCommands::checkPlace)
                        .help(
                                "Refuses all further reads and writes, with an error that names the data's new place.",
                                "place"));
        table.write(
                "replication|unfence",
                arity(1),
                since5((context, command) -> readOnly.setFence(Fence.NONE)),
                spec -> inAllGroups(spec).help("Serves clients again."));
        table.write(
                "replication|backlog",
                arity(2),
                this::setBacklog,
                spec -> inAllGroups(spec)
                        .check(ReplicationCommands::backlogBytes)
                        .help(
                                "Sets how much of the replication stream is kept for a follower that has to continue.",
                                "size"));
        table.write(
                PING,
                arity(0),
                since5((context, command) -> stream.ping(context, imports.sourceMillis())),
                spec -> spec.flags("internal", "admin").help("Keeps the replication stream going; not for clients."));
        table.write(
                GETACK,
                arity(0),
                this::requestAcknowledgements,
                spec -> spec.flags("internal", "admin").help("Asks the followers for their offsets; not for clients."));
        table.write(
                STOP,
                arity(0),
                since5((context, command) -> stream.stop()),
                spec -> spec.flags("internal", "admin")
                        .help("Ends the replication stream of a restored backup; not for clients."));
    }

    private static CommandSpec admin(CommandSpec spec) {
        return spec.flags("admin", "noscript", "no_multi");
    }

    private static CommandSpec inAllGroups(CommandSpec spec) {
        return admin(spec).flags("audit").tips("request_policy:all_groups");
    }

    private static WriteHandler since5(BiConsumer<WriteContext, Command> change) {
        return (context, command, reply) -> {
            CommandVersionGate.requireReplication(context, command);
            change.accept(context, command);
            reply.ok();
        };
    }

    private void fence(WriteContext context, Command command) {
        boolean refusesReads = context.version() >= CommandVersionGate.HUCK_2_VERSION;
        readOnly.setFence(new Fence(command.string(1), refusesReads));
        if (refusesReads) {
            database.keyReporter().allChanged();
            // The blocked commands run again, and are refused.
            for (int number = 0; number < Database.COUNT; number++) {
                ReadyKeys.signalDatabaseReplaced(context, number);
            }
        }
    }

    /** Refuses a write of a follower's link, if a member is known to lack it. */
    static void checkBeforeProposal(Caller caller, String write) {
        CommandVersionGate.checkReplicationBeforeProposal(caller);
        if (write.equals(GETACK) && caller.version() < CommandVersionGate.REDIS_8_VERSION) {
            throw CommandException.unknown(Command.of(write));
        }
    }

    private void requestAcknowledgements(WriteContext context, Command command, Reply reply) {
        if (CommandVersionGate.isBeforeRedis8(context)) {
            throw CommandException.unknown(command);
        }
        stream.requestAcknowledgements(context);
        reply.ok();
    }

    private void setBacklog(WriteContext context, Command command, Reply reply) {
        CommandVersionGate.requireReplication(context, command);
        stream.setBacklogBytes(backlogBytes(command));
        if (stream.backlogBytes() == stream.requestedBacklogBytes() || CommandVersionGate.isBeforeRedis8(context)) {
            reply.ok();
        } else {
            reply.simple("OK limited to " + stream.backlogBytes() + " bytes, an eighth of the heap");
        }
    }

    private static void checkPlace(Command fence) {
        if (fence.length(1) > MAX_PLACE_BYTES || !fence.string(1).matches("\\P{Cc}+")) {
            throw new CommandException("ERR the place must be one line of 1 to " + MAX_PLACE_BYTES + " bytes");
        }
    }

    private static long backlogBytes(Command backlog) {
        long bytes = backlog.string(1).matches("(?i)\\d{1,9}[kmg]b?|\\d{1,18}")
                ? ReplicatedSettings.size("backlog", backlog.string(1))
                : 0;
        if (bytes < MIN_BACKLOG_BYTES) {
            throw new CommandException("ERR the backlog needs a size of at least 16kb, such as 256mb");
        }
        return bytes;
    }

    /** Whether a command is one of these writes, which the default group of a cluster with shards accepts too. */
    public static boolean includes(Command command) {
        return (command.name().equals(NAME) && !(command.count() == 1 && command.is(0, "status")))
                || command.name().equals(PING)
                || command.name().equals(GETACK)
                || command.name().equals(STOP);
    }

    /** Handles {@code REPLICATION STATUS} as a linearizable read. Returns false for other commands. */
    public boolean route(Applier applier, Command command) {
        if (!command.name().equals(NAME) && !command.name().equals(PING)) {
            return false;
        }
        CommandVersionGate.checkReplicationBeforeProposal(applier.caller());
        boolean isStatus = command.count() == 1 && command.is(0, "status");
        if (isStatus) {
            RedisApplier.of(applier).readHere(this::status, command);
        }
        return isStatus;
    }

    private void status(ReadContext context, Command command, Reply reply) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", stream.id());
        fields.put("offset", stream.offset());
        fields.put(
                "earlier-ids",
                stream.earlierIds().stream()
                        .map(each -> List.of(each.id(), each.end()))
                        .toList());
        fields.put("moved-to", readOnly.fence().place());
        fields.put("is-standby", imports.isActive() ? 1 : 0);
        fields.put(BACKLOG_SIZE, stream.ownBacklogBytes());
        if (stream.backlogBytes() != stream.requestedBacklogBytes()) {
            fields.put("backlog-size-requested", stream.requestedBacklogBytes());
        }
        if (readOnly.fence().refusesReads()) {
            fields.put(REFUSES_READS, 1);
        }
        reply.value(fields);
    }

    /** A restored cluster has another history than its followers. */
    public Optional<Command> afterBackup() {
        return stream.backlog() == null && stream.earlierIds().isEmpty()
                ? Optional.empty()
                : Optional.of(Command.of(STOP));
    }

    /** Returns the fields for {@code INFO}. */
    public Map<String, String> info() {
        ReplicationBacklog backlog = stream.backlog();
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("followers", Integer.toString(backlog == null ? 0 : backlog.readerCount()));
        lines.put("followed_backlog_bytes", Long.toString(backlog == null ? 0 : backlog.end() - backlog.first()));
        lines.put("fenced", readOnly.fence().isSet() ? "1" : "0");
        imports.lagMillis().ifPresent(lag -> lines.put("standby_lag_ms", Long.toString(lag)));
        return lines;
    }

    /** Returns the snapshot's last section; null if all of its state is at the default. */
    public @Nullable Snapshot capture() {
        CrossSlotCheck.State findings = database.crossSlotCheck().capture();
        Fence fence = readOnly.fence();
        if (stream.isDefault() && !fence.isSet() && findings.equals(CrossSlotCheck.State.OFF)) {
            return null;
        }
        Snapshot ofStream = stream.capture();
        return out -> {
            out.writeUTF(fence.encode());
            findings.write(out);
            ofStream.writeTo(out);
        };
    }

    /** The findings of {@code SHARDCHECK} are only counted, because a release may word them differently. */
    public ComparableState comparableState() {
        CrossSlotCheck.State check = database.crossSlotCheck().capture();
        return ComparableState.blocking(checksum -> {
            checksum.part("replication stream").add(stream.describeReplicatedState());
            checksum.part("fence").add(readOnly.fence().encode());
            checksum.part("shard check")
                    .add(check.isOn() + " " + check.findings().size());
        });
    }

    public void restore(DataInput in) throws IOException {
        try {
            readOnly.setFence(Fence.decode(in.readUTF()));
        } catch (EOFException e) {
            return;
        }
        database.crossSlotCheck().restore(in);
        stream.restore(in);
    }
}
