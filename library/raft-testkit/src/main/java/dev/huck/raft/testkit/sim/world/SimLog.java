package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * A simulated host's log on disk, independent of the process that has it open. It holds the entries, and an undo action
 * for each unsynced change. A power failure undoes some of the latest changes, so a prefix of the changes survives.
 */
public final class SimLog {
    /** Is notified of the log changes that the invariant checks depend on. */
    public interface LogObserver {
        /** Ignores all changes. */
        LogObserver NONE = new LogObserver() {
            @Override
            public void appended(LogPosition previous, LogEntry entry) {}

            @Override
            public void dropped(LogEntry entry) {}
        };

        /** Called when an entry is appended after the given position. */
        void appended(LogPosition previous, LogEntry entry);

        /** Called when an entry is removed from the end of the log, or by a reset to a lower base. */
        void dropped(LogEntry entry);
    }

    private final List<LogEntry> entries = new ArrayList<>();
    private final Deque<Runnable> unsynced = new ArrayDeque<>();
    /** The indexes of entries whose records don't match their checksums. */
    private final TreeSet<Long> rotten = new TreeSet<>();

    /** A cache of {@link #isAlwaysSynced}. Never iterated. */
    private final Map<LogPosition, Boolean> alwaysSynced = new HashMap<>();

    private LogObserver observer = LogObserver.NONE;
    private LogPosition base = LogPosition.START;
    private long syncedLast;
    private long acknowledged;
    private long bytes;
    /**
     * Whether a sync has failed. Later syncs report success but have no effect until the lost data is written again.
     */
    private boolean syncFailed;
    /** Whether synced entries are missing from the end, which is detected when the log is opened. */
    private boolean cutOff;
    /** Whether a read has found the damage. */
    private boolean found;

    /**
     * The last index that was safe when a write or a sync failed. Later entries may disappear when another process
     * opens the log.
     */
    private long trusted = Long.MAX_VALUE;

    /** The last index at the time of the last sync. A reset moves {@link #syncedLast} without a sync. */
    private long lastAtSync;
    /**
     * The trusted index that the node file records from a failure until the next sync, even if no later entry is left.
     */
    private long recorded = Long.MAX_VALUE;

    private boolean opened;

    /** Copies the log to another disk. */
    SimLog copy() {
        SimLog copy = new SimLog();
        copy.entries.addAll(entries);
        copy.base = base;
        copy.bytes = bytes;
        copy.trusted = trusted; // The copied node file records the same trusted index.
        copy.sync();
        return copy;
    }

    /** Damages the record of a random durable entry. Returns false if there is none. */
    public boolean rot(SimRandom random) {
        long durable = durableLast() - base.index();
        if (durable <= 0) {
            return false;
        }
        rotten.add(base.index() + 1 + random.nextLong(durable));
        return true;
    }

    /** Damages the record of this durable entry. */
    public void rot(long index) {
        rotten.add(index);
    }

    /** Marks the end of the log as cut off. Returns false if the log has no durable entries. */
    public boolean cutOff() {
        cutOff |= durableLast() > base.index();
        return cutOff;
    }

    public boolean isCutOff() {
        return cutOff;
    }

    /** Whether reading this entry would find damage. */
    boolean isRotten(long index) {
        found |= rotten.contains(index);
        return rotten.contains(index);
    }

    /** Whether an entry that should exist is unreadable, whether or not the node has noticed. */
    boolean isDamaged() {
        Long first = rotten.higher(base.index());
        return cutOff || (first != null && first <= last().index());
    }

    /** Whether the node has found damage that still exists. */
    boolean isFoundDamaged() {
        return found && isDamaged();
    }

    public void observer(LogObserver watcher) {
        this.observer = watcher;
    }

    public LogPosition base() {
        return base;
    }

    public LogPosition last() {
        return entries.isEmpty() ? base : position(entries.get(entries.size() - 1));
    }

