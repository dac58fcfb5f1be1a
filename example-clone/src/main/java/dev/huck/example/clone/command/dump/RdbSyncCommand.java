package dev.huck.example.clone.command.dump;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Implements {@code SYNC}, with which {@code redis-cli --rdb} downloads an RDB file, and starts a {@link FollowerLink} for {@code PSYNC}. A dedicated thread writes the file
 * from a captured view of the data.
 */
public final class RdbSyncCommand {
    /** Concurrent dumps are limited because each dump keeps old versions of the data in memory. */
    private static final int MAX_CONCURRENT_DUMPS = 2;

    /** Static because a node replaces its state machine when it installs a snapshot. */
    static final Semaphore RUNNING = new Semaphore(MAX_CONCURRENT_DUMPS, true);

    private final Database database;
    private final ScriptCommands scripts;
    private final ReplicationStream stream;

    /** The captured databases and function libraries that go into an RDB file. */
    record CapturedDump(Database.CapturedDatabases data, List<byte[]> libraries) {}

    public RdbSyncCommand(Database database, ScriptCommands scripts, ReplicationStream stream) {
        this.stream = stream;
        this.database = database;
        this.scripts = scripts;
    }

    public static void declare(CommandTable.Builder table) {
        table.group("server");
        table.takeover(
                "sync",
                arity(0),
                (caller, command, connection) -> start(connection, caller.group(), "", RdbSyncCommand::sendOnlyDump),
                spec -> CommandSpec.of("sync", arity(0), "admin", "noscript", "no_multi", "no_async_loading")
                        .help("Sends a dump of all data, for redis-cli --rdb. No changes follow it."));
        table.local("replconf", atLeast(0), RdbSyncCommand::replconf, spec -> spec.flags(
                        "admin", "noscript", "allow_busy", "loading", "stale")
                .help("Takes what a replica or redis-cli --rdb says before its request.", "[option value ...]"));
        table.takeover(
                "psync",
                atLeast(2),
                (caller, command, connection) -> start(
                        connection, caller.group(), FollowerLink.REFUSAL_CODE, FollowerLink.of(command, connection)),
                spec -> CommandSpec.of("psync", atLeast(2), "admin", "noscript", "no_multi", "no_async_loading")
                        .help(
                                "Sends all committed changes after an offset, or else a dump and the changes after it.",
                                "replicationid",
                                "offset"));
    }

    private static void replconf(Command command, Reply reply) {
        if (command.count() % 2 != 0) {
            throw CommandException.syntax();
        }
        for (int i = 0; i < command.count(); i += 2) {
            if (!command.string(i).matches("(?i)capa|rdb-only|listening-port|ip-address|version")) {
                throw new CommandException("ERR Unrecognized REPLCONF option: " + command.string(i));
            }
        }
        reply.ok();
    }

    /** Handles the internal read of a {@link StateAccess}. Returns false for any other command. */
    public boolean route(Applier applier, Command command) {
        return StateAccess.route(applier, command, this);
    }

    CapturedDump capture() {
        return new CapturedDump(database.capture(), scripts.capture().libraries());
    }

    ReplicationStream stream() {
        return stream;
    }

    /** Serves a connection on a thread of its own. */
    interface Sender {
        /** @throws CommandException if the request is refused, before anything was sent */
        void send(Node replica, RdbDownloadStream download) throws IOException;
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
                    } catch (IOException | UncheckedIOException e) {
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

    private static void sendOnlyDump(Node replica, RdbDownloadStream download) throws IOException {
        if (!RUNNING.tryAcquire()) {
            throw new CommandException("BUSY this node is sending " + MAX_CONCURRENT_DUMPS + " dumps already");
        }
        try {
            send(StateAccess.call(replica, RdbSyncCommand::capture), download);
            download.awaitDisconnect();
        } finally {
            RUNNING.release();
        }
    }

    /** Sends the dump, and releases it. Its length must be sent first, so the dump is generated twice. */
    static void send(CapturedDump image, RdbDownloadStream download) throws IOException {
        try {
            RdbFormat format = RdbValueWriter.oldestFormat(image.data);
            long[] length = {0};
            write(image, format, new OutputStream() {
                @Override
                public void write(int one) {
                    length[0]++;
                }

                @Override
                public void write(byte[] bytes, int offset, int count) throws IOException {
                    length[0] += count;
                    download.keepAlive();
                }
            });
            OutputStream out = new BufferedOutputStream(download, RdbDownloadStream.CHUNK_BYTES);
            out.write(("$" + length[0] + "\r\n").getBytes(StandardCharsets.US_ASCII));
            write(image, format, out);
            out.flush();
        } finally {
            image.data.release();
        }
    }

    static void write(CapturedDump image, RdbFormat format, OutputStream bytes) {
        RdbFile.RdbFileWriter file = new RdbFile.RdbFileWriter(bytes, format);
        image.libraries.forEach(file::library);
        image.data.databases().forEach((number, contents) -> contents.keys()
                .visit(new byte[0], (key, marked, stored, offset, length) -> {
                    byte[] own = Arrays.copyOfRange(stored, offset, offset + length);
                    StoredValue value = marked ? StoredValue.decode(own) : StoredValue.plain(own);
                    long deadline = value.deadline() == ExpiryIndex.NONE ? RdbFile.NO_DEADLINE : value.deadline();
                    RdbValueWriter.write(
                            value, contents.elements(), format, type -> file.key(number, key, deadline, type));
                    return true;
                }));
        file.finish();
    }
}
