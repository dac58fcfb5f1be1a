package dev.huck.raft.core.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.session.Clients;
import dev.huck.raft.core.session.SessionTable;
import dev.huck.raft.core.session.WaitingTable;
import dev.huck.raft.core.storage.CorruptSnapshotException;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.storage.SnapshotFiles.SnapshotInfo;
import dev.huck.raft.core.users.UserTable;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current state machine instance, the replicated client state, the applied log position, and whether the
 * state can be trusted. State machine thread only, unless stated otherwise.
 */
public final class MachineState implements CurrentMachine {
    private static final Logger LOG = LoggerFactory.getLogger(MachineState.class);

    private final Supplier<? extends Machine> machines;
    private final SnapshotFiles snapshots;
    private final ReadPoint readPoint;
    private volatile Machine machine;
    private volatile int epoch;
    private volatile @Nullable String suspect;
    private volatile boolean allWait = true;
    private long index;
    private long term;
    private long stamp;
    private Configuration configuration = Configuration.EMPTY;
    private Clients clients = new Clients();
    private final Digest digest = new Digest();

    /**
     * The context of a read: the log position and time after the last applied command, which may be in the middle of an
     * entry.
     */
    private static final class ReadPoint implements ReadContext {
        private final LongSupplier leaders;
        private final LongSupplier own;
        private long index;
        private long nanos;
        private boolean live;
        /** The leader's clock for the current read; -1 until the read asks for it, which few reads do. */
        private long leading;

        private boolean early;
        private BiConsumer<Duration, Supplier<Command>> proposals = (delay, write) -> {};

        ReadPoint(LongSupplier leaders, LongSupplier own) {
            this.leaders = leaders;
            this.own = own;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public long clock() {
            long now = leading();
            return Math.max(now == 0 ? own.getAsLong() : now, nanos);
        }

        private long leading() {
            if (leading < 0) {
                leading = leaders.getAsLong();
            }
            return leading;
        }

        @Override
        public boolean isPast(long time) {
            if (time <= nanos) {
                return true;
            }
            boolean past = live && time <= leading();
            early |= past;
            return past;
        }

        @Override
        public void propose(Duration delay, Supplier<Command> write) {
            proposals.accept(delay, write);
        }
    }

    /**
     * Creates the state with an empty state machine.
     *
     * @param machines creates new state machine instances
     * @param snapshots the stored snapshots of the state machine
     * @param leaders the leader's wall clock, or this node's estimate of that clock; 0 while this node can't submit
     *     writes
     * @param own this node's wall clock
     */
    public MachineState(
            Supplier<? extends Machine> machines, SnapshotFiles snapshots, LongSupplier leaders, LongSupplier own) {
        this.readPoint = new ReadPoint(leaders, own);
        this.machines = machines;
        this.snapshots = snapshots;
        this.machine = machines.get();
    }

