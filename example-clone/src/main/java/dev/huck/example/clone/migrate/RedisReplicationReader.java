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
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads a source's stream as its replica and passes the received commands on. After a disconnect it opens a
 * new {@link RedisReplicationLink}.
 */
final class RedisReplicationReader implements RedisReplicationLink.ReplicationListener {
    private static final long PAUSE_MILLIS = 500;

    /** Another node of a Huck cluster may serve the stream at once. */
    private static final long NEXT_NODE_PAUSE_MILLIS = 50;

    /** A transaction is in memory several times until it is sent, so it may take the heap divided by this number. */
    private static final int TRANSACTION_HEAP_DIVISOR = 8;

    /** The memory of the objects around a command's bytes. */
    private static final int COMMAND_OVERHEAD_BYTES = 100;

    /** Receives the commands. */
    interface CommandOutput {
        /** Takes one command or transaction, with the position after it; null in the middle of a dump. */
        void add(List<DatabaseCommand> commands, boolean isTransaction, @Nullable RedisReplicationPosition after)
                throws IOException;
    }

    private final MigrationSource.SourceStream source;
    private final int stream;
    private final String identity;
    private final boolean hasRedis8;
    private final CommandOutput batches;
    private final MigrationProgressPrinter printer;
    private final RdbToCommands dump;

    /** The position after the last command that was added to a batch; null until the whole dump has been added. */
    private @Nullable RedisReplicationPosition position;

    private int database;
    private long sourceMillis;
    private boolean hasDumpBegun;
    private int failures;
    /** The commands received since {@code MULTI}; null outside of a transaction. */
    private @Nullable List<DatabaseCommand> transaction;

    private long transactionBytes;

    private boolean isDisconnected;
    private boolean isSourceLoading;
    private volatile boolean isClosed;
    private volatile @Nullable RedisReplicationLink link;
    private volatile long applied;

    /**
     * Creates a reader that resumes from the cluster's position.
     *
     * @param stream the number of the stream
     * @param identity the one of the {@link MigrationSource#identities} from which a dump is accepted
     * @param firstServer selects the server that is asked first
     * @param from the position that the cluster has reached; null if the cluster needs a dump
     * @param hasRedis8 see {@link RedisImportStatus#hasRedis8}
     */
    RedisReplicationReader(
            MigrationSource.SourceStream source,
            int stream,
            String identity,
            int firstServer,
            @Nullable RedisReplicationPosition from,
            boolean hasRedis8,
            Set<Omission> without,
            CommandOutput batches,
            MigrationProgressPrinter printer) {
        this.source = source;
        this.stream = stream;
        this.identity = identity;
        this.hasRedis8 = hasRedis8;
        failures = firstServer;
        this.batches = batches;
        this.printer = printer;
        position = from;
        applied = from == null ? 0 : from.offset();
        sourceMillis = from == null ? 0 : from.sourceMillis();
        // Expired keys are copied too, because the source may have extended their TTL since the dump.
        dump = new RdbToCommands(
                ExistingDataPolicy.REFUSE,
                0,
                hasRedis8,
                without,
                command -> batches.add(List.of(command), false, null),
                printer::warn);
    }

    /** Replicates until {@link #close}, or until it throws a {@link MigrationException}. */
    void read() throws InterruptedException {
        while (!isClosed) {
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
            Thread.sleep(source.group() == null || isSourceLoading ? PAUSE_MILLIS : NEXT_NODE_PAUSE_MILLIS);
        }
    }

    /** Thread-safe. */
    void close() {
        isClosed = true;
        RedisReplicationLink current = link;
        if (current != null) {
            current.abort();
        }
    }

    private void onConnectionLost(String reason) {
        isSourceLoading = reason.contains("LOADING");
        if (isClosed) {
            return;
        } else if (position == null && source.group() != null && hasDumpBegun) {
            throw new NewCopyException(stream, "the dump of " + source + " has not arrived: " + reason);
        } else if (position == null && source.group() == null) {
            throw new NewCopyException(
                    stream,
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
     * Accepts only a dump that a {@link FollowPlan} has asked for. A Redis replica would drop its data, but the source may have
     * restarted empty, and then the cluster has the only copy.
     */
    @Override
    public void onFullResync(String reported) {
        if (!reported.equals(identity)) {
            throw new NewCopyException(-1, source + " has restarted, or another server has its address");
        } else if (position != null) {
            throw new NewCopyException(
                    stream,
                    source + " no longer has the writes that the cluster lacks: "
                            + (source.group() == null
                                    ? "they exceed its repl-backlog-size, or its stream has ended"
                                    : "they exceed its backlog (backlog-size in REPLICATION STATUS), or its stream has ended"));
        }
        isDisconnected = false;
        printer.print("waiting for the dump of " + source);
    }

    @Override
    public void dump(InputStream in, String replicationId, long offset) throws IOException {
        hasDumpBegun = true;
        dump.read(in);
        database = dump.selected();
        sourceMillis = dump.completeUpToMillis();
        add(List.of(), false, replicationId, offset);
    }

    @Override
    public void command(Command command, String replicationId, long offset) throws IOException {
        List<DatabaseCommand> commands = transaction == null ? new ArrayList<>() : transaction;
        switch (command.name()) {
            case "multi" -> {
                transaction = commands;
                transactionBytes = 0;
            }
            case "exec" -> transaction = null;
            case "select" -> database = RdbFile.database(command.integer(0));
            case "ping" -> sourceMillis = command.count() == 1 ? command.integer(0) : 0;
            case "replconf" -> {}
            default ->
                RedisReplicationCommandTranslator.of(command, hasRedis8)
                        .forEach(same -> commands.add(new DatabaseCommand(database, same)));
        }
        if (transaction == null) {
            add(commands, command.name().equals("exec"), replicationId, offset);
            return;
        }
        transactionBytes += command.encodedLength() + COMMAND_OVERHEAD_BYTES;
        long limit = Runtime.getRuntime().maxMemory() / TRANSACTION_HEAP_DIVISOR;
        if (transactionBytes > limit) {
            transaction = null;
            throw new NewCopyException(
                    stream,
                    source + " has sent a transaction or script of more than " + (limit >> 20)
                            + " MB, which is an eighth of this program's heap (see HUCK_JVM)");
        }
    }

    private void add(List<DatabaseCommand> commands, boolean isTransaction, String replicationId, long offset)
            throws IOException {
        position = new RedisReplicationPosition(replicationId, offset, database, sourceMillis);
        batches.add(commands, isTransaction, position);
    }
}
