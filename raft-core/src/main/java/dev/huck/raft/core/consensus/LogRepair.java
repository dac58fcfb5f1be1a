package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.message.RaftMessage.FetchEntries;
import dev.huck.runtime.message.RaftMessage.FetchEntriesReply;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Restores the entries that a damaged log has lost. The log was truncated before the first lost entry.
 *
 * <p>The node knows where its log ended, and votes for no candidate whose log ends before that position. It thus keeps
 * every promise that it made by acknowledging an entry (Raft §5.4.1), as if the log were complete. The node does not
 * become leader before it has the whole log again.
 *
 * <p>While there is a leader, the log is filled by normal replication. While there is no leader, perhaps because every
 * node has lost entries, the node restores the intact entries from its salvaged tail and fetches the missing entries
 * from other nodes. Two logs that contain an entry with the same index and term are identical up to that entry (Raft
 * §5.3). So if another node has an entry between two positions that both logs contain, that entry is the one that was
 * lost here, committed or not.
 */
final class LogRepair {
    private final Raft raft;
    private @Nullable SalvagedTail salvaged;
    /** The last entry that was restored. */
    private LogPosition repaired = LogPosition.START;

    /** Token of the pending read from the salvaged tail; 0 for none. */
    private long readToken;

    /** Whether the log is complete again and is being synced. */
    private boolean ending;

    /**
     * Whether entries have to be fetched from other nodes, which node was asked last, and until when its reply is
     * awaited.
     */
    private boolean needsFetch;

    private int asked;
    private long fetchDeadline;
    /** The nodes that were asked for the next entry and don't have it. */
    private final TreeSet<Long> declined = new TreeSet<>();

    /** Another node's fetch request for which entries are being read; null if there is none. */
    private @Nullable FetchEntries servedFetch;

    private long servedFetchToken;
    /** Whether the entries for that fetch request come from the salvaged tail. */
    private boolean servedFromSalvaged;

    LogRepair(Raft raft, @Nullable SalvagedTail salvaged) {
        this.raft = raft;
        this.salvaged = salvaged;
        this.fetchDeadline = Long.MIN_VALUE;
    }

    boolean isActive() {
        return salvaged != null;
    }

    /**
     * Returns the last log position to use in elections: the end of the log before the damage, as this node may have
     * acknowledged entries up to there.
     */
    LogPosition position() {
        LogPosition last = raft.log.last();
        return salvaged != null && LogEntryCodec.isMoreUpToDate(salvaged.last(), last) ? salvaged.last() : last;
    }

    /**
     * Like {@link #position}, but counts only entries that can be restored: once no node has the next lost entry, this
     * node's log ends before that entry.
     */
    LogPosition restorablePosition() {
        return isStuck() ? raft.log.last() : position();
    }

    /**
     * Whether no other node has the next lost entry. If that entry was compacted, only a leader's snapshot can complete
     * this log. The entries after the gap are unusable until there is a leader.
     */
    boolean isStuck() {
        return salvaged != null && declined.containsAll(others());
    }

    private List<Long> others() {
        return raft.configuration().members().stream()
                .filter(member -> member.storeId() != raft.self)
                .map(Member::storeId)
                .toList();
    }

    boolean mayVoteFor(LogPosition last) {
        return salvaged == null || !LogEntryCodec.isMoreUpToDate(salvaged.last(), last);
    }

    /**
     * Returns the current configuration, which comes from the salvaged tail if the log was truncated before its entry.
     * Once the log has reached that index again, the log alone decides: a later leader may have put another entry
     * there.
     */
    Configuration configuration(Configuration known) {
        SalvagedTail tail = salvaged;
        if (tail == null) {
            return known;
        }
        Configuration ahead = tail.configuration();
        LogPosition last = raft.log.last();
        if (ahead == null || tail.contradicts(last)) {
            return known;
        }
        if (ahead.index() <= last.index()) {
            CoverageMark.REPAIR_DROPS_REPLACED_CONFIGURATION.reachIf(ahead.index() > known.index());
            return known;
        }
        CoverageMark.REPAIR_USES_SALVAGED_CONFIGURATION.reach();
        return ahead;
    }

    /** Whether the current log is known to be a prefix of the log as it was before the damage. */
    private boolean isPrefixOfOldLog(LogPosition last) {
        return last.equals(repaired) || (salvaged != null && salvaged.contained(last));
    }

    /** At the end of an event-loop iteration, reads or fetches the next missing entries, or ends the repair. */
    void flush() {
        SalvagedTail tail = salvaged;
        if (tail == null) {
            return;
        }
        LogPosition last = raft.log.last();
        // A later leader had different entries at these indexes, so the entries that were lost here were never
        // committed.
        if (!LogEntryCodec.isMoreUpToDate(tail.last(), last) || tail.contradicts(last)) {
            CoverageMark.REPAIR_ENDS_BY_CONTRADICTION.reachIf(tail.contradicts(last));
            end();
            return;
        }
        // One batch of entries is written at a time, so that no more than one batch is in memory.
        boolean mayGoOn = !ending && raft.leader == 0 && readToken == 0 && raft.log.persisted() == last.index();
        boolean isHere = isPrefixOfOldLog(last) && tail.has(last.index() + 1);
        needsFetch = mayGoOn && !isHere;
        if (mayGoOn && isHere) {
            readToken = raft.nextToken();
            raft.outbox.add(new RaftEffect.ReadSalvagedTail(readToken, last.index() + 1, raft.limits.appendBytes()));
        } else if (needsFetch && raft.now >= fetchDeadline) {
            sendFetch(tail, last);
        }
    }

