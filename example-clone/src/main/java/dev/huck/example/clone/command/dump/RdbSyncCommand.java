package dev.huck.example.clone.command.dump;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.store.Database;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.RedisApplier;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code SYNC}, with which {@code redis-cli --rdb} downloads an RDB file, and starts a {@link FollowerLink} for {@code PSYNC}. A dedicated thread writes the file
 * from a captured view of the data.
 */
public final class RdbSyncCommand {
    private final Database database;
    private final ScriptCommands scripts;
    private final ReplicationStream stream;
    private final StandbyCopy copy;
    private final ConnectedFollowers followers = new ConnectedFollowers();

    public RdbSyncCommand(Database database, ScriptCommands scripts, ReplicationStream stream, StandbyCopy copy) {
        this.copy = copy;
        this.stream = stream;
        this.database = database;
        this.scripts = scripts;
    }

    public static void declare(CommandTable.Builder table) {
        table.group("server");
        table.takeover(
                "sync",
                arity(0),
                RedisApplier.takingOver(RdbSyncCommand::start),
                spec -> CommandSpec.of("sync", arity(0), "admin", "noscript", "no_multi", "no_async_loading")
                        .help(
                                "Sends a dump of all data, for redis-cli --rdb. Changes follow it only after a replica's REPLCONF."));
        table.local(
                "replconf",
                atLeast(0),
                RdbSyncCommand::replconf,
                spec -> spec.flags("admin", "noscript", "allow_busy", "loading", "stale")
                        .help(
                                "Takes what a replica or redis-cli --rdb says before its request.",
                                "[option value ...]"));
        table.takeover(
                "psync",
                atLeast(2),
                RedisApplier.takingOver(RdbSyncCommand::start),
                spec -> CommandSpec.of("psync", atLeast(2), "admin", "noscript", "no_multi", "no_async_loading")
                        .help(
                                "Sends all committed changes after an offset, or else a dump and the changes after it.",
                                "replicationid",
                                "offset"));
    }

    private static void replconf(Command command, Reply reply) {
        FollowerHandshake.check(command);
        reply.ok();
    }

    /** Handles the internal commands of a {@link StateAccess}, and notes a handshake. Returns false if the command is still to be handled. */
    @SuppressWarnings("ReferenceEquality")
    public boolean route(Applier applier, Command command) {
        if (command.name().equals("replconf") && applier.caller() != Caller.NONE) {
            FollowerHandshake.record(applier.caller().remote(), command);
        }
        return StateAccess.route(applier, command, this);
    }

    /** Returns null unless the group is followed. Thread-safe. */
    public RedisHooks.@Nullable ReplicationInfo replicationInfo() {
        return followers.info(stream);
    }

    /** Returns the memory that this group's backlog and the dumps of this process keep for followers. Thread-safe. */
    public long reclaimableBytes() {
        ReplicationBacklog backlog = stream.backlog();
        return RunningDump.reclaimableBytes() + (backlog == null ? 0 : backlog.reclaimableBytes());
    }

    /** Drops the backlog and aborts the dumps. Only the followers that are up to date stay connected. Thread-safe. */
    public void reclaimMemory() {
        ReplicationBacklog backlog = stream.backlog();
        if (backlog != null) {
            backlog.reclaim();
        }
        RunningDump.reclaimAll();
    }

    CapturedDump capture(RunningDump permit) {
        long bytes = database.estimatedBytes();
        long lastChange = database.lastChange();
        permit.setRetainedBytes(() -> database.lastChange() == lastChange ? 0 : bytes);
        return new CapturedDump(database.capture(), scripts.capture().libraries(), stream.completeUpToMillis());
    }

    ConnectedFollowers followers() {
        return followers;
    }

    StandbyCopy copy() {
        return copy;
    }

    ReplicationStream stream() {
        return stream;
    }

    /** Serves a connection on a thread of its own. */
    interface Sender {
        /** @throws CommandException if the request is refused, before anything was sent */
        void send(Node replica, RdbDownloadStream download) throws IOException;
    }

    private static ByteHandler start(Caller caller, Command command, ByteConnection connection) {
        FollowerHandshake handshake = FollowerHandshake.take(caller.remote());
        boolean isPsync = command.name().equals("psync");
        Sender sender = isPsync || handshake.wantsChanges()
                ? new FollowerLink(command, handshake, connection.remote())
                : (replica, download) -> sendOnlyDump(replica, handshake, download);
        return start(connection, caller.group(), isPsync ? FollowerLink.REFUSAL_CODE : "", sender);
    }

    private static ByteHandler start(ByteConnection connection, String group, String errorPrefix, Sender sender) {
        RdbDownloadStream download = new RdbDownloadStream(connection);
        Node replica = group.equals(Groups.DEFAULT)
                ? connection.node()
                : connection.node().groups().replica(group).orElse(null);
        if (replica == null) {
            download.refuse(errorPrefix + "NOREPLICA this node has no replica of '" + group
                    + "': ask a node that RAFT GROUP STATUS names");
            return download;
        }
        Thread thread = new Thread(
                () -> {
                    try {
                        sender.send(replica, download);
                    } catch (CommandException e) {
                        download.refuse(errorPrefix + e.getMessage());
                    } catch (IOException e) {
                        // The client has disconnected or stopped reading. It has received the dump's length, so it can
                        // detect the truncated dump.
                    } finally {
                        connection.close();
                    }
                },
                "huck-dump");
        thread.setDaemon(true);
        thread.start();
        return download;
    }

    private static void sendOnlyDump(Node replica, FollowerHandshake handshake, RdbDownloadStream download)
            throws IOException {
        RunningDump permit = RunningDump.tryAcquire(download);
        if (permit == null) {
            throw new CommandException("BUSY this node is sending " + RunningDump.MAX_CONCURRENT + " dumps already");
        }
        try (permit;
                CapturedDump dump = StateAccess.call(replica, state -> state.capture(permit))) {
            dump.send(dump.oldestFormat(), handshake, download);
        }
        download.awaitDisconnect();
    }
}
