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
 * The machine's current instance, its position in the log, and whether it can be trusted. Machine stage only, unless
 * stated otherwise.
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

    /** What a read sees: the state after the last command, possibly in the middle of an entry. */
    private static final class ReadPoint implements ReadContext {
        private final LongSupplier leaders;
        private final LongSupplier own;
        private long index;
        private long nanos;
        private boolean live;
        /** The leader's clock at this read; -1 until it is asked for, as few reads do. */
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
     * Begins with an empty machine.
     *
     * @param machines creates new ones
     * @param snapshots of the machine
     * @param leaders the clock that time in the log follows, or this node's estimate of it; 0 while this node can write nothing
     * @param own this node's clock
     */
    public MachineState(
            Supplier<? extends Machine> machines, SnapshotFiles snapshots, LongSupplier leaders, LongSupplier own) {
        this.readPoint = new ReadPoint(leaders, own);
        this.machines = machines;
        this.snapshots = snapshots;
        this.machine = machines.get();
    }

    /** Sets what takes the writes that reads {@linkplain ReadContext#propose propose}. */
    public void proposeTo(BiConsumer<Duration, Supplier<Command>> proposals) {
        readPoint.proposals = proposals;
    }

    /** The instance. Thread-safe. */
    @Override
    public Machine machine() {
        return machine;
    }

    /** A number that changes whenever the instance is replaced. Thread-safe. */
    @Override
    public int epoch() {
        return epoch;
    }

    /** The error for clients while the instance can't be trusted; else null. Thread-safe. */
    @Nullable
    public String suspect() {
        return suspect;
    }

    /** Nothing is read from or applied to this instance any more. */
    public void distrust(String error) {
        suspect = error;
    }

    /** The last entry that is completely applied. */
    public long index() {
        return index;
    }

    /** The term of that entry. */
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

    /** The clients' sessions; part of the replicated state, like the machine. */
    public SessionTable sessions() {
        return clients.sessions();
    }

    /** The commands that wait for others; part of the replicated state, too. */
    public WaitingTable waiting() {
        return clients.waiting();
    }

    /** Who may come in; part of the replicated state, too. */
    public UserTable users() {
        return clients.users().get();
    }

    /** An entry has changed who may come in. */
    void users(UserTable changed) {
        clients.users().set(changed);
    }

    /** What is replicated about clients. */
    public Clients clients() {
        return clients;
    }

    /**
     * Whether all members know what the first release did not: commands that wait, the machine's ticks, messages, and users.
     * Thread-safe.
     */
    public boolean allWait() {
        return allWait;
    }

    /** The digest of everything that was applied. */
    public Digest digest() {
        return digest;
    }

    public ReadContext readContext() {
        return readPoint;
    }

    /**
     * Prepares the next read.
     *
     * @param live whether the leader's clock says what is past, or only replicated time
     */
    public void readAtClock(boolean live) {
        readPoint.live = live;
        readPoint.leading = -1;
        readPoint.early = false;
    }

    /** Whether the last read relied on a time that is not in the log yet, so that it has to run again after that. */
    public boolean readEarly() {
        return readPoint.early;
    }

    /** A command of the entry after {@link #index} has run. */
    public void ran(long ofIndex, long nanos) {
        readPoint.index = ofIndex;
        readPoint.nanos = nanos;
    }

    /** All commands of the entry after {@link #index} have run; {@code nanos} is the time of the last one. */
    public void applied(long toIndex, long toTerm, long nanos) {
        index = toIndex;
        term = toTerm;
        stamp = Math.max(stamp, nanos); // Commands that ran again may have moved time on.
        ran(toIndex, stamp);
    }

    public void configured(Configuration to) {
        configuration = to;
        allWait = to.members().isEmpty() || to.protocol() >= 3;
    }

    /**
     * Replaces the instance by a new one, restored from the newest intact snapshot, or empty. Damaged files are set
     * aside. A file that is intact but rejected by the machine is not, as this version of the machine may be at fault.
     *
     * @return the snapshot; null if there is none
     * @throws IOException if the machine or the disk failed; nothing has changed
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
     * Discards the snapshots that cover an entry, so that the machine can be rebuilt from an earlier one. One that covers
     * more than this machine has applied stays: another node has sent it, and the log may already depend on it.
     *
     * @param index the entry
     * @param base the log starts after this entry
     * @return false if there is nothing earlier to start from; then nothing is discarded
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

    @SuppressWarnings("NonAtomicVolatileUpdate") // only written by the machine stage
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
