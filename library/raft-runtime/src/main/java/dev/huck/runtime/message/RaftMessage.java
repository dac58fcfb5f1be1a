package dev.huck.runtime.message;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.entry.CommittedTerms;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message of the consensus protocol. {@code from} and {@code to} are store ids, {@code term} is the sender's term.
 */
public sealed interface RaftMessage extends PeerMessage {
    /** A visitor with one method for each record type, so that the compiler detects a handler that misses a type. */
    interface Handler {
        void on(PreVote request);

        void on(PreVoteReply reply);

        void on(RequestVote request);

        void on(VoteReply reply);

        void on(Append append);

        void on(AppendReply reply);

        void on(ServeChunk request);

        void on(ChunkUnavailable answer);

        void on(InstallSnapshot piece);

        void on(SnapshotReply reply);

        void on(TimeoutNow order);

        void on(RecoveryTarget answer);

        void on(RecoveryQuery question);

        void on(RecoveryQueryReply answer);

        void on(FetchEntries request);

        void on(FetchEntriesReply answer);

        void on(ReadIndexRequest request);

        void on(ReadIndexReply reply);
    }

    /** Calls the handler's method for this record type. */
    void handle(Handler handler);

    @Override
    default void handle(PeerMessage.Handler handler) {
        handler.on(this);
    }

    /** @return the sender's store id */
    long from();

    /** @return the receiver's store id */
    long to();

    /** @return the sender's term; in a pre-vote request, the term that it would campaign in */
    long term();

    /**
     * @return whether a receiver in an earlier term first adopts the sender's term (Raft §5.1)
     */
    default boolean advancesTerm() {
        return true;
    }