    /** Ends the repair, because no more entries are expected. */
    void end() {
        needsFetch = false;
        if (salvaged != null && !ending) {
            ending = true;
            raft.outbox.add(new RaftEffect.EndLogRepair());
        }
    }

    /** Called when the complete log is synced to disk. */
    void ended() {
        salvaged = null;
    }

    private void sendFetch(SalvagedTail tail, LogPosition last) {
        // A reply may be long and the connection slow, so other nodes are not asked for the same entries meanwhile.
        fetchDeadline = raft.now + raft.settings().electionMinNanos();
        List<Long> others = others();
        if (!others.isEmpty()) {
            asked = (asked + 1) % others.size();
            raft.send(
                    new FetchEntries(raft.self, others.get(asked), raft.term, last, tail.knownFrom(last.index() + 1)));
        }
    }

    long deadline() {
        return salvaged != null && needsFetch ? fetchDeadline : Long.MAX_VALUE;
    }

    /** Handles entries that were read from the salvaged tail, for this node or for another node's fetch request. */
    void read(RaftEvent.SalvagedTailRead read) {
        if (read.token() == servedFetchToken) {
            sendFetchReply(read.entries());
        } else if (read.token() == readToken) {
            readToken = 0;
            if (read.entries().isEmpty() && salvaged != null) {
                salvaged.markDamaged(raft.log.lastIndex() + 1);
            }
            restoreEntries(read.entries());
        }
    }

    void fetched(FetchEntriesReply answer) {
        SalvagedTail tail = salvaged;
        if (tail == null || ending || !answer.previous().equals(raft.log.last())) {
            return;
        }
        LogPosition known = tail.knownFrom(answer.previous().index() + 1);
        boolean isOld = isPrefixOfOldLog(answer.previous());
        // Between two entries of one term there are no entries of another term.
        boolean oneTerm = isOld && answer.previous().term() == known.term();
        List<LogEntry> same = answer.entries().stream()
                .filter(entry -> entry.index() <= known.index()
                        && (answer.holds().equals(known) || (oneTerm && entry.term() == known.term())))
                .toList();
        CoverageMark.REPAIR_FETCHES_ENTRIES.reachIf(!same.isEmpty());
        if (!same.isEmpty() && !isOld) {
            // The sender's log contains this position and a known position of the old log, so this
            repaired = answer.previous();
            // log is a prefix of the old one.
        }
        if (!same.isEmpty() || declined.add(answer.from())) {
            // Ask the next node at once, unless the sender has declined before: that would be a busy loop.
            fetchDeadline = raft.now;
        }
        restoreEntries(same);
    }

    private void restoreEntries(List<LogEntry> entries) {
        if (salvaged == null
                || raft.leader != 0
                || entries.isEmpty()
                || entries.get(0).index() != raft.log.lastIndex() + 1
                || !isPrefixOfOldLog(raft.log.last())) {
            return;
        }
        entries.forEach(raft::appendToLog);
        repaired = raft.log.last();
        declined.clear();
    }

    // ---- serving other nodes' fetch requests

    /**
     * Serves a fetch request in any role, even while this node is recovering, because an entry is determined by its
     * index and term.
     */
    void serveFetch(FetchEntries request) {
        long next = request.previous().index() + 1;
        if (servedFetch != null) {
            return; // Only one fetch request is served at a time; the requesting node asks again.
        }
        servedFetch = request;
        servedFetchToken = raft.nextToken();
        servedFromSalvaged = false;
        if (raft.log.contains(request.previous()) && next <= raft.log.lastIndex()) {
            raft.outbox.add(new RaftEffect.ReadEntries(servedFetchToken, next, raft.limits.appendBytes()));
        } else if (salvaged != null && salvaged.has(next) && sharesEntry(salvaged, request)) {
            CoverageMark.REPAIR_SERVED_FROM_SALVAGED_TAIL.reach();
            CoverageMark.REPAIR_SERVED_AFTER_OWN_GAP.reachIf(!salvaged.contained(request.previous()));
            servedFromSalvaged = true;
            raft.outbox.add(new RaftEffect.ReadSalvagedTail(servedFetchToken, next, raft.limits.appendBytes()));
        } else {
            sendFetchReply(List.of());
        }
    }

    /**
     * Whether the entry after {@code previous} is the same in the salvaged tail as in the requesting node's old log.
     * This node may have lost {@code previous}, but then it is enough that both logs contained {@code known}, which
     * comes after the entry.
     */
    private static boolean sharesEntry(SalvagedTail salvaged, FetchEntries request) {
        return salvaged.contained(request.previous())
                || (request.known().index() > request.previous().index() && salvaged.contained(request.known()));
    }

    /** Handles entries that were read from the log store, and returns whether this class requested them. */
    boolean read(RaftEvent.EntriesRead read) {
        if (servedFetch == null || read.token() != servedFetchToken) {
            return false;
        }
        sendFetchReply(
                raft.log.contains(servedFetch.previous())
                        ? raft.log.unchangedPrefix(read.entries(), Long.MAX_VALUE)
                        : List.of());
        return true;
    }

    private void sendFetchReply(List<LogEntry> entries) {
        FetchEntries request = servedFetch;
        if (request != null) {
            servedFetch = null;
            servedFetchToken = 0;
            // Look for the known position in the source of the entries, because the log and the salvaged tail may have
            // diverged.
            boolean oldHolds = salvaged != null && salvaged.contained(request.known());
            boolean holds = servedFromSalvaged
                    ? oldHolds
                    : raft.log.contains(request.known()) || (oldHolds && isPrefixOfOldLog(raft.log.last()));
            raft.send(new FetchEntriesReply(
                    raft.self,
                    request.from(),
                    raft.term,
                    request.previous(),
                    holds ? request.known() : LogPosition.START,
                    entries));
        }
    }
}
