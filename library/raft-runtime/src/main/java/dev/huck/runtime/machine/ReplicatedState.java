package dev.huck.runtime.machine;

import dev.huck.btree.TreeFactory;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.blocking.state.BlockedCommandTable;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.entry.SchemaAnnouncement;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.program.AddedState;
import dev.huck.runtime.pubsub.state.SubscriberCountTable;
import dev.huck.runtime.session.SessionTable;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.user.AclUserTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the current state machine instance, the replicated client state, the applied log position, and whether the
 * state can be trusted. State machine thread only, unless stated otherwise.
 */
public final class ReplicatedState implements CurrentStateMachineHolder {
    private static final Logger LOG = EngineLogger.of(ReplicatedState.class);
    /** The old state is released before a snapshot of this size is restored, as the heap may not hold both states. */
    private static final long LARGE_SNAPSHOT_BYTES = 8L << 20;

    /** The reply to a command with keys that a node has sent to the default group before it knew of the shards. */
    public static final String SHARDED_ERROR =
            "LOADING this node has only just learned that the cluster has shards; nothing was done, try again";

    private final MachineSource machines;
    private final SnapshotStore snapshots;
    private final CurrentReadContext readPoint;
    private volatile Machine machine;
    private volatile int epoch;
    private volatile int restores;
    private volatile @Nullable String outOfServiceError;
    private Consumer<AclUserTable> largeRestoreListener = users -> {};
    private Supplier<@Nullable String> otherRefusal = () -> null;
    private boolean isSuspended;
    private long index;
    private long term;
    private volatile long stamp;
    private long unverifiedUntil;
    private volatile long lastWriteIndex;
    private Configuration configuration = Configuration.EMPTY;

    private boolean allowsBlocking = true;
    private long self;
    private volatile ReplicatedClientState clients = new ReplicatedClientState();
    private final StateDigest digest = new StateDigest();

    /**
     * Creates the state with an empty state machine.
     *
     * @param snapshots the stored snapshots of the state machine
     * @param leaderClock the leader's wall clock, or this node's estimate of that clock; 0 while this node can't submit
     *     writes
     * @param ownClock this node's wall clock
     */
    public ReplicatedState(
            MachineSource machines, SnapshotStore snapshots, LongSupplier leaderClock, LongSupplier ownClock) {
        this.readPoint = new CurrentReadContext(leaderClock, ownClock);
        this.machines = machines;
        this.snapshots = snapshots;
        this.machine = machines.get();
    }

    /** Sets the receiver of the writes that reads {@linkplain ReadContext#propose propose}. */
    public void proposeTo(BiConsumer<Duration, Supplier<Command>> proposals) {
        readPoint.proposals = proposals;
    }

