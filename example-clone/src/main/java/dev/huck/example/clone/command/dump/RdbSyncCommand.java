package dev.huck.example.clone.command.dump;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Implements {@code SYNC}, with which {@code redis-cli --rdb} downloads an RDB file. A dedicated thread writes the file
 * from a captured view of the data.
 */
public final class RdbSyncCommand {
    /**
     * The name of the internal read that captures the data. The read is in no command table, and is accepted only with
     * the ID of a pending capture.
     */
    private static final String CAPTURE_COMMAND = "sync-capture";

    /** Concurrent dumps are limited because each dump keeps old versions of the data in memory. */
    private static final int MAX_CONCURRENT_DUMPS = 2;

    // These two fields are static because a node replaces its state machine when it installs a snapshot.
    private static final Semaphore RUNNING = new Semaphore(MAX_CONCURRENT_DUMPS);
    private static final Map<String, CompletableFuture<CapturedDump>> PENDING_CAPTURES = new ConcurrentHashMap<>();

    private final Database database;
    private final ScriptCommands scripts;

    /** The captured databases and function libraries that go into an RDB file. */
    record CapturedDump(Database.CapturedDatabases data, List<byte[]> libraries) {}

    public RdbSyncCommand(Database database, ScriptCommands scripts) {
        this.database = database;
        this.scripts = scripts;
    }

    public static void declare(CommandTable.Builder table) {
        table.group("server");
        table.takeover(
                "sync",
                arity(0),
                (caller, command, connection) -> start(connection, caller.group()),
                spec -> CommandSpec.of("sync", arity(0), "admin", "noscript", "no_multi", "no_async_loading")
                        .help("Sends a dump of all data, for redis-cli --rdb. No changes follow it."));
        table.local("replconf", atLeast(0), RdbSyncCommand::replconf, spec -> spec.flags(
                        "admin", "noscript", "allow_busy", "loading", "stale")
                .help("Takes what redis-cli --rdb says before SYNC.", "[option value ...]"));
        table.local("psync", atLeast(2), RdbSyncCommand::psync, spec -> spec.flags(
                        "admin", "noscript", "no_multi", "no_async_loading")
                .help("Refuses a replica.", "replicationid", "offset"));
    }

    private static void replconf(Command command, Reply reply) {
        if (command.count() % 2 != 0) {
            throw CommandException.syntax();
        }
        for (int i = 0; i < command.count(); i += 2) {
            if (!command.is(i, "capa") && !command.is(i, "rdb-only")) {
                throw new CommandException("ERR Unrecognized REPLCONF option: " + command.string(i));
            }
        }
        reply.ok();
    }

    /**
     * Refuses {@code PSYNC} with {@code NOMASTERLINK}. After any other error code a Redis replica would fall back to
     * {@code SYNC} and wrongly consider itself up to date.
     */
    private static void psync(Command command, Reply reply) {
        reply.error(
                "NOMASTERLINK Huck has no replicas of Redis's kind: let a node join, or take a dump with redis-cli --rdb");
    }

    /** Handles the internal read that captures the data. Returns false for any other command. */
    public boolean route(Applier applier, Command command) {
        CompletableFuture<CapturedDump> ticket = command.name().equals(CAPTURE_COMMAND) && command.count() == 1
                ? PENDING_CAPTURES.get(command.string(0))
                : null;
        if (ticket == null) {
            return false;
        }
        applier.readHere(
                (context, same, reply) -> {
                    CapturedDump image = capture();
                    if (!ticket.complete(image)) {
                        image.data.release();
                    }
                    reply.ok();
                },
                command);
        return true;
    }

    CapturedDump capture() {
        return new CapturedDump(database.capture(), scripts.capture().libraries());
    }

    private static ByteHandler start(ByteConnection connection, String group) {
        RdbDownloadStream download = new RdbDownloadStream(connection);
        Node replica = group.equals(Groups.DEFAULT)
                ? connection.node()
                : connection.node().groups().replica(group).orElse(null);
        if (replica == null) {
            download.refuse(
                    "NOREPLICA this node has no replica of '" + group + "': ask a node that RAFT GROUP STATUS names");
            return download;
        }
        if (!RUNNING.tryAcquire()) {
            download.refuse("BUSY this node is sending " + MAX_CONCURRENT_DUMPS + " dumps already");
            return download;
        }
        Thread thread = new Thread(
                () -> {
                    try {
                        send(replica, download);
                    } catch (IOException | UncheckedIOException e) {
                        // The client has disconnected or stopped reading. It has received the dump's length, so it can
                        // detect the truncated dump.
                    } finally {
                        RUNNING.release();
                        connection.close();
                    }
                },
                "huck-dump");
        thread.setDaemon(true);
        thread.start();
        return download;
    }

    private static void send(Node replica, RdbDownloadStream download) throws IOException {
        String name = UUID.randomUUID().toString();
        CompletableFuture<CapturedDump> ticket = new CompletableFuture<>();
        PENDING_CAPTURES.put(name, ticket);
        try (Client client = replica.client()) {
            if (client.send(CAPTURE_COMMAND, name).toCompletableFuture().join() instanceof Result.Error error) {
                download.refuse(error.message());
            } else {
                send(ticket.join(), download);
            }
        } finally {
            PENDING_CAPTURES.remove(name);
            ticket.cancel(false);
            var unused = ticket.thenAccept(image -> image.data.release());
        }
        download.awaitDisconnect();
    }

    /** Sends the dump. Its length must be sent first, so the dump is generated twice. */
    private static void send(CapturedDump image, RdbDownloadStream download) throws IOException {
        long[] length = {0};
        write(image, new OutputStream() {
            @Override
            public void write(int one) {
                length[0]++;
            }

            @Override
            public void write(byte[] bytes, int offset, int count) {
                length[0] += count;
            }
        });
        OutputStream out = new BufferedOutputStream(download, RdbDownloadStream.CHUNK_BYTES);
        out.write(("$" + length[0] + "\r\n").getBytes(StandardCharsets.US_ASCII));
        write(image, out);
        out.flush();
    }

    static void write(CapturedDump image, OutputStream bytes) {
        RdbFile.RdbFileWriter file = new RdbFile.RdbFileWriter(bytes, image.data.hasFieldDeadlines());
        image.libraries.forEach(file::library);
        image.data.databases().forEach((number, contents) -> contents.keys()
                .visit(new byte[0], (key, marked, stored, offset, length) -> {
                    byte[] own = Arrays.copyOfRange(stored, offset, offset + length);
                    StoredValue value = marked ? StoredValue.decode(own) : StoredValue.plain(own);
                    long deadline = value.deadline() == ExpiryIndex.NONE ? RdbFile.NO_DEADLINE : value.deadline();
                    RdbValueWriter.write(value, contents.elements(), type -> file.key(number, key, deadline, type));
                    return true;
                }));
        file.finish();
    }
}
