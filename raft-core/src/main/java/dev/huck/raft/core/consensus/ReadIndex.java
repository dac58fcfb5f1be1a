package dev.huck.raft.core.consensus;

import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.message.Message.ReadIndexReply;
import dev.huck.raft.core.message.Message.ReadIndexRequest;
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
    static final int MOST = 4096;

    private final Leader leading;
    private Readers waiting = new Readers();
    private Readers asked = new Readers();
    private long askedRound;
    private long askedIndex;

    /**
     * Reads that wait for a read index: this node's batches, and other nodes with the token of their newest request.
     */
    private static final class Readers {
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
        if (held() < MOST) {
            waiting.batches.add(batch);
        } else {
            leading.raft.outbox.add(new Effect.Rejected(batch, Rejection.BUSY));
        }
    }

    /**
     * Queues another node's request for a read index. Each node has one request in flight at a time, so one slot per
     * node is enough.
     */
    void add(ReadIndexRequest request) {
        if (held() < MOST || waiting.peers.containsKey(request.from())) {
            waiting.peers.put(request.from(), request.token());
        }
    }

    /**
     * Returns the number of pending reads. Reads stay pending until the term's first entry is committed and a quorum
     * has replied, even when their clients have given up.
     */
    int held() {
        return waiting.size() + asked.size();
    }

    /** Whether a heartbeat round for reads is in progress. Reads that arrive now wait for the next round. */
    boolean asks() {
        return !asked.isEmpty();
    }

    /**
     * Starts a heartbeat round for the waiting reads, unless a round is in progress or the term's first entry is not
     * committed yet.
     */
    void flush() {
        if (waiting.isEmpty() || !asked.isEmpty() || !leading.hasOpened()) {
            return;
        }
        Raft raft = leading.raft;
        asked = waiting;
        waiting = new Readers();
        askedIndex = raft.commit;
        askedRound = leading.replication.heartbeat();
        confirm();
    }

    void confirm() {
        if (!asked.isEmpty() && leading.replication.confirmedRound() >= askedRound) {
            Raft raft = leading.raft;
            for (long batch : asked.batches) {
                raft.outbox.add(new Effect.ReadReady(batch, askedIndex));
            }
            asked.peers.forEach(
                    (peer, token) -> raft.send(new ReadIndexReply(raft.self, peer, raft.term, token, askedIndex)));
            // The next round starts at the end of this event-loop iteration and includes the reads that arrive in it.
            asked = new Readers();
        }
    }

    /** Rejects this node's pending reads. Other nodes reject their own reads when they see the new term. */
    void reject() {
        for (Readers readers : List.of(asked, waiting)) {
            for (long batch : readers.batches) {
                leading.raft.outbox.add(new Effect.Rejected(batch, Rejection.NOT_LEADER));
            }
        }
        asked = new Readers();
        waiting = new Readers();
    }
}
