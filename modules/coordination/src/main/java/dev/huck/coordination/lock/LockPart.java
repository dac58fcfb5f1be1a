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

/** Locks, elections, semaphores and barriers, and the sessions that hold them. */
public final class LockPart implements Part {
    /** How many leases are ended together before other commands get their turn. */
    static final int MOST_AT_ONCE = 1_000;

    final Topics topics = new Topics();
    final Locks locks = new Locks(topics);
    private final OwnSession ownSession;

    /** Creates the part; nothing is locked. */
    public LockPart() {
        this(UUID::randomUUID);
    }

    /**
     * For tests that can be repeated.
     *
     * @param ids for the sessions that commands have of their own; called by any thread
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
     * Whether a token still holds what it was granted for; a guard for changes elsewhere in the state.
     *
     * @param path of the lock
     * @param token from when it was granted
     * @return false if it was released or lost since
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
