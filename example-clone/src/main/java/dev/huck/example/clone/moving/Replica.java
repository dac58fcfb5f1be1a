package dev.huck.example.clone.moving;

import dev.huck.example.clone.moving.Batches.Addressed;
import dev.huck.example.clone.moving.Run.Existing;
import dev.huck.example.clone.rdb.RdbException;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads from a Redis server as its replica and puts the received commands into batches. After a disconnect it opens a
 * new {@link Link}.
 */
final class Replica implements Link.Receiver {
    private static final long PAUSE_MILLIS = 500;

    private final Server source;
    private final Batches batches;
    private final Report report;
    private final DumpCommands dump;

    /** The position after the last command that was added to a batch; null until the whole dump has been added. */
    private @Nullable Position position;

    private int database;
    /** The commands received since {@code MULTI}; null outside of a transaction. */
    private @Nullable List<Addressed> transaction;

    private boolean isLost;
    private volatile @Nullable Link link;
    private volatile long applied;

    /**
     * Creates a reader that resumes from the cluster's position.
     *
     * @param from the position that the cluster has reached; null if the cluster has no copy yet
     */
    Replica(Server source, @Nullable Position from, Existing existing, Batches batches, Report report) {
        this.source = source;
        this.batches = batches;
        this.report = report;
        position = from;
        applied = from == null ? 0 : from.offset();
        // Expired keys are copied too, because the source may have extended their TTL since the dump.
        dump = new DumpCommands(existing, 0, command -> batches.add(List.of(command), null));
    }

    /** Replicates forever, and returns only by throwing a {@link Failure}. */
    void read() throws InterruptedException {
        while (true) {
            transaction = null;
            database = position == null ? 0 : position.database();
            Link next = new Link(source, position, this, () -> applied);
            link = next;
            try {
                next.open();
            } catch (RdbException e) {
                throw new Failure(source + " can't be followed: " + e.getMessage());
            } catch (IOException e) {
                lost(Failure.reason(e));
            } catch (AssertionError e) { // The library's error message is not shown, because it may contain a hash of the password.
                throw new Failure(source + " does not let this user be a replica; it needs +ping +replconf +psync");
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private void lost(String reason) {
        if (position == null) {
            throw new Failure("the dump of " + source + " has not arrived: " + reason + ". See the source's log: if writes"
                    + " have piled up meanwhile, raise its client-output-buffer-limit for replicas");
        } else if (!isLost) {
            report.say("lost the connection to " + source + " (" + reason + "); trying again");
        }
        isLost = true;
    }

    /** Returns the number of keys read from the dump so far. Thread-safe. */
    long keys() {
        return dump.keys();
    }

    /** Records and acknowledges that the cluster has applied everything up to an offset. Thread-safe. */
    void applied(long offset) {
        applied = offset;
        Link current = link;
        if (current != null) {
            current.acknowledge();
        }
    }

    @Override
    public void continues() {
        isLost = false;
        report.say("resuming from the cluster's last replication offset");
    }

    /**
     * Refuses a full resync if the cluster has a copy. A Redis replica would drop its data, but the source may have
     * restarted empty, and then the cluster has the only copy.
     */
    @Override
    public void startsOver() {
        if (position != null) {
            throw new Failure(
                    Failure.IN_THE_WAY,
                    source + " no longer has the writes that the cluster lacks: it has restarted, or its"
                            + " repl-backlog-size is too small. The cluster keeps its data; --replace copies everything again");
        }
        report.say("waiting for the dump of " + source);
    }

    @Override
    public void dump(InputStream in, String history, long offset) throws IOException {
        dump.read(in);
        database = dump.selected();
        add(List.of(), history, offset);
    }

    @Override
    public void command(Command command, String history, long offset) throws IOException {
        List<Addressed> commands = transaction == null ? new ArrayList<>() : transaction;
        switch (command.name()) {
            case "multi" -> transaction = commands;
            case "exec" -> transaction = null;
            case "select" -> database = RdbFile.database(command.integer(0));
            case "ping", "replconf" -> {}
            default -> Translation.of(command).forEach(same -> commands.add(new Addressed(database, same)));
        }
        if (transaction == null) {
            add(commands, history, offset);
        }
    }

    private void add(List<Addressed> commands, String history, long offset) throws IOException {
        position = new Position(history, offset, database);
        batches.add(commands, position);
    }
}
