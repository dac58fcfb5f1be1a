package dev.huck.raft.core.consensus;

import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.message.Message.ReadIndexReply;
import dev.huck.raft.core.message.Message.ReadIndexRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Linearizable reads on a node that is not the leader. The node asks the leader for a read index, with one request for
 * all waiting reads. A request belongs to one leader in one term, and its reads are rejected when the leader or term
 * changes. A lost request is sent again unchanged, so its reply, however late, was confirmed after every read that it
 * serves had arrived.
 */
final class RemoteReads {
    private final Raft raft;
    private List<Long> waiting = new ArrayList<>();
    private List<Long> asked = new ArrayList<>();
    private long token;
    private long askedTerm;
    private long askedLeader;
    private long againAt;

    RemoteReads(Raft raft) {
        this.raft = raft;
    }

    void add(long batch) {
        if (held() < ReadIndex.MOST) {
            waiting.add(batch);
        } else {
            raft.outbox.add(new Effect.Rejected(batch, Rejection.BUSY));
        }
    }

    /**
     * Returns the number of pending reads. Reads stay pending as long as the leader sends heartbeats but does not
     * reply.
     */
    int held() {
        return waiting.size() + asked.size();
    }

    /**
     * At the end of an event-loop iteration, requests a read index for the waiting reads, or rejects them if there is
     * no leader to ask.
     */
    void flush() {
        if (asked.isEmpty() && waiting.isEmpty()) {
            return;
        }
        if (raft.leader == 0 || raft.isLeading()) {
            asked = reject(asked);
            waiting = reject(waiting);
            return;
        }
        if (askedTerm != raft.term || askedLeader != raft.leader) {
            asked = reject(asked);
        }
        if (asked.isEmpty() && !waiting.isEmpty()) {
            asked = waiting;
            waiting = new ArrayList<>();
            askedTerm = raft.term;
            askedLeader = raft.leader;
            token = raft.random.nextLong();
            ask();
        }
    }

    private List<Long> reject(List<Long> batches) {
        for (long batch : batches) {
            raft.outbox.add(new Effect.Rejected(batch, Rejection.NOT_LEADER));
        }
        return new ArrayList<>();
    }

    private void ask() {
        againAt = raft.now + raft.settings().heartbeatNanos();
        raft.send(new ReadIndexRequest(raft.self, askedLeader, askedTerm, token));
    }

    void tick() {
        if (!asked.isEmpty() && raft.now >= againAt) {
            ask();
        }
    }

    long deadline() {
        return asked.isEmpty() ? Long.MAX_VALUE : againAt;
    }

    void answered(ReadIndexReply reply) {
        if (asked.isEmpty() || reply.token() != token || reply.term() != askedTerm) {
            return; // A reply to an earlier request: its read index was confirmed before these reads arrived.
        }
        for (long batch : asked) {
            raft.outbox.add(new Effect.ReadReady(batch, reply.index()));
        }
        asked = new ArrayList<>();
    }
}
