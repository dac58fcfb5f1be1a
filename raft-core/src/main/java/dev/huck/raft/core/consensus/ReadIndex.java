package dev.huck.raft.core.consensus;

import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage.ReadIndexReply;
import dev.huck.runtime.message.RaftMessage.ReadIndexRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Linearizable reads without writing to the log (dissertation §6.4). A read waits until a quorum has confirmed, in a
 * round of heartbeats sent after the read arrived, that this node still leads. One round serves all waiting reads,
 * including those of other nodes. Rounds are numbered by the leader, never by the caller.
 */
final class ReadIndex {
    /**
     * The maximum number of pending reads. Beyond that, this node's clients get a busy error, and other nodes repeat
     * their requests.
     */
    static final int MAX_PENDING_READS = 4096;

    private final Leader leading;
    private PendingReads waiting = new PendingReads();
    private PendingReads confirming = new PendingReads();
    private long askedRound;
    private long askedIndex;

    /**
     * Reads that wait for a read index: this node's batches, and other nodes with the token of their newest request.
     */
    private static final class PendingReads {
        final List<Long> batches = new ArrayList<>();
        final Map<Long, Long> peers = new LinkedHashMap<>();

        int size() {
            return batches.size() + peers.size();
        }

        boolean isEmpty() {
            return size() == 0;
        }
    }

    ReadIndex(Leader leading) {
        this.leading = leading;
    }

    void add(long batch) {
        if (pendingCount() < MAX_PENDING_READS) {
            waiting.batches.add(batch);
        } else {
            leading.raft.outbox.add(new RaftEffect.Rejected(batch, RejectionReason.BUSY));
        }
    }

    /**
     * Queues another node's request for a read index. Each node has one request in flight at a time, so one slot per
     * node is enough.
     */
    void add(ReadIndexRequest request) {
        if (pendingCount() < MAX_PENDING_READS || waiting.peers.containsKey(request.from())) {
            waiting.peers.put(request.from(), request.token());
        }
    }

    /**
     * Returns the number of pending reads. Reads stay pending until the term's first entry is committed and a quorum
     * has replied, even when their clients have given up.
     */
    int pendingCount() {
        return waiting.size() + confirming.size();
    }

    /** Whether a heartbeat round for reads is in progress. Reads that arrive now wait for the next round. */
    boolean isConfirming() {
        return !confirming.isEmpty();
    }

    /**
     * Starts a heartbeat round for the waiting reads, unless a round is in progress or the term's first entry is not
     * committed yet.
     */
    void flush() {
        if (waiting.isEmpty() || !confirming.isEmpty() || !leading.hasCommittedInTerm()) {
            return;
        }
        Raft raft = leading.raft;
        confirming = waiting;
        waiting = new PendingReads();
        askedIndex = raft.commit;
        askedRound = leading.replication.heartbeat();
        confirm();
    }

    void confirm() {
        if (!confirming.isEmpty() && leading.replication.confirmedRound() >= askedRound) {
            Raft raft = leading.raft;
            for (long batch : confirming.batches) {
                raft.outbox.add(new RaftEffect.ReadReady(batch, askedIndex));
            }
            confirming.peers.forEach(
                    (peer, token) -> raft.send(new ReadIndexReply(raft.self, peer, raft.term, token, askedIndex)));
            // The next round starts at the end of this event-loop iteration and includes the reads that arrive in it.
            confirming = new PendingReads();
        }
    }

    /** Rejects this node's pending reads. Other nodes reject their own reads when they see the new term. */
    void reject() {
        for (PendingReads readers : List.of(confirming, waiting)) {
            for (long batch : readers.batches) {
                leading.raft.outbox.add(new RaftEffect.Rejected(batch, RejectionReason.NOT_LEADER));
            }
        }
        confirming = new PendingReads();
        waiting = new PendingReads();
    }
}
