package dev.huck.raft.core.consensus;

import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage.ReadIndexReply;
import dev.huck.runtime.message.RaftMessage.ReadIndexRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Linearizable reads on a node that is not the leader. The node asks the leader for a read index, with one request for
 * all waiting reads. A request belongs to one leader in one term, and its reads are rejected when the leader or term
 * changes. A lost request is sent again unchanged, so its reply, however late, was confirmed after every read that it
 * serves had arrived.
 */
final class FollowerReads {
    private final Raft raft;
    private List<Long> waiting = new ArrayList<>();
    private List<Long> requested = new ArrayList<>();
    private long token;
    private long askedTerm;
    private long askedLeader;
    private long retryAt;

    FollowerReads(Raft raft) {
        this.raft = raft;
    }

    void add(long batch) {
        if (pendingCount() < ReadIndex.MAX_PENDING_READS) {
            waiting.add(batch);
        } else {
            raft.outbox.add(new RaftEffect.Rejected(batch, RejectionReason.BUSY));
        }
    }

    /**
     * Returns the number of pending reads. Reads stay pending as long as the leader sends heartbeats but does not
     * reply.
     */
    int pendingCount() {
        return waiting.size() + requested.size();
    }

    /**
     * At the end of an event-loop iteration, requests a read index for the waiting reads, or rejects them if there is
     * no leader to ask.
     */
    void flush() {
        if (requested.isEmpty() && waiting.isEmpty()) {
            return;
        }
        if (raft.leader == 0 || raft.isLeading()) {
            requested = reject(requested);
            waiting = reject(waiting);
            return;
        }
        if (askedTerm != raft.term || askedLeader != raft.leader) {
            requested = reject(requested);
        }
        if (requested.isEmpty() && !waiting.isEmpty()) {
            requested = waiting;
            waiting = new ArrayList<>();
            askedTerm = raft.term;
            askedLeader = raft.leader;
            token = raft.random.nextLong();
            sendRequest();
        }
    }

    private List<Long> reject(List<Long> batches) {
        for (long batch : batches) {
            raft.outbox.add(new RaftEffect.Rejected(batch, RejectionReason.NOT_LEADER));
        }
        return new ArrayList<>();
    }

    private void sendRequest() {
        retryAt = raft.now + raft.settings().heartbeatNanos();
        raft.send(new ReadIndexRequest(raft.self, askedLeader, askedTerm, token));
    }

    void tick() {
        if (!requested.isEmpty() && raft.now >= retryAt) {
            sendRequest();
        }
    }

    long deadline() {
        return requested.isEmpty() ? Long.MAX_VALUE : retryAt;
    }

    void answered(ReadIndexReply reply) {
        if (requested.isEmpty() || reply.token() != token || reply.term() != askedTerm) {
            return; // A reply to an earlier request: its read index was confirmed before these reads arrived.
        }
        for (long batch : requested) {
            raft.outbox.add(new RaftEffect.ReadReady(batch, reply.index()));
        }
        requested = new ArrayList<>();
    }
}
