package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisReplicator.requireWired;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.SyncedEntries;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Passes the entries that Ratis has committed to Huck's state machine, without waiting until they are applied. Ratis's
 * internal entries are passed on as no-op entries, because the state machine's log must have no gaps.
 */
final class RatisStateMachineAdapter extends BaseStateMachine {
    /** How many entries the state machine may lag behind before Ratis's apply thread blocks. */
    private static final long MAX_UNAPPLIED_ENTRIES = 10_000;

    private static final long MAX_UNAPPLIED_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final RatisReplicatedTime time;
    private final GroupIdentity identity;
    private final RatisSnapshotStorage snapshots;
    private final SnapshotStore files;
    private final LogListener events;
    private final PeerRequestHandler requests;
    /** The members of all configurations that were committed after the snapshot from which this replica started. */
    private final Set<RaftPeerId> pastMembers = ConcurrentHashMap.newKeySet();

    private volatile boolean isOnDisk;
    private volatile long minTerm;
    private volatile @Nullable RaftStorage storage;
    private volatile @Nullable RatisMetadataFiles metadataFiles;
    private @Nullable ReplicatedMachine machine;
    private volatile @Nullable OnDemandSnapshots onDemandSnapshots;
    /** The last entry that was passed to the state machine. Guarded by the lock. */
    private LogPosition lastDelivered = LogPosition.START;

    private long applied;
    /** The index of the last snapshot that was reported to Ratis. Used only by Ratis's apply thread. */
    private long reportedSnapshotIndex;

    private long unappliedBytes;
    private boolean closed;

    /** Receives committed entries and other events of Ratis, in log order. */
    interface LogListener {
        /**
         * Called for each committed entry, before the state machine receives it.
         *
         * @param entry the entry as the state machine receives it
         * @param proposed the proposal stored in Ratis's log; null for an internal entry of Ratis
         * @return the context of this node's proposal; null for any other entry
         */
        @Nullable
        RequestContext committed(LogEntry entry, @Nullable RatisProposalEnvelope proposed);

        /**
         * Called before Ratis opens the log; throws to refuse the start.
         *
         * @param logged the last configuration in the log after the snapshot, committed or not; null if there is none
         */
        void onStarting(@Nullable Configuration logged);

        /** Called when a new leader is known. */
        void onLeaderChanged(RaftPeerId leader);

        /** Called when the cluster's membership has changed. */
        void onMembersChanged();

        /** Called when Ratis has failed and can't continue. */
        void failed(Throwable cause);

        /** Called when a received snapshot with the given configuration has replaced log entries. */
        void onEntriesSkipped(Configuration configuration);

        /**
         * Handles an invitation to join another cluster; see {@link ClusterInvitationHandler#invited}. Invitations are not log entries.
         */
        String invited(ClusterInvitationHandler.Invitation invitation);
    }

    RatisStateMachineAdapter(
            RatisReplicatedTime time,
            GroupIdentity identity,
            SnapshotStore files,
            RatisSnapshotStorage snapshots,
            LogListener events,
            PeerRequestHandler requests) {
        this.requests = requests;
        this.time = time;
        this.identity = identity;
        this.files = files;
        this.snapshots = snapshots;
        this.events = events;
    }

    /** Sets the state machine that receives committed entries. Called before Ratis starts. */
    synchronized void setMachine(ReplicatedMachine to, OnDemandSnapshots itsSnapshots) {
        machine = to;
        isOnDisk = to.program().isOnDisk();
        onDemandSnapshots = itsSnapshots;
        SnapshotStore.SnapshotInfo newest = files.newest();
        lastDelivered = newest == null ? LogPosition.START : newest.position();
        applied = lastDelivered.index();
    }

    /** Makes this replica refuse the leaders of earlier terms. Called before Ratis starts. */
    void startInTerm(long term) {
        minTerm = Math.max(minTerm, term);
    }

    RatisReplicatedTime time() {
        return time;
    }

    /** Returns null until Ratis has opened its storage. */
    @Nullable
    RatisMetadataFiles metadataFiles() {
        return metadataFiles;
    }

    boolean isOnDisk() {
        return isOnDisk;
    }

