package dev.huck.coordination.lock;

import dev.huck.coordination.part.Part;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/** The feature that provides locks, elections, semaphores and barriers, and the sessions that hold them. */
public final class LockPart implements Part {
    /** The maximum number of leases that expire in one step, so that other commands are not delayed for long. */
    static final int MOST_AT_ONCE = 1_000;

    final Topics topics = new Topics();
    final Locks locks = new Locks(topics);
    private final OwnSession ownSession;

    /** Creates the feature with random ids for implicit sessions. */
    public LockPart() {
        this(UUID::randomUUID);
    }

    /**
     * Creates the feature with given session ids, for reproducible tests.
     *
     * @param ids supplies the ids of implicit sessions; may be called on any thread
     */
    LockPart(Supplier<UUID> ids) {
        this.ownSession = new OwnSession(ids);
    }

    @Override
    public String name() {
        return "locks";
    }

    @Override
    public void declare(CommandTable.Builder table) {
        new LockTable(locks, topics, ownSession).declare(table);
    }

    @Override
    public Command complete(Caller caller, Command command) {
        return ownSession.complete(caller, command);
    }

    @Override
    public Snapshot snapshot() {
        byte[] copy = LockSnapshot.copy(locks);
        return out -> out.write(copy);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        LockSnapshot.read(in, locks);
    }

    @Override
    public void afterBackup(WriteContext context) {
        locks.clock.follow(context.nanos());
        locks.afterBackup(context.nanos() / 1_000);
        topics.signal(context);
    }

    @Override
    public long nextTick() {
        return locks.nextTick();
    }

    @Override
    public void tick(WriteContext context) {
        locks.clock.follow(context.nanos());
        locks.expire(MOST_AT_ONCE);
        topics.signal(context);
    }

    /**
     * Whether a fencing token is still valid. {@code CAS} uses this to guard changes of the tree.
     *
     * @param path the path of the lock
     * @param token the token that was returned when the lock was granted
     * @return false if the lock has been released or lost since
     */
    public boolean holds(String path, long token) {
        Place place = locks.places.get(path);
        return place != null && place.granted.containsKey(token);
    }

    @Override
    public Map<String, String> info() {
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("sessions", Integer.toString(locks.sessions.all().size()));
        figures.put("locks", Integer.toString(locks.places.size()));
        figures.put("last_token", Long.toString(locks.lastToken));
        return figures;
    }
}
