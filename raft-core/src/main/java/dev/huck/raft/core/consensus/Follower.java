package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.ChunkUnavailable;
import dev.huck.runtime.message.RaftMessage.InstallSnapshot;
import dev.huck.runtime.message.RaftMessage.ServeChunk;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The follower role: replicates a leader's log, or waits for a leader. A learner has the same role but never starts an
 * election (Raft §5.2, §5.3).
 */
final class Follower implements RoleState {
    private final Raft raft;
    private long electionAt;
    /** Whether the process was paused since this follower last heard from its leader or voted. */
    private boolean wasPaused;
    /** The index up to which this log is known to match the current leader's log, which is only ever appended to. */
    private long verifiedIndex;

    private long stream;
    private long round;
    /**
     * The replication stream in which the logs did not match. Nothing more is acknowledged in that stream, or the
     * leader would continue from the mismatch.
     */
    private long rejectedStream = -1;

    private boolean owesReply;
    /** Whether replies report the applied index, which they do after a heartbeat. */
    private boolean reportsApplied;

    private @Nullable InstallSnapshot installing;
    private boolean storing;
    /** Requests for snapshot chunks that are being read for other nodes, keyed by the receiver's store id. */
    private final TreeMap<Long, ServeChunk> serving = new TreeMap<>();

    Follower(Raft raft) {
        this.raft = raft;
        this.electionAt = raft.now + raft.randomElectionTimeout();
    }

    void postponeElection() {
        wasPaused = false;
        electionAt = raft.now + raft.randomElectionTimeout();
    }

    /**
     * Postpones the election by one heartbeat interval after a process pause, because heartbeats may still be unread;
     * but only once in a row.
     */
    void paused() {
        if (!wasPaused) {
            wasPaused = true;
            electionAt = Math.max(electionAt, raft.now + raft.settings().heartbeatNanos());
        }
    }

    @Override
    public void tick() {
        if (raft.now < deadline()) {
            return;
        }
        postponeElection();
        if (raft.mayCampaign()) {
            raft.campaign(false);
        } else {
            raft.leader = 0; // Clients must not be redirected to a leader that is gone.
            raft.recovery.queryVoters();
        }
    }

    @Override
    public long deadline() {
        return raft.largeEntryGrace.extendDeadline(electionAt);
    }

    void append(Append append) {
        postponeElection();
        reportsApplied = append.applied() != null;
        // A delayed message must not lower the newest known stream or round.
        stream = Math.max(stream, append.stream());
        round = Math.max(round, append.round());
        RaftLog log = raft.log;
        LogPosition previous = append.previous();
        if (previous.index() < log.base().index()) {
            checkAgainstCommittedTerm(previous.index(), previous.term());
        }
        // Entries before the log's base are committed on this node, so they match the leader's entries.
        boolean matches = previous.index() < log.base().index() || log.contains(previous);
        if (!matches) {
            rejectedStream = append.stream();
            reply(false, log.conflictHint(previous));
            return;
        }
        rejectedStream = append.stream() == rejectedStream ? -1 : rejectedStream;
        boolean wrote = false;
        for (LogEntry entry : append.entries()) {
            if (entry.index() <= log.base().index()) {
                checkAgainstCommittedTerm(entry.index(), entry.term());
                continue;
            }
            if (entry.index() <= log.lastIndex()) {
                if (log.termAt(entry.index()) == entry.term()) {
                    continue;
                }
                raft.truncateLog(entry.index());
            }
            raft.appendToLog(entry);
            wrote = true;
        }
        verifiedIndex =
                Math.max(verifiedIndex, previous.index() + append.entries().size());
        raft.commitTo(Math.max(raft.commit, Math.min(append.commit(), verifiedIndex)));
        // Entries are acknowledged once they are durable; a heartbeat is answered at once, so that a slow disk does not
        // look like a lost connection.
        owesReply |= !wrote;
    }

    /**
     * Checks the leader's term at an index that this node has committed, and may have compacted. The term at the log's
     * base is known. Terms never decrease within a log, so a term above that of the last committed entry also proves a
     * conflict.
     */
    private void checkAgainstCommittedTerm(long index, long term) {
        if (index == raft.log.base().index() && term != raft.log.base().term()) {
            throw new Raft.CommittedEntriesLost(raft, index);
        }
        if (raft.log.knowsTerm(raft.commit) && term > raft.log.termAt(raft.commit)) {
            throw new Raft.CommittedEntriesLost(raft, index);
        }
    }

    void persisted() {
        if (raft.leader != 0) {
            owesReply = true;
        }
    }

    void flush() {
        if (raft.leader != 0) {
            raft.recovery.verified(verifiedIndex);
        }
        if (owesReply && stream != rejectedStream) {
            reply(true, LogPosition.START);
        }
        owesReply = false;
    }

