package dev.huck.runtime.memory;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemoryAccount;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;

/** What the replicas of a node hold in its heap, and the one budget for their histories. Thread-safe. */
public final class MemoryAccounts {
    /** The histories of a node may take its heap divided by this number. */
    private static final int HISTORY_DIVISOR = 8;

    /** The same while the heap is short. */
    private static final int SHORT_HISTORY_DIVISOR = 64;

    /** One replica. Its methods may be called on any thread. */
    public interface Replica {
        String group();

        Machine machine();

        /** Returns the bytes by their kind, as of a moment ago. */
        Map<String, Long> memoryByKind();

        /** Has the group shorten its {@linkplain MemoryAccount#HISTORY history} to this many bytes. */
        void trimHistory(long bytes);
    }

    /** The keys are weak, so that a replica that fails to start needs no call. */
    private final Set<Replica> replicas = Collections.newSetFromMap(new WeakHashMap<>());

    public synchronized void add(Replica replica) {
        replicas.add(replica);
    }

    public synchronized void remove(Replica replica) {
        replicas.remove(replica);
    }

    private synchronized List<Replica> replicas() {
        return List.copyOf(replicas);
    }

    /** Returns the bytes by group and kind, without the kinds that take none. */
    public Map<String, Map<String, Long>> byGroup() {
        Map<String, Map<String, Long>> all = new TreeMap<>();
        replicas().forEach(replica -> all.put(replica.group(), replica.memoryByKind()));
        return all;
    }

    /** The groups of a node may take their snapshots at the same time. */
    long snapshotBytes() {
        return replicas().stream()
                .mapToLong(each -> each.memoryByKind().getOrDefault(MemoryAccount.SNAPSHOT, 0L))
                .sum();
    }

    long reclaimableBytes() {
        return replicas().stream()
                .mapToLong(each -> each.machine().reclaimableBytes())
                .sum();
    }

    void reclaimMemory() {
        replicas().forEach(each -> each.machine().reclaimMemory());
    }

    /** If the histories exceed their budget, shortens the long ones to equal lengths, so that all take half of it. */
    void limitHistories(long heapBytes, boolean isHeapShort) {
        long budget = heapBytes / (isHeapShort ? SHORT_HISTORY_DIVISOR : HISTORY_DIVISOR);
        List<Map.Entry<Replica, Long>> shortestFirst = replicas().stream()
                .map(each -> Map.entry(each, each.memoryByKind().getOrDefault(MemoryAccount.HISTORY, 0L)))
                .sorted(Map.Entry.comparingByValue())
                .toList();
        if (shortestFirst.stream().mapToLong(Map.Entry::getValue).sum() <= budget) {
            return;
        }
        long left = budget / 2;
        for (int i = 0; i < shortestFirst.size(); i++) {
            long share = left / (shortestFirst.size() - i);
            Map.Entry<Replica, Long> history = shortestFirst.get(i);
            if (history.getValue() > share) {
                history.getKey().trimHistory(share);
            }
            left -= Math.min(share, history.getValue());
        }
    }
}