    private long lastIndex() {
        return base.index() + entries.size();
    }

    long bytes() {
        return bytes;
    }

    /** Returns an entry between the base and the end. */
    public LogEntry get(long index) {
        return entries.get((int) (index - base.index() - 1));
    }

    /** Whether this entry is in the log or covered by its base. */
    public boolean holds(long index, long term) {
        if (index <= base.index()) {
            return index < base.index() || base.term() == term;
        }
        return index <= lastIndex() && get(index).term() == term;
    }

    /** The index of the newest configuration up to an index; 0 if there is none after the base. */
    public long configurationAtMost(long index) {
        long at = Math.min(index, lastIndex());
        while (at > base.index() && !isConfiguration(at)) {
            at--;
        }
        return at > base.index() ? at : 0;
    }

    /** The index of the newest entry up to an index that must be synced at every durability; 0 if there is none after the base. */
    public long alwaysSyncedAtMost(long index) {
        long at = Math.min(index, lastIndex());
        while (at > base.index() && !isAlwaysSynced(at)) {
            at--;
        }
        return at > base.index() ? at : 0;
    }

    /** Whether this entry is after the base, and must be synced at every durability. */
    boolean isAlwaysSynced(long index) {
        return index > base.index()
                && index <= lastIndex()
                && alwaysSynced.computeIfAbsent(
                        position(get(index)), at -> mustBeSynced(get(index).payload()));
    }

    /** Looks at every command of the entry, unlike the engine. */
    private static boolean mustBeSynced(byte[] payload) {
        return LogEntryCodec.type(payload) != LogEntryCodec.COMMANDS
                || LogEntryCodec.commands(payload).stream()
                        .anyMatch(command -> command.name().equals("raft") && command.is(0, "directory"));
    }

    /** Whether this entry is after the base and holds a configuration. */
    private boolean isConfiguration(long index) {
        return index > base.index()
                && index <= lastIndex()
                && LogEntryCodec.type(get(index).payload()) == LogEntryCodec.CONFIGURATION;
    }

    /** Records that the node has acknowledged the entries up to an index. */
    public void acknowledge(long index) {
        acknowledged = Math.max(acknowledged, index);
    }

    /** Returns the positions of the acknowledged entries that are in the log. */
    List<LogPosition> acknowledged() {
        return entries.stream()
                .map(SimLog::position)
                .filter(at -> at.index() <= acknowledged)
                .toList();
    }

    /** Whether this entry, or a base that covers it, would survive a power failure now. */
    public boolean holdsDurably(long index, long term) {
        if (index <= base.index()) {
            return index < base.index() || base.term() == term;
        }
        return index <= durableLast() && get(index).term() == term;
    }

    /** The last entry that would survive a power failure now unchanged. */
    public long durableLast() {
        return Math.max(base.index(), Math.min(syncedLast, lastIndex()));
    }

    void append(LogEntry entry) {
        if (opened) {
            trusted = Long.MAX_VALUE; // The log was reopened, so all untrusted entries have been dropped by now.
        }
        observer.appended(last(), entry);
        entries.add(entry);
        bytes += entry.cost();
        unsynced.addLast(this::dropLast);
    }

    private void dropLast() {
        bytes -= entries.remove(entries.size() - 1).cost();
    }

    void truncateSuffix(long from) {
        // Entries truncated to repair damage are not reported as dropped, because the node keeps the intact ones
        // elsewhere.
        boolean isKept = isFoundDamaged();
        int keep = (int) (from - base.index() - 1);
        List<LogEntry> tail = entries.subList(keep, entries.size());
        List<LogEntry> gone = List.copyOf(tail);
        tail.clear();
        long synced = syncedLast;
        long before = trusted;
        syncedLast = Math.min(syncedLast, from - 1);
        List<Long> damaged = List.copyOf(rotten.tailSet(from));
        rotten.tailSet(from).clear();
        acknowledged = Math.min(acknowledged, from - 1);
        gone.forEach(this::subtractSize);
        gone.stream()
                .filter(entry -> !isKept && (!opened || entry.index() <= trusted))
                .forEach(observer::dropped);
        clearFailureIfRepaired();
        unsynced.addLast(() -> {
            gone.forEach(this::addSize);
            entries.addAll(gone);
            rotten.addAll(damaged);
            syncedLast = synced;
            distrustAgain(before);
        });
    }