    private void reply(boolean accepted, LogPosition hint) {
        RaftLog log = raft.log;
        raft.send(new AppendReply(
                raft.self,
                raft.leader,
                raft.term,
                stream,
                round,
                accepted,
                accepted ? Math.min(verifiedIndex, log.persisted()) : 0,
                Math.min(verifiedIndex, log.synced()),
                hint,
                raft.recovery.nonce(),
                reportsApplied ? raft.applyScheduler.appliedReport() : null));
    }

    void install(InstallSnapshot install) {
        postponeElection();
        stream = Math.max(stream, install.stream());
        round = Math.max(round, install.round());
        checkAgainstCommittedEntries(install);
        installing = install;
        if (install.position().index() <= raft.commit) {
            // Never install a snapshot that covers only entries that this node has already committed.
            CoverageMark.SNAPSHOT_ALREADY_COMMITTED.reach();
            sendSnapshotReply(install, 0, true);
        } else if (!storing && raft.outbox.hardStateIsDurable()) {
            // The term must be durable before a snapshot chunk of that term is stored. Otherwise the chunk is ignored,
            // and the leader sends it again.
            storing = true;
            raft.outbox.add(new RaftEffect.StoreSnapshotChunk(
                    install.position(), install.total(), install.offset(), install.bytes()));
        }
    }

    /** A snapshot replaces the log without the comparison of an append, so the sender's terms must confirm the committed entries. */
    private void checkAgainstCommittedEntries(InstallSnapshot install) {
        long index = raft.lastKnownCommitted();
        LogPosition position = install.position();
        if (raft.log.termsThrough(index).contradicts(position)) {
            throw new Raft.CommittedEntriesLost(raft, position.index());
        }
        LogPosition own = new LogPosition(index, raft.log.termAt(index));
        if (install.committed().contradicts(own)) {
            throw new Raft.CommittedEntriesLost(raft, index);
        }
        CoverageMark.SNAPSHOT_CONFIRMS_EARLIER_TERM.reachIf(index > 0
                && own.term() < position.term()
                && !install.committed().ends().isEmpty());
    }

    /** Returns the committed terms of the member that has sent a snapshot. */
    CommittedTerms termsSentWith(LogPosition snapshot) {
        return installing != null && installing.position().equals(snapshot)
                ? installing.committed()
                : CommittedTerms.UNKNOWN;
    }

    void chunkStored(LogPosition position, long next, boolean complete) {
        storing = false;
        if (complete) {
            verifiedIndex = Math.max(verifiedIndex, position.index());
        }
        if (installing != null && installing.position().equals(position)) {
            sendSnapshotReply(installing, next, complete || position.index() <= raft.commit);
        }
    }

    /**
     * Reads a snapshot chunk for another node, one chunk at a time for each peer; the leader repeats a request that is
     * declined.
     */
    void serve(ServeChunk request) {
        if (serving.put(request.peer(), request) != null) {
            sendChunkUnavailable(request, true);
        } else {
            raft.outbox.add(new RaftEffect.ReadSnapshotChunk(
                    request.peer(), request.stream(), request.position(), request.offset()));
        }
    }

    void chunkRead(RaftEvent.SnapshotChunkRead chunk) {
        ServeChunk request = serving.remove(chunk.peer());
        if (request == null) {
            return; // The chunk was requested in an earlier term.
        }
        if (chunk.total() == 0 || chunk.position().index() < request.base()) {
            sendChunkUnavailable(request, false);
        } else {
            CoverageMark.SNAPSHOT_SENT_BY_MEMBER.reach();
            raft.send(new InstallSnapshot(
                    raft.self,
                    request.peer(),
                    raft.term,
                    request.from(),
                    request.stream(),
                    request.round(),
                    chunk.position(),
                    chunk.total(),
                    chunk.offset(),
                    chunk.bytes(),
                    raft.maySendCommittedTerms() ? raft.committedTerms() : CommittedTerms.UNKNOWN));
        }
    }

    private void sendChunkUnavailable(ServeChunk request, boolean reading) {
        raft.send(
                new ChunkUnavailable(raft.self, request.from(), raft.term, request.peer(), request.stream(), reading));
    }

    private void sendSnapshotReply(InstallSnapshot install, long next, boolean done) {
        // All committed entries match the leader's log, but only the durable ones may be acknowledged.
        long match = done ? Math.min(raft.commit, raft.log.persisted()) : 0;
        raft.send(new SnapshotReply(
                raft.self,
                raft.leader,
                raft.term,
                stream,
                round,
                install.position(),
                next,
                done,
                match,
                raft.recovery.nonce()));
    }
}
