package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.Replication.set;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.storage.SnapshotFiles;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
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
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Hands what Ratis has committed to the machine, and does not wait until that has applied it. What Ratis writes for itself is an
 * entry without content to the machine, whose entries have no gaps.
 */
final class Applier extends BaseStateMachine {
    /** How far the machine may be behind before Ratis has to wait. */
    private static final long MOST_ENTRIES = 10_000;

    private static final long MOST_BYTES = 64 << 20;

    private final Environment environment;
    private final SnapshotLinks snapshots;
    private final SnapshotFiles files;
    private final Events events;
    private @Nullable ReplicatedMachine machine;
    /** The last entry that the machine was given. Written with the lock, read without. */
    private volatile LogPosition handed = LogPosition.START;

    private long applied;
    /** The last snapshot that Ratis knows of. Only used by its thread that applies. */
    private long told;

    private long bytesBehind;
    private boolean closed;

    /** What else happens in the log. Called in its order. */
    interface Events {
        /**
         * An entry is committed.
         *
         * @param entry as the machine gets it
         * @param proposed what Ratis had; null if it is Ratis's own
         * @return the requests that it carries; null if none of this node's clients
         */
        Request @Nullable [] committed(LogEntry entry, @Nullable Envelope proposed);

        /** Another node leads. */
        void leads(RaftPeerId leader);

        /** The members have changed. */
        void configured();

        /** Ratis can't go on. */
        void failed(Throwable cause);

        /** Entries were skipped, because a snapshot with this configuration has replaced them. */
        void skipped(Configuration configuration);

        /** As {@link Founder#invited}. Not part of the log. */
        String invited(Founder.Invitation invitation);
    }

    Applier(Environment environment, SnapshotFiles files, SnapshotLinks snapshots, Events events) {
        this.environment = environment;
        this.files = files;
        this.snapshots = snapshots;
        this.events = events;
    }

    /** Where the entries go. Called before Ratis starts. */
    void machine(ReplicatedMachine to) {
        machine = to;
        SnapshotFiles.SnapshotInfo newest = files.newest();
        handed = newest == null ? LogPosition.START : newest.position();
        applied = handed.index();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        snapshots.init(storage);
        SnapshotFiles.SnapshotInfo newest = files.newest();
        if (newest != null) {
            setLastAppliedTermIndex(SnapshotLinks.toRatis(newest.position()));
        }
        getLifeCycle().startAndTransition(() -> {});
    }

    /** The leader gives an entry its time and its seed. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        ByteString content = request.getMessage().getContent();
        Envelope entry = Envelope.decode(content);
        Entries.stamped(
                entry.payload(),
                environment.wallNanos(),
                ThreadLocalRandom.current().nextLong());
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(entry.encode())
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        hand(entry);
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** An entry of Ratis's own. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        hand(LogEntryProto.newBuilder().setTerm(term).setIndex(index).build());
        updateLastAppliedTermIndex(term, index);
    }

    private synchronized void hand(LogEntryProto entry) {
        awaitMachine();
        Envelope envelope = envelope(entry);
        LogEntry next = toHuck(entry, envelope);
        Request[] requests = events.committed(next, envelope);
        bytesBehind += next.payload().length;
        handed = new LogPosition(next.index(), next.term());
        set(machine).apply(List.of(next), Collections.singletonList(requests));
    }

    private void awaitMachine() {
        try {
            while (!closed && (handed.index() - applied > MOST_ENTRIES || bytesBehind > MOST_BYTES)) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static @Nullable Envelope envelope(LogEntryProto entry) {
        return entry.hasStateMachineLogEntry()
                ? Envelope.decode(entry.getStateMachineLogEntry().getLogData())
                : null;
    }

    static LogEntry toHuck(LogEntryProto entry, @Nullable Envelope envelope) {
        // Replicated time does not go back, so 0 leaves it as it is.
        byte[] payload = envelope != null && envelope.term() == entry.getTerm() ? envelope.payload() : Entries.noop(0);
        return new LogEntry(entry.getIndex() + 1, entry.getTerm(), payload);
    }

    /** The machine has come this far. */
    synchronized void applied(long index) {
        applied = index;
        if (index >= handed.index()) {
            bytesBehind = 0;
        }
        notifyAll();
    }

    /**
     * Gives the machine once more what follows an entry, after it was rebuilt.
     *
     * @throws IOException if the log does not reach back that far
     */
    synchronized void handAgain(long after, RaftLog log) throws IOException {
        applied = after;
        for (long index = after + 1; index <= handed.index(); index++) {
            LogEntryProto entry = log.get(index - 1);
            if (entry == null) {
                throw new IOException("the log has lost entry " + index + ", which the machine needs again");
            }
            set(machine)
                    .apply(
                            List.of(toHuck(entry, envelope(entry))),
                            Collections.<Request @Nullable []>singletonList(null));
        }
    }

    /** Returns the last entry that the machine was given, and its term. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        LogPosition last = handed;
        return CompletableFuture.completedFuture(Message.valueOf(last.index() + " " + last.term()));
    }

    /** The only request that Ratis hands to a node without asking its cluster; it carries invitations. */
    @Override
    public CompletableFuture<Message> queryStale(Message request, long index) {
        String refusal =
                events.invited(Founder.Invitation.parse(request.getContent().toStringUtf8()));
        return CompletableFuture.completedFuture(Message.valueOf(refusal));
    }

    // ---- snapshots

    /** Ratis drops the log before a snapshot when it hears of it. */
    @Override
    public long takeSnapshot() {
        SnapshotFiles.SnapshotInfo newest = files.newest();
        if (newest == null || newest.position().index() == told) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        told = newest.position().index();
        return told - 1;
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

    /** Ratis has received a snapshot. */
    @Override
    public void reinitialize() throws IOException {
        SnapshotFiles.SnapshotInfo received = snapshots.takeOver();
        LogPosition position = received.position();
        synchronized (this) {
            handed = position;
            bytesBehind = 0;
            applied = position.index();
            events.skipped(received.configuration());
            set(machine).restore(position);
        }
        setLastAppliedTermIndex(SnapshotLinks.toRatis(position));
        getLifeCycle().startAndTransition(() -> {});
    }

    // ---- what else happens

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        events.leads(leader);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        events.configured();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.failed(cause);
    }

    /** Also called when the node stops; then this has no effect. */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean whole) {
        if (whole) {
            events.failed(new IOException("Ratis has stopped; its errors are in the log of the node"));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
        getLifeCycle().checkStateAndClose();
    }
}