    /**
     * Asks whether an election could be won, without disturbing the cluster (dissertation §9.6).
     *
     * @param term the term that the sender would campaign in
     * @param last the sender's last entry
     */
    record PreVote(long from, long to, long term, LogPosition last) implements RaftMessage {
        @Override
        public boolean advancesTerm() {
            return false;
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Answers {@link PreVote}. It is a separate message type, so that it is never mistaken for a vote.
     *
     * @param term the requested term if granted, else the sender's own
     * @param granted whether the sender would vote for the receiver
     * @param committed the last entry that the sender knows to be committed, at most at the index of the candidate's
     *     last entry
     */
    record PreVoteReply(long from, long to, long term, boolean granted, LogPosition committed) implements RaftMessage {
        @Override
        public boolean advancesTerm() {
            return !granted;
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Asks for a vote (Raft §5.2).
     *
     * @param last the sender's last entry
     * @param transfer whether the leader itself asked for this election, after giving up its lease
     */
    record RequestVote(long from, long to, long term, LogPosition last, boolean transfer) implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Answers {@link RequestVote}.
     *
     * @param granted whether the vote is given; if so, it is already durable
     */
    record VoteReply(long from, long to, long term, boolean granted) implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The AppendEntries request: carries log entries, or is a heartbeat if it has none (Raft §5.3).
     *
     * @param stream the replication stream: unique per leader, term and restart of the peer's pipeline; repeated in the
     *     reply
     * @param round the leader's newest heartbeat round; repeated in the reply, which confirms that the sender was still
     *     leader after starting that round
     * @param previous the entry before the first
     * @param entries consecutive entries after {@code previous}
     * @param commit the leader's commit index
     * @param applied since version 2 of the protocol: the leader's applied index; null in version 1
     */
    record Append(
            long from,
            long to,
            long term,
            long stream,
            long round,
            LogPosition previous,
            List<LogEntry> entries,
            long commit,
            @Nullable Applied applied)
            implements RaftMessage {

        /**
         * Creates the message as in version 1 of the protocol, without the applied index.
         *
         * @param stream the replication stream
         * @param round the newest round
         * @param previous the entry before the first
         * @param entries consecutive entries
         * @param commit the leader's commit index
         */
        public Append(
                long from,
                long to,
                long term,
                long stream,
                long round,
                LogPosition previous,
                List<LogEntry> entries,
                long commit) {
            this(from, to, term, stream, round, previous, entries, commit, null);
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The applied index of a node's state machine, and a digest of its history. It is informational: the safety of the
     * protocol does not depend on it.
     *
     * @param index the last entry that the state machine has applied
     * @param digest the digest of the history up to that index; 0 if none is kept
     */
    record Applied(long index, long digest) {}

    /**
     * Answers {@link Append}.
     *
     * @param stream the same value in request and reply
     * @param round the same value in request and reply
     * @param accepted whether {@code previous} matched
     * @param match if accepted: the index up to which the sender's log matches the leader's and counts as durable at
     *     the cluster's durability level
     * @param synced the index up to which the matching entries are synced to disk
     * @param hint if not accepted, where the leader should try next: the sender's last entry at or before the conflict
     *     whose term may match
     * @param nonce to be returned in {@link RecoveryTarget}: the sender is recovering, and its entries do not count towards a
     *     commit; 0 if it is not recovering
     * @param applied the sender's applied index, if the leader's last message used version 2; else null
     */
    record AppendReply(
            long from,
            long to,
            long term,
            long stream,
            long round,
            boolean accepted,
            long match,
            long synced,
            LogPosition hint,
            long nonce,
            @Nullable Applied applied)
            implements RaftMessage {

        /**
         * Creates the reply as in version 1 of the protocol, without the applied index.
         *
         * @param stream the same value in request and reply
         * @param round the same value in request and reply
         * @param accepted whether {@code previous} matched
         * @param match the index up to which the logs match
         * @param synced the index up to which the matching entries are synced to disk
         * @param hint where the leader should try next
         * @param nonce the sender's recovery nonce; 0 if it is not recovering
         */
        public AppendReply(
                long from,
                long to,
                long term,
                long stream,
                long round,
                boolean accepted,
                long match,
                long synced,
                LogPosition hint,
                long nonce) {
            this(from, to, term, stream, round, accepted, match, synced, hint, nonce, null);
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The leader's request that a member send a chunk of its newest snapshot to another member. Every snapshot covers
     * only committed entries, so any member's snapshot will do. The receiver of the chunk replies to the leader.
     *
     * @param peer the member that needs the chunk
     * @param stream the replication stream between the leader and that peer
     * @param round the leader's newest round
     * @param position the snapshot that the transfer began with; {@link LogPosition#START} for the newest snapshot
     * @param offset where the chunk begins
     * @param base the index that the snapshot must at least cover: the leader's log begins after it
     */
    record ServeChunk(
            long from,
            long to,
            long term,
            long peer,
            long stream,
            long round,
            LogPosition position,
            long offset,
            long base)
            implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Answers {@link ServeChunk} when no chunk is sent: either there is no readable snapshot that is new enough, or a
     * chunk is already being read for that peer.
     *
     * @param peer the same value in request and reply
     * @param stream the same value in request and reply
     * @param reading true if a chunk is already being read for that peer
     */
    record ChunkUnavailable(long from, long to, long term, long peer, long stream, boolean reading)
            implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A chunk of a snapshot (Raft §7), from the leader or from a member that it asked to
     * {@linkplain ServeChunk send it}.
     *
     * @param leader the leader's store id, to which the receiver replies
     * @param stream the replication stream; repeated in the reply
     * @param round the leader's heartbeat round; repeated in the reply
     * @param position the last entry that the snapshot covers
     * @param total the file's length in bytes
     * @param offset where the chunk belongs
     * @param committed the sender's committed entries, against which the receiver checks its own
     */
    record InstallSnapshot(
            long from,
            long to,
            long term,
            long leader,
            long stream,
            long round,
            LogPosition position,
            long total,
            long offset,
            byte[] bytes,
            CommittedTerms committed)
            implements RaftMessage {
        /** Creates a chunk that says nothing about the sender's committed entries. */
        public InstallSnapshot(
                long from,
                long to,
                long term,
                long leader,
                long stream,
                long round,
                LogPosition position,
                long total,
                long offset,
                byte[] bytes) {
            this(from, to, term, leader, stream, round, position, total, offset, bytes, CommittedTerms.UNKNOWN);
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Answers {@link InstallSnapshot}.
     *
     * @param stream the same value in request and reply
     * @param round the same value in request and reply
     * @param position the same value in request and reply
     * @param next offset of the chunk that the sender needs next
     * @param done whether the sender has all entries that the snapshot covers, from this snapshot or otherwise
     * @param match if done: as in {@link AppendReply}
     * @param nonce as in {@link AppendReply}
     */
    record SnapshotReply(
            long from,
            long to,
            long term,
            long stream,
            long round,
            LogPosition position,
            long next,
            boolean done,
            long match,
            long nonce)
            implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Tells a voter to start an election at once, because the leader is transferring leadership to it (dissertation
     * §3.10).
     */
    record TimeoutNow(long from, long to, long term) implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The leader's answer to a recovery nonce in an {@link AppendReply} or {@link SnapshotReply}. The receiver has
     * recovered once it has synced all entries that the leader had when the nonce arrived.
     *
     * @param nonce the same value in request and reply
     * @param index the leader's last entry when it received the nonce
     */
    record RecoveryTarget(long from, long to, long term, long nonce, long index) implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Asks a voter for its state. A recovering voter that has no contact with a leader sends this message to every
     * voter. It changes no node's term.
     *
     * @param nonce a random number drawn for this round of queries
     */
    record RecoveryQuery(long from, long to, long term, long nonce) implements RaftMessage {
        @Override
        public boolean advancesTerm() {
            return false;
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Answers {@link RecoveryQuery}. Does not change anybody's term.
     *
     * @param nonce the same value in request and reply
     * @param run random number drawn when the sender started
     * @param recovering whether the sender may have lost entries that it acknowledged, or can't restore lost entries
     *     without a leader
     * @param hearsLeader whether the sender is in contact with a leader, or is the leader
     * @param last the sender's last entry
     * @param configuration the sender's current configuration
     */
    record RecoveryQueryReply(
            long from,
            long to,
            long term,
            long nonce,
            long run,
            boolean recovering,
            boolean hearsLeader,
            LogPosition last,
            Configuration configuration)
            implements RaftMessage {
        @Override
        public boolean advancesTerm() {
            return false;
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Asks another node for entries that the sender has lost, while there is no leader. It changes no node's term.
     *
     * @param previous the entry before the first missing one
     * @param known the first entry after the missing ones whose term the sender knows
     */
    record FetchEntries(long from, long to, long term, LogPosition previous, LogPosition known) implements RaftMessage {
        @Override
        public boolean advancesTerm() {
            return false;
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Answers {@link FetchEntries}. Does not change anybody's term.
     *
     * @param previous the same value in request and reply
     * @param holds the request's {@code known} position, if the log that the entries come from contains it; else
     *     {@link LogPosition#START}
     * @param entries the entries after {@code previous}, from a log that holds {@code previous}; empty if the sender
     *     has none
     */
    record FetchEntriesReply(
            long from, long to, long term, LogPosition previous, LogPosition holds, List<LogEntry> entries)
            implements RaftMessage {
        @Override
        public boolean advancesTerm() {
            return false;
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Asks the leader for a read index (dissertation §6.4), on behalf of all reads that are waiting at the sender.
     *
     * @param token drawn at random for each request, so that a reply to an earlier request, even one from before a
     *     restart, is never mistaken for a reply to this one; reused only to repeat a request for the same reads
     */
    record ReadIndexRequest(long from, long to, long term, long token) implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Answers {@link ReadIndexRequest} once a quorum has confirmed the leader in a round that was sent after the
     * request arrived.
     *
     * @param token the same value in request and reply
     * @param index the read index: the reads may be answered once the state machine has applied it
     */
    record ReadIndexReply(long from, long to, long term, long token, long index) implements RaftMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}