    /** Sets the listener that gets the ACL users of a large snapshot, before the state machine reads the rest. */
    public void onLargeRestore(Consumer<AclUserTable> listener) {
        largeRestoreListener = listener;
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public int epoch() {
        return epoch;
    }

    /** Returns how often the state was replaced by a saved one. Thread-safe. */
    public int restores() {
        return restores;
    }

    /** Returns the error reply for clients while the state can't be trusted; otherwise null. Thread-safe. */
    @Nullable
    public String outOfServiceError() {
        return outOfServiceError;
    }

    /** Sets the thread-safe source of an error for clients, for a state that goes on applying entries. Call before the start. */
    public void refuseClientsWith(Supplier<@Nullable String> error) {
        otherRefusal = error;
    }

    /** Returns the error reply for clients while the state is out of service, or must not be shown; otherwise null. Thread-safe. */
    public @Nullable String refusal() {
        String error = outOfServiceError;
        return error != null ? error : otherRefusal.get();
    }

    /** Sets this replica's store id. Call before the start. */
    public void setSelf(long storeId) {
        self = storeId;
    }

    /** Returns what the log has decided about differing replicas. Thread-safe. */
    public StateChoice choice() {
        return clients.choice().get();
    }

    /** See {@link StateChoice#canChooseIn}. */
    public boolean canChoose() {
        return choice().canChooseIn(configuration);
    }

    boolean choose(Command choice, long entry) {
        return clients.choice().apply(choice, entry, configuration, self);
    }

    /** Whether the state takes part in comparisons. Superseded states must not outvote the chosen one. */
    public boolean isComparable() {
        return outOfServiceError == null && !choice().isSuperseded();
    }

    /** Whether a final choice has dealt with a difference at an index. */
    public boolean isSettled(long differingIndex) {
        return choice().isSuperseded() || differingIndex < choice().index();
    }

    /** Takes the current instance out of service: it serves no more reads and applies no more entries. */
    public void takeOutOfService(String error) {
        outOfServiceError = error;
        isSuspended = false;
    }

    /** Takes an intact instance out of service in the middle of an entry. */
    public void suspend(String error) {
        outOfServiceError = error;
        isSuspended = true;
    }

    /** Whether the instance can {@link #resume}, because nothing has replaced or damaged it since it was suspended. */
    public boolean isSuspended() {
        return isSuspended;
    }

    /** Returns a suspended instance to service. The caller must finish the interrupted entry at once. */
    public void resume() {
        outOfServiceError = null;
        isSuspended = false;
    }

    /** Returns the index of the last completely applied entry. */
    public long index() {
        return index;
    }

    /** Returns the last entry with a command for the state machine, or else that of the loaded snapshot. Thread-safe. */
    public long lastWriteIndex() {
        return lastWriteIndex;
    }

    /** Records that an entry had a command for the state machine. */
    public void written(long entry) {
        lastWriteIndex = entry;
    }

    /** Returns the term of the last completely applied entry. */
    public long term() {
        return term;
    }

    /** Returns the index up to which a replay must get before its state is read or saved; 0 if there is none. */
    public long unverifiedUntil() {
        return unverifiedUntil;
    }

    public void setUnverifiedUntil(long checksumIndex) {
        unverifiedUntil = checksumIndex;
    }

    public LogPosition position() {
        return new LogPosition(index, term);
    }

    public long stamp() {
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
    public BlockedCommandTable blockedCommands() {
        return clients.blockedCommands();
    }

    /** Returns the replicated numbers of pub/sub subscribers. */
    public SubscriberCountTable subscriberCounts() {
        return clients.subscriberCounts();
    }

    /** Whether this is the default group of a cluster with shards, which must neither have nor read keys. */
    public boolean isSharded() {
        return clients.groups().get().isSharded();
    }

    /** Returns the replicated ACL users. */
    public AclUserTable users() {
        return clients.users().get();
    }

    /** Replaces the ACL users with the result of a committed change. */
    void users(AclUserTable changed) {
        clients.users().set(changed);
    }

    /** Returns the replicated sessions, blocked commands and users. */
    public ReplicatedClientState clients() {
        return clients;
    }

    /** Whether a command may block, which it could not in a cluster with a member of the first release. */
    public boolean allowsBlocking() {
        return allowsBlocking;
    }

    /** Returns the digest of all applied entries and their results. */
    public StateDigest digest() {
        return digest;
    }

    public CurrentReadContext readContext() {
        return readPoint;
    }

    /** Lets reads see the feed and the failed writes. */
    public void showToReads(FailedWrites failures) {
        readPoint.records = Optional.of(new LiveReplicaRecords(this, failures));
    }

    /** Records that a command of the entry after {@link #index} has run. */
    public void commandApplied(long ofIndex, long nanos) {
        readPoint.moveTo(ofIndex, nanos);
    }

    /**
     * Records that all commands of the entry after {@link #index} have run; {@code nanos} is the time of the entry's
     * last command.
     */
    public void applied(long toIndex, long toTerm, long nanos) {
        index = toIndex;
        term = toTerm;
        stamp = Math.max(stamp, nanos); // Retried blocked commands may have advanced the time.
        commandApplied(toIndex, stamp);
    }

    /**
     * Records what an entry of commands says about its time. Other entries say nothing, as their leader may not have read a clock.
     *
     * @return null unless the entry corrects or confirms an unconfirmed time
     */
    public @Nullable TimeCorrection advanceTime(byte[] payload) {
        TimeCorrection correction = clients.time().advance(payload, readPoint.appliedNanos());
        readPoint.setLead(clients.time().lead());
        return correction;
    }

    /** Applies a configuration entry. If it raises the version, it may {@linkplain AddedState replace} the instance. */
    @SuppressWarnings({"NonAtomicVolatileUpdate", "ReferenceEquality"
    }) // only the state machine thread writes the field
    public void configured(Configuration to) {
        Machine next = machines.hasOwnStore()
                ? machine
                : AddedState.reset(machine, configuration, to, clients.schemas(), machines::create);
        use(to, next);
        if (next != machine) {
            machines.onReplaced(next);
            machine = next;
            epoch++;
        }
    }

    private void use(Configuration to, Machine instance) {
        configuration = to;
        allowsBlocking = to.members().isEmpty() || to.protocol() >= 3;
        subscriberCounts().onConfiguration(to);
        clients.schemas().onConfiguration(to);
        clients.choice().onConfiguration(to);
        clients.feed().setPeerProtocol(to.protocol());
        AddedState.setVersion(instance, to, clients.schemas());
    }

    /** Applies a member's announcement of its schema. */
    void announced(SchemaAnnouncement announcement) {
        clients.schemas().apply(announcement);
        AddedState.setVersion(machine, configuration, clients.schemas());
    }

    /**
     * Replaces the state machine with a new instance, restored from the newest intact snapshot, or empty if no snapshot
     * exists. Corrupt snapshot files are set aside. An intact file that the state machine rejects is kept, because the
     * fault may lie with this version of the application.
     *
     * <p>A state on disk returns to its last commit unless a snapshot is newer.
     *
     * @throws IOException if the state machine or the disk failed; the current instance must not serve any more
     */
    @SuppressWarnings("ReferenceEquality")
    public void restoreNewest() throws IOException {
        isSuspended = false;
        DiskStateKeeper disk = machines.disk();
        if (disk != null) {
            EngineState loaded = disk.load(snapshots, this::onClientsRestored);
            install(machines.get(), loaded);
            return;
        }
        while (true) {
            SnapshotInfo info = snapshots.newest();
            if (info != null && info.isMarker()) {
                throw new IOException(
                        info.name() + " has no data, because the state was on disk. If the folder of a table"
                                + " store is gone, start with the option --table-store. If the program had a store of its own, start"
                                + " that program, or move the data with a backup");
            }
            if (info != null && info.length() >= LARGE_SNAPSHOT_BYTES) {
                machine.reclaimMemory(); // Its slow consumers would keep the old data beside the new.
                // This empty instance only routes commands. Its reads are routed again, because the epoch changes.
                machine = machines.get();
            }
            Machine loaded = machines.takeLoaded(info);
            Machine fresh = loaded == null ? machines.get() : loaded;
            if (fresh == machine) {
                throw new HuckException.StartFailed(
                        "ERR the supplier returned the same machine twice: it must create a new one each time", null);
            }
            if (info == null) {
                install(fresh, EngineState.initial(TreeFactory.HEAP));
                return;
            }
            ReplicatedClientState[] restored = new ReplicatedClientState[1];
            try {
                snapshots.restore(info, in -> {
                    restored[0] = ReplicatedClientState.read(in, TreeFactory.HEAP);
                    onClientsRestored(info, restored[0]);
                    if (loaded == null) {
                        fresh.restore(in);
                    }
                });
            } catch (CorruptSnapshotException e) {
                LOG.error("{}; setting it aside and using the one before", e.getMessage());
                snapshots.discardBad(info);
                continue;
            }
            install(
                    fresh,
                    new EngineState(info.position(), info.configuration(), info.stamp(), info.digest(), restored[0]));
            return;
        }
    }

    /**
     * Loads a backup into the empty state machine, in order to replay archived entries. Until the node restores the
     * result, a state on disk is committed only as having no state, so a crash leaves nothing that a start would use.
     *
     * @param loader reads the backup's content, which follows the client state, into the state machine
     */
    public void loadForReplay(BackupFile backup, SnapshotStore.SnapshotRestorer loader) throws IOException {
        SnapshotInfo info = backup.info();
        backup.read(in -> {
            ReplicatedClientState restored = ReplicatedClientState.read(in, machines.trees());
            loader.restore(in);
            install(
                    machine,
                    new EngineState(info.position(), info.configuration(), info.stamp(), info.digest(), restored));
        });
        flushReplay();
    }

    /** Ends the open transaction of a state on disk during a {@linkplain #loadForReplay replay}. */
    public void flushReplay() {
        DiskStateKeeper disk = machines.disk();
        if (disk != null) {
            disk.commitAsNoState();
        }
    }

    /** Saves the result of a {@linkplain #loadForReplay replay} as a snapshot, on the calling thread. */
    public SnapshotInfo saveReplay() throws IOException {
        flushReplay();
        return save();
    }

    /** Saves the current state as a snapshot, on the calling thread. */
    SnapshotInfo save() throws IOException {
        Snapshot snapshot = machine.snapshot();
        try {
            return snapshots.save(position(), configuration, stamp, digest.value(), out -> {
                clients.capture().writeTo(out);
                snapshot.writeTo(out);
            });
        } finally {
            snapshot.discard();
        }
    }

    private void onClientsRestored(SnapshotInfo info, ReplicatedClientState restored) {
        if (info.length() >= LARGE_SNAPSHOT_BYTES) {
            largeRestoreListener.accept(restored.users().get());
        }
    }

    /** Returns the keeper of the state on disk; null if the state is in the heap. Thread-safe. */
    public @Nullable DiskStateKeeper disk() {
        return machines.disk();
    }

    /** See {@link MachineSource#hasOwnStore}. Thread-safe. */
    public boolean hasOwnStore() {
        return machines.hasOwnStore();
    }

    /** Returns null unless tables are on disk. Thread-safe. */
    public @Nullable TableStoreMonitor tableStore() {
        DiskStateKeeper disk = disk();
        return disk == null ? null : disk.tableStore();
    }

    public EngineState engineState() {
        return new EngineState(position(), configuration, stamp, digest.value(), clients);
    }

    /** Commits a state on disk. */
    public void commit() {
        try {
            Objects.requireNonNull(disk()).commit(engineState());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Discards the snapshots that include the given entry, so that the state machine can be rebuilt from an earlier
     * snapshot. A snapshot beyond the applied index is kept, because another node has sent it and the log may already
     * depend on it.
     *
     * @param base the index after which this node's log starts
     * @return false if neither an earlier snapshot nor the log allows a rebuild; nothing is discarded then
     */
    public boolean discardSnapshotsFrom(long index, long base) throws IOException {
        DiskStateKeeper disk = machines.disk();
        long committed = disk == null ? 0 : disk.committedIndex();
        long oldest = committed < index ? committed : 0;
        for (SnapshotInfo info : snapshots.all()) {
            if (!info.isMarker() && info.position().index() < index) {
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
        if (disk != null && committed >= index) {
            disk.invalidate();
        }
        return true;
    }

    /** Returns the index of the oldest snapshot after which no write has a version that the program has dropped; 0 for none. */
    public long indexAfterDroppedVersions() {
        int oldest = machine.versions().oldest();
        return snapshots.all().stream()
                .filter(info ->
                        oldest > 1 && !info.isMarker() && info.configuration().machine() >= oldest)
                .mapToLong(info -> info.position().index())
                .min()
                .orElse(0);
    }

    /** Returns the index after the oldest snapshot that includes the given entry; {@link Long#MAX_VALUE} if none does. */
    public long indexAfterSnapshotFrom(long entry) {
        return snapshots.all().stream()
                .mapToLong(info -> info.position().index() + 1)
                .filter(after -> after > entry)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Like {@link #discardSnapshotsFrom}, where the start of the log is unknown. A state on disk has no earlier copy,
     * so it is given up only if the log surely allows the rebuild.
     *
     * @throws IOException if the state on disk includes the entry and can't be rebuilt, or the disk failed
     */
    public void prepareRebuildBefore(long index) throws IOException {
        DiskStateKeeper disk = machines.disk();
        SnapshotInfo newest = snapshots.newest();
        boolean isCommitted = disk != null && disk.committedIndex() >= index;
        if (!discardSnapshotsFrom(
                index, isCommitted && newest != null ? newest.position().index() : 0)) {
            throw new IOException("the state on disk includes a command of entry " + index + " that the members have"
                    + " dropped: empty this node's directory, and start it with --join and --readmit");
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the state machine thread writes the field
    private void install(Machine fresh, EngineState restored) {
        ReplicatedClientState with = restored.clients();
        stamp = 0;
        unverifiedUntil = 0;
        applied(restored.position().index(), restored.position().term(), restored.stamp());
        lastWriteIndex = index;
        clients = with;
        if (machines.hasOwnStore()) {
            with.feed().events().useDiskStateDefault();
        }
        readPoint.setLead(with.time().lead());
        use(restored.configuration(), fresh);
        digest.begin(index, restored.digest());
        machine = fresh;
        epoch++;
        restores++;
        outOfServiceError = null;
    }

    /** Returns the receiver of the state machine's reports for statistics. */
    public ExecutionObserver observer() {
        return readPoint.observer;
    }

    /** Sets whether the next read comes from a client with {@code CLIENT NO-TOUCH}. */
    public void noTouch(boolean isOn) {
        readPoint.isNoTouch = isOn;
    }
}
