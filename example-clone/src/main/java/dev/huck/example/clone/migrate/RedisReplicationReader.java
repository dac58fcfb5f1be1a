package dev.huck.example.clone.migrate;

import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.example.clone.rdb.RdbException;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a source's stream as its replica and passes the received commands on. After a disconnect it opens a
 * new {@link RedisReplicationLink}.
 */
final class RedisReplicationReader implements RedisReplicationLink.ReplicationListener {
    private static final long PAUSE_MILLIS = 500;

    /** Another node of a Huck cluster may serve the stream at once. */
    private static final long NEXT_NODE_PAUSE_MILLIS = 50;

    /** Receives the commands. */
    interface CommandOutput {
        /** Takes one command or transaction, with the position after it; null in the middle of a dump. */
        void add(List<DatabaseCommand> commands, @Nullable RedisReplicationPosition after) throws IOException;
    }

    private final MigrationSource.SourceStream source;
    private final CommandOutput batches;
    private final MigrationProgressPrinter printer;
    private final RdbToCommands dump;
    private final boolean hasRedis8;

    /** The position after the last command that was added to a batch; null until the whole dump has been added. */
    private @Nullable RedisReplicationPosition position;

    private int database;
    private long sourceMillis;
    private boolean hasDumpBegun;
    private int failures;
    /** The commands received since {@code MULTI}; null outside of a transaction. */
    private @Nullable List<DatabaseCommand> transaction;

    private boolean isDisconnected;
    private volatile @Nullable RedisReplicationLink link;
    private volatile long applied;

    /**
     * Creates a reader that resumes from the cluster's position.
     *
     * @param from the position that the cluster has reached; null if the cluster has no copy yet
     * @param hasRedis8 see {@link RedisImportStatus#hasRedis8}
     */
    RedisReplicationReader(
            MigrationSource.SourceStream source,
            @Nullable RedisReplicationPosition from,
            ExistingDataPolicy existingData,
            boolean hasRedis8,
            CommandOutput batches,
            MigrationProgressPrinter printer) {
        this.source = source;
        this.hasRedis8 = hasRedis8;
        this.batches = batches;
        this.printer = printer;
        position = from;
        applied = from == null ? 0 : from.offset();
        sourceMillis = from == null ? 0 : from.sourceMillis();
        // Expired keys are copied too, because the source may have extended their TTL since the dump.
        dump = new RdbToCommands(
                existingData, 0, hasRedis8, command -> batches.add(List.of(command), null), printer::warn);
    }

    /** Replicates forever, and returns only by throwing a {@link MigrationException}. */
    void read() throws InterruptedException {
        while (true) {
            transaction = null;
            database = position == null ? 0 : position.database();
            RedisReplicationLink next =
                    new RedisReplicationLink(source.server(failures), source.group(), position, this, () -> applied);
            link = next;
            try {
                next.open();
            } catch (RdbException e) {
                throw new MigrationException(source + " can't be followed: " + e.getMessage());
            } catch (IOException e) {
                failures += next.hasStreamed() && e instanceof SocketTimeoutException ? 1 : 0;
                onConnectionLost(MigrationException.reason(e));
            } catch (AssertionError e) {
                // The library's error message is not shown, because it may contain a hash of the password.
                throw new MigrationException(
                        source + " does not let this user be a replica; it needs +ping +replconf +psync");
            }
            failures += next.hasStreamed() ? 0 : 1;
            Thread.sleep(source.group() == null ? PAUSE_MILLIS : NEXT_NODE_PAUSE_MILLIS);
        }
    }

    private void onConnectionLost(String reason) {
        if (position == null && source.group() != null && hasDumpBegun) {
            throw new MigrationException(
                    "the dump of " + source + " has not arrived: " + reason + ". Run follow again with --replace");
        } else if (position == null && source.group() == null) {
            throw new MigrationException(
                    "the dump of " + source + " has not arrived: " + reason + ". See the source's log: if writes"
                            + " have piled up meanwhile, raise its client-output-buffer-limit for replicas");
        } else if (!isDisconnected && !reason.contains("NOREPLICA")) {
            printer.print("lost the connection to " + source + " (" + reason + "); trying again");
        }
        isDisconnected |= !reason.contains("NOREPLICA");
    }

    /** Returns the number of keys read from the dump so far. Thread-safe. */
    long keys() {
        return dump.keys();
    }

    /** Records and acknowledges that the cluster has applied everything up to an offset. Thread-safe. */
    void applied(long offset) {
        if (offset == applied) {
            return;
        }
        applied = offset;
        RedisReplicationLink current = link;
        if (current != null) {
            current.acknowledge();
        }
    }

    @Override
    public void onPartialResync() {
        isDisconnected = false;
        printer.print("resuming from the cluster's last replication offset of " + source);
    }

    /**
     * Refuses a full resync if the cluster has a copy. A Redis replica would drop its data, but the source may have
     * restarted empty, and then the cluster has the only copy.
     */
    @Override
    public void onFullResync() {
        if (position != null) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    source + " no longer has the writes that the cluster lacks: "
                            + (source.group() == null
                                    ? "it has restarted, or its repl-backlog-size is too small"
                                    : "its REPLICATION BACKLOG is too small, nobody has followed it for an hour, or it was restored")
                            + ". The cluster keeps its data; --replace copies everything again");
        }
        isDisconnected = false;
        printer.print("waiting for the dump of " + source);
    }

    @Override
    public void dump(InputStream in, String replicationId, long offset) throws IOException {
        hasDumpBegun = true;
        dump.read(in);
        database = dump.selected();
        add(List.of(), replicationId, offset);
    }

    @Override
    public void command(Command command, String replicationId, long offset) throws IOException {
        List<DatabaseCommand> commands = transaction == null ? new ArrayList<>() : transaction;
        switch (command.name()) {
            case "multi" -> transaction = commands;
            case "exec" -> transaction = null;
            case "select" -> database = RdbFile.database(command.integer(0));
            case "ping" -> sourceMillis = command.count() == 1 ? command.integer(0) : 0;
            case "replconf" -> {}
            default ->
                RedisReplicationCommandTranslator.of(command, hasRedis8)
                        .forEach(same -> commands.add(new DatabaseCommand(database, same)));
        }
        if (transaction == null) {
            add(commands, replicationId, offset);
        }
    }

    private void add(List<DatabaseCommand> commands, String replicationId, long offset) throws IOException {
        position = new RedisReplicationPosition(replicationId, offset, database, sourceMillis);
        batches.add(commands, position);
    }
}