    void truncatePrefix(long through) {
        LogPosition before = base;
        List<LogEntry> head = entries.subList(0, (int) (through - base.index()));
        List<LogEntry> gone = List.copyOf(head);
        base = position(gone.get(gone.size() - 1));
        head.clear();
        gone.forEach(this::subtractSize);
        unsynced.addLast(() -> {
            gone.forEach(this::addSize);
            entries.addAll(0, gone);
            base = before;
        });
    }

    void reset(LogPosition newBase) {
        boolean isKept = isFoundDamaged();
        LogPosition before = base;
        long synced = syncedLast;
        long trustedBefore = trusted;
        List<LogEntry> gone = List.copyOf(entries);
        entries.clear();
        bytes = 0;
        List<Long> damaged = List.copyOf(rotten);
        rotten.clear();
        base = newBase;
        syncedLast = newBase.index();
        clearFailureIfRepaired();
        for (LogEntry entry : gone) {
            if (entry.index() > newBase.index() && !isKept) {
                observer.dropped(entry);
            }
        }
        unsynced.addLast(() -> {
            entries.addAll(gone);
            gone.forEach(this::addSize);
            rotten.addAll(damaged);
            base = before;
            syncedLast = synced;
            distrustAgain(trustedBefore);
        });
    }

    /**
     * Called when a power failure has undone a truncation: the node file still marks the restored entries as untrusted.
     */
    private void distrustAgain(long before) {
        trusted = Math.min(trusted, Math.min(before, recorded));
    }

    void sync() {
        if (!syncFailed) {
            unsynced.clear();
            syncedLast = last().index();
            lastAtSync = syncedLast;
            recorded = Long.MAX_VALUE;
        }
    }

    void failSync() {
        syncFailed = true;
        failWrite();
    }

    void failWrite() {
        trusted = Math.min(trusted, syncedLast);
        recorded = Math.min(recorded, Math.min(trusted, lastAtSync));
        opened = false;
    }

    /**
     * Opens the log in another process. A store that opens repeats the last truncation, compaction or reset, but writes
     * no entries.
     */
    void open() {
        opened = true;
        clearFailureIfRepaired();
    }

    /** Whether a sync has failed and its data is still visible. */
    public boolean hasFailedSync() {
        return syncFailed;
    }

    /** Whether a write or a sync has failed and the affected entries are still in the log. */
    boolean hasUntrustedEntries() {
        return trusted < Long.MAX_VALUE;
    }

    /** Clears the failure state once the affected entries have been removed from the reopened log. */
    private void clearFailureIfRepaired() {
        if (opened && last().index() <= syncedLast) {
            syncFailed = false;
        }
        if (opened && last().index() <= trusted) {
            trusted = Long.MAX_VALUE;
        }
    }

    /** Loses a random number of the latest unsynced changes. Returns whether any were lost. */
    boolean powerCut(SimRandom random) {
        int lost = unsynced.isEmpty() ? 0 : syncFailed ? unsynced.size() : random.nextInt(unsynced.size() + 1);
        syncFailed = false;
        for (int i = 0; i < lost; i++) {
            unsynced.removeLast().run();
        }
        sync();
        return lost > 0;
    }

    private void subtractSize(LogEntry entry) {
        bytes -= entry.cost();
    }

    private void addSize(LogEntry entry) {
        bytes += entry.cost();
    }

    private static LogPosition position(LogEntry entry) {
        return new LogPosition(entry.index(), entry.term());
    }
}