    /** Sets the receiver of the writes that reads {@linkplain ReadContext#propose propose}. */
    public void proposeTo(BiConsumer<Duration, Supplier<Command>> proposals) {
        readPoint.proposals = proposals;
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public int epoch() {
        return epoch;
    }

    /** Returns the error reply for clients while the state can't be trusted; otherwise null. Thread-safe. */
    @Nullable
    public String suspect() {
        return suspect;
    }

    /** Takes the current instance out of service: it serves no more reads and applies no more entries. */
    public void distrust(String error) {
        suspect = error;
    }

    /** Returns the index of the last completely applied entry. */
    public long index() {
        return index;
    }

    /** Returns the term of the last completely applied entry. */
    public long term() {
        return term;
    }

    LogPosition position() {
        return new LogPosition(index, term);
    }

    long stamp() {
        return stamp;
    }

    public Configuration configuration() {
        return configuration;
    }

    /** Returns the replicated table of client sessions. */
    public SessionTable sessions() {
        return clients.sessions();
    }

    /** Returns the replicated table of blocked commands. */
    public WaitingTable waiting() {
        return clients.waiting();
    }

    /** Returns the replicated ACL users. */
    public UserTable users() {
        return clients.users().get();
    }

    /** Replaces the ACL users with the result of a committed change. */
    void users(UserTable changed) {
        clients.users().set(changed);
    }

    /** Returns the replicated sessions, blocked commands and users. */
    public Clients clients() {
        return clients;
    }

    /**
     * Whether all members support the features added after the first release: blocking commands, ticks, pub/sub
     * messages and ACL users. Thread-safe.
     */
    public boolean allWait() {
        return allWait;
    }

    /** Returns the digest of all applied entries and their results. */
    public Digest digest() {
        return digest;
    }

    public ReadContext readContext() {
        return readPoint;
    }

    /**
     * Resets the read context for the next read.
     *
     * @param live true if the leader's clock decides whether a time has passed; false if only replicated time decides
     */
    public void readAtClock(boolean live) {
        readPoint.live = live;
        readPoint.leading = -1;
        readPoint.early = false;
    }

    /**
     * Whether the last read relied on a time that is not in the log yet. Such a read must run again after a tick has
     * logged that time.
     */
    public boolean readEarly() {
        return readPoint.early;
    }

    /** Records that a command of the entry after {@link #index} has run. */
    public void ran(long ofIndex, long nanos) {
        readPoint.index = ofIndex;
        readPoint.nanos = nanos;
    }

    /**
     * Records that all commands of the entry after {@link #index} have run; {@code nanos} is the time of the entry's
     * last command.
     */
    public void applied(long toIndex, long toTerm, long nanos) {
        index = toIndex;
        term = toTerm;
        stamp = Math.max(stamp, nanos); // Retried blocked commands may have advanced the time.
        ran(toIndex, stamp);
    }

    public void configured(Configuration to) {
        configuration = to;
        allWait = to.members().isEmpty() || to.protocol() >= 3;
    }

    /**
     * Replaces the state machine with a new instance, restored from the newest intact snapshot, or empty if no snapshot
     * exists. Corrupt snapshot files are set aside. An intact file that the state machine rejects is kept, because the
     * fault may lie with this version of the application.
     *
     * @return the restored snapshot; null if no snapshot exists
     * @throws IOException if the state machine or the disk failed; the current instance is then unchanged
     */
    @Nullable
    public SnapshotInfo restoreNewest() throws IOException {
        while (true) {
            SnapshotInfo info = snapshots.newest();
            Machine fresh = machines.get();
            if (fresh == machine) {
                throw new HuckException.StartFailed(
                        "ERR the supplier returned the same machine twice: it must create a new one each time", null);
            }
            if (info == null) {
                become(fresh, LogPosition.START, 0, Configuration.EMPTY, new Clients());
                digest.begin(0, 0);
                return null;
            }
            Clients[] restored = new Clients[1];
            try {
                snapshots.restore(info, in -> {
                    restored[0] = Clients.read(in);
                    fresh.restore(in);
                });
            } catch (CorruptSnapshotException e) {
                LOG.error("{}; setting it aside and using the one before", e.getMessage());
                snapshots.discardBad(info);
                continue;
            }
            become(fresh, info.position(), info.stamp(), info.configuration(), restored[0]);
            digest.begin(info.position().index(), info.digest());
            return info;
        }
    }

    /**
     * Discards the snapshots that include the given entry, so that the state machine can be rebuilt from an earlier
     * snapshot. A snapshot beyond the applied index is kept, because another node has sent it and the log may already
     * depend on it.
     *
     * @param index the index of the entry
     * @param base the index after which this node's log starts
     * @return false if neither an earlier snapshot nor the log allows a rebuild; nothing is discarded then
     * @throws IOException if the disk failed
     */
    public boolean goBefore(long index, long base) throws IOException {
        long oldest = 0;
        for (SnapshotInfo info : snapshots.all()) {
            if (info.position().index() < index) {
                oldest = Math.max(oldest, info.position().index());
            }
        }
        if (oldest < base) {
            return false;
        }
        for (SnapshotInfo info : snapshots.all()) {
            if (info.position().index() >= index && info.position().index() <= index()) {
                snapshots.discardBad(info);
            }
        }
        return true;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the state machine thread writes the field
    private void become(Machine fresh, LogPosition position, long nanos, Configuration at, Clients with) {
        stamp = 0;
        applied(position.index(), position.term(), nanos);
        configured(at);
        clients = with;
        machine = fresh;
        epoch++;
        suspect = null;
    }
}