    /** Whether a configuration in the log after the oldest usable snapshot names the peer. */
    boolean hasBeenMember(RaftPeerId peer) {
        return pastMembers.contains(peer);
    }

    /** Unlocks Ratis's folder after a failed start, which Ratis does not. */
    void unlockStorage() throws IOException {
        RaftStorage opened = storage;
        if (opened != null) {
            opened.close();
        }
    }

    OnDemandSnapshots onDemandSnapshots() {
        return requireWired(onDemandSnapshots);
    }

    private long newestSnapshotIndex() {
        SnapshotStore.SnapshotInfo newest = files.newest();
        return newest == null ? 0 : newest.position().index();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        this.storage = storage;
        metadataFiles = RatisMetadataFiles.install(storage, failure -> {
            // During the start, the exception itself ends the replica.
            if (getLifeCycleState() != LifeCycle.State.NEW) {
                events.failed(failure);
            }
        });
        if (minTerm > 0 && storage.getMetadataFile().getMetadata().getTerm() < minTerm) {
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(minTerm, null));
        }
        snapshots.init(storage);
        RatisLogRecovery.alignWithState(storage, server.getProperties(), newestSnapshotIndex());
        SnapshotStore.SnapshotInfo newest = files.newest();
        // A restored backup has term 0. A joining node may stop between its first snapshot and its first configuration.
        boolean hasStoredMembers = identity.origin() == NodeIdentityFile.JoinMode.CREATED
                && newest != null
                && newest.position().term() > 0;
        RatisLogRecovery.requireMembers(storage, server.getProperties(), hasStoredMembers);
        AtomicReference<@Nullable Configuration> last = new AtomicReference<>();
        RatisLogRecovery.readAfter(storage, server.getProperties(), newestSnapshotIndex(), entry -> {
            if (LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION) {
                last.set(LogEntryCodec.configuration(entry.index(), entry.payload()));
            } else if (SyncedEntries.changesUsers(entry.payload())
                    && entry.index() > requireWired(machine).appliedIndex()) {
                requireWired(machine).previewUsers(entry);
            }
        });
        events.onStarting(last.get());
        if (newest != null) {
            setLastAppliedTermIndex(RatisSnapshotStorage.toRatis(newest.position()));
        }
        getLifeCycle().startAndTransition(() -> {});
    }

    /** On the leader, stamps a proposed entry with the current time and a random seed. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        ByteString content = request.getMessage().getContent();
        RatisProposalEnvelope entry = RatisProposalEnvelope.decode(content);
        time.stamp(entry.payload());
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(entry.encode())
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        deliver(entry);
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** Called by Ratis when one of its internal entries is committed. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        deliver(LogEntryProto.newBuilder().setTerm(term).setIndex(index).build());
        updateLastAppliedTermIndex(term, index);
    }

    private synchronized void deliver(LogEntryProto entry) {
        awaitMachine();
        RatisProposalEnvelope envelope = envelope(entry);
        LogEntry next = toHuckEntry(entry, envelope);
        time.onCommitted(next.payload());
        RequestContext context = events.committed(next, envelope);
        unappliedBytes += next.payload().length;
        lastDelivered = new LogPosition(next.index(), next.term());
        if (!closed) {
            requireWired(machine).apply(List.of(next), Collections.singletonList(context));
        }
    }

    /** Ends the delivery of entries. Otherwise Ratis, while it stops, may wait forever for a closed state machine. */
    synchronized void stopDelivery() {
        closed = true;
        time.stop();
        notifyAll();
    }

    private void awaitMachine() {
        try {
            while (!closed
                    && (lastDelivered.index() - applied > MAX_UNAPPLIED_ENTRIES
                            || unappliedBytes > MAX_UNAPPLIED_BYTES)) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static @Nullable RatisProposalEnvelope envelope(LogEntryProto entry) {
        return entry.hasStateMachineLogEntry()
                ? RatisProposalEnvelope.decode(entry.getStateMachineLogEntry().getLogData())
                : null;
    }

    static LogEntry toHuckEntry(LogEntryProto entry, @Nullable RatisProposalEnvelope envelope) {
        // Replicated time never moves backwards, so a timestamp of 0 leaves it unchanged.
        byte[] payload =
                envelope != null && envelope.term() == entry.getTerm() ? envelope.payload() : LogEntryCodec.noop(0);
        return new LogEntry(entry.getIndex() + 1, entry.getTerm(), payload);
    }

    /** Records that the state machine has applied the log up to the given index. */
    synchronized void applied(long index) {
        applied = index;
        if (index >= lastDelivered.index()) {
            unappliedBytes = 0;
        }
        notifyAll();
    }

    /**
     * Passes the entries after the given index to the state machine again, after the state machine was rebuilt.
     *
     * @throws IOException if the log no longer holds those entries
     */
    synchronized void redeliver(long after, RaftLog log) throws IOException {
        applied = requireWired(machine).appliedIndex();
        for (long index = after + 1; index <= lastDelivered.index(); index++) {
            LogEntryProto entry = log.get(index - 1);
            if (entry == null) {
                if (index <= newestSnapshotIndex() || getLifeCycleState() == LifeCycle.State.PAUSED) {
                    continue; // The state machine has passed the entry meanwhile, or will load a newer snapshot.
                }
                throw new IOException("the log has lost entry " + index + ", which the machine needs again");
            }
            requireWired(machine)
                    .apply(
                            List.of(toHuckEntry(entry, envelope(entry))),
                            Collections.<@Nullable RequestContext>singletonList(null));
        }
    }

    /** Answers a Ratis read, which is sent only for its side effect. Clients' reads never get here. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /**
     * Handles invitations and the requests of {@link PeerRequestHandler}. They are sent as stale reads, the only requests that Ratis
     * delivers to a node without consulting its cluster.
     */
    @Override
    public CompletableFuture<Message> queryStale(Message request, long index) {
        Message answer = requests.answer(request);
        if (answer != null) {
            return CompletableFuture.completedFuture(answer);
        }
        String refusal = events.invited(
                ClusterInvitationHandler.Invitation.parse(request.getContent().toStringUtf8()));
        return CompletableFuture.completedFuture(Message.valueOf(refusal));
    }

    // ---- snapshots

    /** Reports the newest snapshot to Ratis, which then purges the log entries that the snapshot covers. */
    @Override
    public long takeSnapshot() {
        long newest = newestSnapshotIndex();
        if (newest <= reportedSnapshotIndex) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        reportedSnapshotIndex = newest;
        return reportedSnapshotIndex - 1;
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** Restores the state machine from a snapshot that Ratis has received from the leader. */
    @Override
    public void reinitialize() throws IOException {
        SnapshotStore.SnapshotInfo received;
        try {
            received = snapshots.importReceived();
        } catch (IOException | RuntimeException e) {
            events.failed(e); // Ratis closes the replica without a notification.
            throw e;
        }
        LogPosition position = received.position();
        synchronized (this) {
            lastDelivered = position;
            unappliedBytes = 0;
            applied = position.index();
            time.onSnapshotReceived(received.stamp());
            events.onEntriesSkipped(received.configuration());
            requireWired(machine).restore(position);
        }
        setLastAppliedTermIndex(RatisSnapshotStorage.toRatis(position));
        getLifeCycle().startAndTransition(() -> {});
    }

    // ---- other notifications from Ratis

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        events.onLeaderChanged(leader);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        try {
            requireWired(metadataFiles).copyConfiguration(term, index, members);
        } catch (IOException e) {
            events.failed(e);
            // A snapshot after this entry would purge it from the log. An exception could keep Ratis from closing.
            stopDelivery();
        }
        Stream.of(members.getPeersList(), members.getOldPeersList(), members.getListenersList())
                .flatMap(List::stream)
                .forEach(peer -> pastMembers.add(RaftPeerId.valueOf(peer.getId())));
        events.onMembersChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.failed(cause);
    }

    /**
     * Reports a failure if Ratis has stopped by itself. During a normal shutdown of the node the report has no effect.
     */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean whole) {
        if (whole) {
            events.failed(new IOException("Ratis has stopped; its errors are in the log of the node"));
        }
    }

    @Override
    public synchronized void close() {
        stopDelivery();
        getLifeCycle().checkStateAndClose();
    }
}
