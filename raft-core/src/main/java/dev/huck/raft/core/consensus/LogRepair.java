package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Remnant;
import dev.huck.raft.core.message.Message.Fetch;
import dev.huck.raft.core.message.Message.Fetched;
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
    private @Nullable Remnant old;
    /** The last entry that was restored. */
    private LogPosition repaired = LogPosition.START;

    /** Token of the pending read from the salvaged tail; 0 for none. */
    private long reading;

    /** Whether the log is complete again and is being synced. */
    private boolean ending;

    /**
     * Whether entries have to be fetched from other nodes, which node was asked last, and until when its reply is
     * awaited.
     */
    private boolean lacks;

    private int asked;
    private long askedUntil;
    /** The nodes that were asked for the next entry and don't have it. */
    private final TreeSet<Long> declined = new TreeSet<>();

    /** Another node's fetch request for which entries are being read; null if there is none. */
    private @Nullable Fetch lending;

    private long lendingToken;
    /** Whether the entries for that fetch request come from the salvaged tail. */
    private boolean lendingOld;

    LogRepair(Raft raft, @Nullable Remnant old) {
        this.raft = raft;
        this.old = old;
        this.askedUntil = Long.MIN_VALUE;
    }

    boolean isActive() {
        return old != null;
    }

    /**
     * Returns the last log position to use in elections: the end of the log before the damage, as this node may have
     * acknowledged entries up to there.
     */
    LogPosition position() {
        LogPosition last = raft.log.last();
        return old != null && Entries.isNewer(old.last(), last) ? old.last() : last;
    }

    /**
     * Like {@link #position}, but counts only entries that can be restored: once no node has the next lost entry, this
     * node's log ends before that entry.
     */
    LogPosition present() {
        return isStuck() ? raft.log.last() : position();
    }

    /**
     * Whether no other node has the next lost entry. If that entry was compacted, only a leader's snapshot can complete
     * this log. The entries after the gap are unusable until there is a leader.
     */
    boolean isStuck() {
        return old != null && declined.containsAll(others());
    }

    private List<Long> others() {
        return raft.configuration().members().stream()
                .filter(member ->
                        member.storeId() != raft.self && member.versions().protocolMax() >= 2)
                .map(Member::storeId)
                .toList();
    }

    boolean mayVoteFor(LogPosition last) {
        return old == null || !Entries.isNewer(old.last(), last);
    }

    /**
     * Returns the current configuration, which comes from the salvaged tail if the log was truncated before its entry.
     * Once the log has reached that index again, the log alone decides: a later leader may have put another entry
     * there.
     */
    Configuration configuration(Configuration known) {
        Remnant remnant = old;
        if (remnant == null) {
            return known;
        }
        Configuration ahead = remnant.configuration();
        LogPosition last = raft.log.last();
        return ahead != null && ahead.index() > last.index() && !remnant.contradicts(last) ? ahead : known;
    }

    /** Whether the current log is known to be a prefix of the log as it was before the damage. */
    private boolean isOnOldWay(LogPosition last) {
        return last.equals(repaired) || (old != null && old.held(last));
    }

    /** At the end of an event-loop iteration, reads or fetches the next missing entries, or ends the repair. */
    void flush() {
        Remnant remnant = old;
        if (remnant == null) {
            return;
        }
        LogPosition last = raft.log.last();
        // A later leader had different entries at these indexes, so the entries that were lost here were never
        // committed.
        if (!Entries.isNewer(remnant.last(), last) || remnant.contradicts(last)) {
            end();
            return;
        }
        // One batch of entries is written at a time, so that no more than one batch is in memory.
        boolean mayGoOn = !ending && raft.leader == 0 && reading == 0 && raft.log.persisted() == last.index();
        boolean isHere = isOnOldWay(last) && remnant.has(last.index() + 1);
        lacks = mayGoOn && !isHere;
        if (mayGoOn && isHere) {
            reading = raft.nextToken();
            raft.outbox.add(new Effect.ReadRemnant(reading, last.index() + 1, raft.limits.appendBytes()));
        } else if (lacks && raft.now >= askedUntil) {
            ask(remnant, last);
        }
    }

    /** Ends the repair, because no more entries are expected. */
    void end() {
        lacks = false;
        if (old != null && !ending) {
            ending = true;
            raft.outbox.add(new Effect.EndLogRepair());
        }
    }

    /** Called when the complete log is synced to disk. */
    void ended() {
        old = null;
    }

    private void ask(Remnant remnant, LogPosition last) {
        // A reply may be long and the connection slow, so other nodes are not asked for the same entries meanwhile.
        askedUntil = raft.now + raft.settings().electionMinNanos();
        List<Long> others = others(); // Only nodes whose protocol version has the fetch request are asked.
        if (!others.isEmpty() && raft.protocolMax >= 2) {
            asked = (asked + 1) % others.size();
            raft.send(new Fetch(raft.self, others.get(asked), raft.term, last, remnant.knownFrom(last.index() + 1)));
        }
    }

    long deadline() {
        return old != null && lacks ? askedUntil : Long.MAX_VALUE;
    }

    /** Handles entries that were read from the salvaged tail, for this node or for another node's fetch request. */
    void read(Event.RemnantRead read) {
        if (read.token() == lendingToken) {
            lend(read.entries());
        } else if (read.token() == reading) {
            reading = 0;
            if (read.entries().isEmpty() && old != null) {
                old.lose(raft.log.lastIndex() + 1);
            }
            putBack(read.entries());
        }
    }

    void fetched(Fetched answer) {
        Remnant remnant = old;
        if (remnant == null || ending || !answer.previous().equals(raft.log.last())) {
            return;
        }
        LogPosition known = remnant.knownFrom(answer.previous().index() + 1);
        boolean isOld = isOnOldWay(answer.previous());
        // Between two entries of one term there are no entries of another term.
        boolean oneTerm = isOld && answer.previous().term() == known.term();
        List<LogEntry> same = answer.entries().stream()
                .filter(entry -> entry.index() <= known.index()
                        && (answer.holds().equals(known) || (oneTerm && entry.term() == known.term())))
                .toList();
        if (!same.isEmpty() && !isOld) {
            repaired = answer.previous(); // The sender's log contains this position and a known position of the old log, so this log is a prefix of the old one.
        }
        if (!same.isEmpty() || declined.add(answer.from())) {
            askedUntil = raft.now; // Ask the next node at once, unless the sender has declined before: that would be a busy loop.
        }
        putBack(same);
    }

    private void putBack(List<LogEntry> entries) {
        if (old == null
                || raft.leader != 0
                || entries.isEmpty()
                || entries.get(0).index() != raft.log.lastIndex() + 1
                || !isOnOldWay(raft.log.last())) {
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
    void asked(Fetch request) {
        long next = request.previous().index() + 1;
        if (lending != null) {
            return; // One request at a time; the other node asks again.
        }
        lending = request;
        lendingToken = raft.nextToken();
        lendingOld = false;
        if (raft.log.contains(request.previous()) && next <= raft.log.lastIndex()) {
            raft.outbox.add(new Effect.ReadEntries(lendingToken, next, raft.limits.appendBytes()));
        } else if (old != null && old.has(next) && sharesEntry(old, request)) {
            lendingOld = true;
            raft.outbox.add(new Effect.ReadRemnant(lendingToken, next, raft.limits.appendBytes()));
        } else {
            lend(List.of());
        }
    }

    /**
     * Whether the entry after {@code previous} is the same in the salvaged tail as in the requesting node's old log.
     * This node may have lost {@code previous}, but then it is enough that both logs contained {@code known}, which
     * comes after the entry.
     */
    private static boolean sharesEntry(Remnant old, Fetch request) {
        return old.held(request.previous())
                || (request.known().index() > request.previous().index() && old.held(request.known()));
    }

    /** Handles entries that were read from the log store, and returns whether this class requested them. */
    boolean read(Event.EntriesRead read) {
        if (lending == null || read.token() != lendingToken) {
            return false;
        }
        lend(raft.log.contains(lending.previous()) ? raft.log.stillHeld(read.entries(), Long.MAX_VALUE) : List.of());
        return true;
    }

    private void lend(List<LogEntry> entries) {
        Fetch request = lending;
        if (request != null) {
            lending = null;
            lendingToken = 0;
            // Look for the known position in the source of the entries, because the log and the salvaged tail may have
            // diverged.
            boolean oldHolds = old != null && old.held(request.known());
            boolean holds = lendingOld
                    ? oldHolds
                    : raft.log.contains(request.known()) || (oldHolds && isOnOldWay(raft.log.last()));
            raft.send(new Fetched(
                    raft.self,
                    request.from(),
                    raft.term,
                    request.previous(),
                    holds ? request.known() : LogPosition.START,
                    entries));
        }
    }
}
