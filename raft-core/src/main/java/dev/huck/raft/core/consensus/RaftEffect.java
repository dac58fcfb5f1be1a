package dev.huck.raft.core.consensus;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An output of the consensus core: an action, such as a write or a message, that the node has to carry out. Effects are
 * carried out in the order in which the core returns them.
 */
public sealed interface RaftEffect {

    /** A visitor with one method for each record type, so that the compiler detects a handler that misses a type. */
    interface Handler {
        void on(Persist write);

        void on(Send send);

        void on(SendAfterPersist send);

        void on(Apply apply);

        void on(ReadEntries read);

        void on(ReadSalvagedTail read);

        void on(EndLogRepair end);

        void on(Proposed proposed);

        void on(Rejected rejected);

        void on(ReadReady ready);

        void on(RoleChanged changed);

        void on(ConfigurationChanged changed);

        void on(MembershipChangeEnded changed);

        void on(TakeSnapshot take);

        void on(ReadSnapshotChunk read);

        void on(StoreSnapshotChunk store);

        void on(RestoreStateMachine restore);

        void on(EndRecovery end);

        void on(RecoveryWaiting waits);

        void on(DataLossAccepted givenUp);
    }

    /** Calls the handler's method for this record type. */
    void handle(Handler handler);

    /**
     * Writes to disk, in this order: hard state (synced), log reset, truncation, entries, compaction. All writes are
     * carried out in sequence.
     *
     * @param sequence the write's number, counting from 1; repeated in {@link RaftEvent.Persisted} and {@link RaftEvent.Synced}
     * @param hardState to be synced before anything after it; null if unchanged
     * @param reset the position after which the emptied log starts again; null for no reset
     * @param truncateFrom first entry to drop from the end; 0 for none
     * @param entries to append; may be empty
     * @param compactThrough last entry to drop from the front; 0 for none
     * @param mustSync whether this write, and all before it, must be synced before it counts, at every durability level
     */
    record Persist(
            long sequence,
            @Nullable HardState hardState,
            @Nullable LogPosition reset,
            long truncateFrom,
            List<LogEntry> entries,
            long compactThrough,
            boolean mustSync)
            implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /** Sends a message now. */
    record Send(RaftMessage message) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /** Sends a message once the given write counts as durable; the message is dropped if the node stops before then. */
    record SendAfterPersist(long sequence, RaftMessage message) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Applies committed entries, which directly follow the entries applied before; answered by {@link RaftEvent.Applied}.
     *
     * @param entries at least one
     */
    record Apply(List<LogEntry> entries) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reads entries from the log store, after all earlier writes; answered by {@link RaftEvent.EntriesRead}.
     *
     * @param token the same value in request and reply
     * @param from index of the first
     * @param maxBytes stop after this many bytes of payload; at least one entry
     */
    record ReadEntries(long token, long from, long maxBytes) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reads entries from the salvaged tail of a damaged log; answered by {@link RaftEvent.SalvagedTailRead}.
     *
     * @param token the same value in request and reply
     * @param from index of the first
     * @param maxBytes stop after this many bytes of payload; at least one entry
     */
    record ReadSalvagedTail(long token, long from, long maxBytes) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Syncs the log, which is complete again, and then deletes the salvaged tail of the damaged log. Answered by
     * {@link RaftEvent.LogRepaired}.
     */
    record EndLogRepair() implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reports that a batch of commands was appended to the log and is not yet committed.
     *
     * @param batch the batch number given in {@link RaftEvent.Propose}
     * @param position the position of the batch's entry
     */
    record Proposed(long batch, LogPosition position) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A batch of commands or reads was rejected.
     *
     * @param batch the batch number given in {@link RaftEvent.Propose} or {@link RaftEvent.Read}
     */
    record Rejected(long batch, RejectionReason reason) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reports that a batch of reads may be answered once the state machine has applied the read index.
     *
     * @param batch the batch number given in {@link RaftEvent.Read}
     */
    record ReadReady(long batch, long index) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reports that this node's role, its term or the known leader has changed.
     *
     * @param leader store id of the leader; 0 if unknown
     */
    record RoleChanged(Role role, long term, long leader) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reports a new current configuration. A configuration takes effect when it is appended, not when it is committed.
     */
    record ConfigurationChanged(Configuration configuration) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A change of membership has ended.
     *
     * @param request the request number given in {@link RaftEvent.ChangeMembers}
     * @param reason why the change was refused; null when it is committed
     * @param outcomeKnown false when leadership was lost before the outcome was known
     * @param unfit the recovering or unresponsive voters because of which the change was refused; otherwise empty
     */
    record MembershipChangeEnded(
            long request, @Nullable RejectionReason reason, boolean outcomeKnown, List<Member> unfit)
            implements RaftEffect {
        MembershipChangeEnded(long request, @Nullable RejectionReason reason, boolean outcomeKnown) {
            this(request, reason, outcomeKnown, List.of());
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Captures and saves a snapshot of the state machine; answered by {@link RaftEvent.SnapshotSaved} or
     * {@link RaftEvent.SnapshotAbandoned}.
     */
    record TakeSnapshot() implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reads a chunk of the newest snapshot; answered by {@link RaftEvent.SnapshotChunkRead}.
     *
     * @param stream the replication stream that the transfer belongs to
     * @param position the snapshot that the transfer began with; {@link LogPosition#START} for the newest snapshot
     * @param offset where to begin
     */
    record ReadSnapshotChunk(long peer, long stream, LogPosition position, long offset) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Stores a chunk of a snapshot that a leader sent; answered by {@link RaftEvent.SnapshotChunkStored}. After the last chunk, the
     * node verifies, syncs and publishes the whole file. Until then the node can still start from its earlier state.
     *
     * @param position the last entry that the snapshot covers
     * @param total the file's length in bytes
     * @param offset where the chunk belongs
     */
    record StoreSnapshotChunk(LogPosition position, long total, long offset, byte[] bytes) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Restores the state machine from the published snapshot. The next entries to be applied follow that snapshot.
     *
     * @param position the last entry that the snapshot covers
     */
    record RestoreStateMachine(LogPosition position) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Syncs everything written so far, then records that this node is no longer recovering. It is carried out in
     * sequence with the writes, and answered by {@link RaftEvent.Recovered}.
     */
    record EndRecovery() implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reports that this node is recovering from a possible data loss and has no contact with a leader.
     *
     * @param silent voters that have not answered
     */
    record RecoveryWaiting(DataLossCause loss, List<Long> silent) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Reports that so many voters lost power that the entries they had acknowledged can't be determined. The voters
     * then elect the node with the most up-to-date log anyway, and entries that no log contains are lost.
     *
     * @param best the position at which the most up-to-date log ends
     */
    record DataLossAccepted(LogPosition best) implements RaftEffect {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}
