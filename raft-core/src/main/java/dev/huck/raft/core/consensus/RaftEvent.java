package dev.huck.raft.core.consensus;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.entry.TimeOfDay;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An input of the consensus core. All information from outside reaches the core as one of these events, together with
 * the current time.
 */
public sealed interface RaftEvent {

    /** A visitor with one method for each record type, so that the compiler detects a handler that misses a type. */
    interface Handler {
        void on(Tick tick);

        void on(MessageReceived received);

        void on(Propose propose);

        void on(Read read);

        void on(ProcessPaused paused);

        void on(DiskStalled stalled);

        void on(Persisted persisted);

        void on(Synced synced);

        void on(Applied applied);

        void on(StateMachineSuspect distrusted);

        void on(StateMachineRebuilt restarted);

        void on(EntriesRead read);

        void on(SalvagedTailRead read);

        void on(LogRepaired repaired);

        void on(SnapshotSaved saved);

        void on(SnapshotAbandoned abandoned);

        void on(SnapshotIntervalChanged changed);

        void on(CompactionRequested request);

        void on(SnapshotChunkRead chunk);

        void on(SnapshotChunkStored stored);

        void on(ChangeMembers change);

        void on(Recovered recovered);

        void on(TransferLeadership transfer);

        void on(LastResortLeaders leaders);
    }

    /** Calls the handler's method for this record type. */
    void handle(Handler handler);

    /** Lets the consensus core check its timeouts after time has passed. */
    record Tick() implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A message from a peer has arrived.
     *
     * @param message from a peer, already checked for cluster, group and receiver
     */
    record MessageReceived(RaftMessage message) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Clients' commands to be appended to the log, together in one entry.
     *
     * @param batch a number chosen by the caller, repeated in {@link RaftEffect.Proposed} or {@link RaftEffect.Rejected}
     * @param commands at least one
     * @param time the time of day that the node believes
     * @param seed for the state machine's random numbers
     * @param encoded the commands as {@code LogEntryCodec.commands} encodes them, with any timestamp and seed; the core
     *     takes ownership of the array and sets both. Null to have the core encode the commands, which is slow for long
     *     commands
     */
    @SuppressWarnings("ArrayRecordComponent") // events are never compared
    record Propose(long batch, List<Command> commands, TimeOfDay time, long seed, byte @Nullable [] encoded)
            implements RaftEvent {

        /** Creates a proposal at a confirmed time, in nanoseconds since the epoch. */
        public Propose(long batch, List<Command> commands, long wallNanos, long seed, byte @Nullable [] encoded) {
            this(batch, commands, new TimeOfDay(wallNanos, true), seed, encoded);
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Clients ask for linearizable reads.
     *
     * @param batch a number chosen by the caller, repeated in {@link RaftEffect.ReadReady} or {@link RaftEffect.Rejected}
     * @param anywhere whether a node that is not the leader should ask the leader instead of rejecting the reads
     */
    record Read(long batch, boolean anywhere) implements RaftEvent {

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The process was paused for a while, and its monotonic clock may have stopped too. Messages that arrived meanwhile
     * may still be unread.
     */
    record ProcessPaused() implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /** A disk operation of any kind has not completed for longer than {@link Raft#diskTimeoutNanos}. */
    record DiskStalled() implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Every write up to this sequence number counts as durable at the cluster's durability level.
     *
     * @param sequence of {@link RaftEffect.Persist}
     */
    record Persisted(long sequence) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Every write up to this sequence number is synced to disk.
     *
     * @param sequence of {@link RaftEffect.Persist}
     */
    record Synced(long sequence) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The state machine has applied all entries up to this index.
     *
     * @param index the last applied entry
     */
    record Applied(long index) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The state machine's state may be wrong: it applies no entries and answers no reads until
     * {@link StateMachineRebuilt}, which may never come.
     */
    record StateMachineSuspect() implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The state machine was rebuilt from the newest snapshot and needs all entries after it again.
     *
     * @param index what the snapshot covers
     * @param restoreIndex the snapshot index of the latest {@link RaftEffect.RestoreStateMachine} that the state machine had received; 0
     *     for none
     */
    record StateMachineRebuilt(long index, long restoreIndex) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Entries that {@link RaftEffect.ReadEntries} asked for.
     *
     * @param token the same value in request and reply
     * @param entries consecutive; empty if the log no longer has them
     */
    record EntriesRead(long token, List<LogEntry> entries) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The entries from the salvaged tail of a damaged log that {@link RaftEffect.ReadSalvagedTail} asked for.
     *
     * @param token the same value in request and reply
     * @param entries consecutive; empty if the first can't be read
     */
    record SalvagedTailRead(long token, List<LogEntry> entries) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /** {@link RaftEffect.EndLogRepair} was carried out. */
    record LogRepaired() implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A snapshot of this node's own state machine is durable.
     *
     * @param position the last entry that the snapshot covers
     */
    record SnapshotSaved(LogPosition position) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /** The snapshot that {@link RaftEffect.TakeSnapshot} asked for was not taken; the log is kept. */
    record SnapshotAbandoned() implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The snapshot interval has changed with the size of the data.
     *
     * @param bytes the applied payload after which a snapshot is taken
     */
    record SnapshotIntervalChanged(long bytes) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The node is short of disk space, so the log is compacted without keeping its tail.
     *
     * @param keepsFallback whether the entries after the second-newest snapshot stay
     */
    record CompactionRequested(boolean keepsFallback) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A chunk of a snapshot that {@link RaftEffect.ReadSnapshotChunk} asked for.
     *
     * @param peer the same value in request and reply
     * @param stream the same value in request and reply
     * @param position the last entry that the snapshot covers; that of the newest snapshot if the requested one was
     *     deleted
     * @param total the file's length in bytes; 0 if there is no readable snapshot
     * @param offset where the chunk belongs
     */
    record SnapshotChunkRead(long peer, long stream, LogPosition position, long total, long offset, byte[] bytes)
            implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * {@link RaftEffect.StoreSnapshotChunk} was carried out.
     *
     * @param position the last entry that the snapshot covers
     * @param next offset of the chunk that is needed next; 0 to start again
     * @param configuration the snapshot's configuration, once the whole file is verified, durable and published; else
     *     null
     * @param stamp the replicated time of the snapshot's state, once the snapshot is published
     */
    record SnapshotChunkStored(
            LogPosition position, long next, @Nullable Configuration configuration, long stamp) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A request to change the membership.
     *
     * @param request a number chosen by the caller, repeated in {@link RaftEffect.MembershipChangeEnded}
     */
    record ChangeMembers(long request, ConfigurationChange change) implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /** {@link RaftEffect.EndRecovery} was carried out. */
    record Recovered() implements RaftEvent {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /** Names the members that should lead only if no other can: they campaign last, and get no transfer that another can take. */
    record LastResortLeaders(Set<Long> members) implements RaftEvent {

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A request to hand leadership to another node.
     *
     * @param to store id of the voter that is to lead; 0 for the voter with the most up-to-date log
     */
    record TransferLeadership(long to) implements RaftEvent {

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}
