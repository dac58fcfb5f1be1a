package dev.huck.system.campaign;

import dev.huck.raft.testkit.linear.Linearizability;
import dev.huck.raft.testkit.linear.Linearizability.Verdict;
import dev.huck.raft.testkit.linear.Operation;
import dev.huck.system.campaign.RecordedOperation.CommandType;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the history of each key for linearizability. Lost writes and stale reads are also counted by simple rules,
 * which need no search and are easier to diagnose.
 *
 * <p>The history must start with no keys and end with a final read of every key. Each key is written by only one of
 * SET, INCR and APPEND, and every value that is set or appended is unique.
 */
public final class HistoryChecker {
    static final String NO_FINAL_READ = ": has no final read";

    private static final long MAX_SEARCH_STEPS = 20_000_000;

    private final Map<String, List<RecordedOperation>> byKey;
    private long lost;
    private int stale;
    private final List<String> violations = new ArrayList<>();

    private HistoryChecker(List<RecordedOperation> history) {
        byKey = history.stream()
                .collect(Collectors.groupingBy(RecordedOperation::key, TreeMap::new, Collectors.toList()));
    }

    /**
     * The lost writes, stale reads and other violations found in a history.
     *
     * @param lost the number of acknowledged writes that the final reads miss
     * @param stale the number of reads that miss a write acknowledged before the read was sent
     * @param violations descriptions of the violations; empty only if the history is correct
     */
    public record CheckResult(long lost, int stale, List<String> violations) {}

    public static CheckResult check(List<RecordedOperation> history) {
        HistoryChecker check = new HistoryChecker(history);
        check.byKey.forEach(check::check);
        return new CheckResult(check.lost, check.stale, check.violations);
    }

    private void check(String key, List<RecordedOperation> calls) {
        List<RecordedOperation> reads = calls.stream()
                .filter(RecordedOperation::isRead)
                .sorted(Comparator.comparingLong(RecordedOperation::called))
                .toList();
        List<RecordedOperation> writes =
                calls.stream().filter(RecordedOperation::isAcknowledgedWrite).toList();
        RecordedOperation last = reads.isEmpty() ? null : reads.get(reads.size() - 1);
        if (last == null || writes.stream().anyMatch(write -> write.returned() > last.called())) {
            violations.add(key + NO_FINAL_READ);
            return;
        }
        boolean counted = calls.stream().anyMatch(call -> call.kind() == CommandType.INCR);
        long lostHere = counted
                ? Math.max(0, writes.size() - number(last.output()))
                : writes.stream().filter(write -> misses(last, write, calls)).count();
        if (lostHere > 0) {
            violations.add(key + ": " + lostHere + " acknowledged writes are lost; the last read is " + last);
            lost += lostHere;
        }
        // It is unknown which increment a counter lost, so stale reads of that counter cannot be told from the loss.
        if (!counted || lostHere == 0) {
            checkReads(key, reads.subList(0, reads.size() - 1), last, writes, calls);
        }
        Verdict verdict = Linearizability.check(
                relevantOperations(calls, last).stream()
                        .map(HistoryChecker::operation)
                        .toList(),
                new SequentialKeyModel(),
                MAX_SEARCH_STEPS);
        if (verdict != Verdict.LINEARIZABLE) {
            violations.add(key + ": " + verdict + ", " + calls.size() + " calls");
        }
    }

    private void checkReads(
            String key,
            List<RecordedOperation> reads,
            RecordedOperation last,
            List<RecordedOperation> writes,
            List<RecordedOperation> calls) {
        int staleHere = 0;
        for (RecordedOperation read : reads) {
            RecordedOperation missed = findMissedWrite(read, writes, calls);
            // A write that the final read misses too counts as lost, not as a stale read.
            if (missed != null && !misses(last, missed, calls) && staleHere++ == 0) {
                violations.add(key + ": stale read " + read + " misses " + missed);
            }
        }
        stale += staleHere;
    }

    /**
     * Drops writes with an unknown outcome whose effect no read has seen. Such writes may never have happened, and the
     * search would try each in every position: ten of them make it a thousand times slower. For a counter, the final
     * read shows how many increments happened, and the earliest ones can stand in for any others.
     */
    private static List<RecordedOperation> relevantOperations(List<RecordedOperation> calls, RecordedOperation last) {
        List<RecordedOperation> relevantOperations = new ArrayList<>();
        List<RecordedOperation> open = new ArrayList<>();
        for (RecordedOperation call : calls) {
            (call.outcome() == Completion.UNKNOWN ? open : relevantOperations).add(call);
        }
        long counted = relevantOperations.stream()
                .filter(call -> call.kind() == CommandType.INCR)
                .count();
        open.sort(Comparator.comparingLong(RecordedOperation::called));
        for (RecordedOperation call : open) {
            boolean seen = switch (call.kind()) {
                case APPEND -> last.output().contains(call.value());
                case SET ->
                    calls.stream()
                            .anyMatch(read -> read.isRead() && read.output().equals(call.value()));
                case INCR -> counted++ < number(last.output());
                case GET -> false;
            };
            if (seen) {
                relevantOperations.add(call);
            }
        }
        return relevantOperations;
    }

    private static Operation<RecordedOperation, String> operation(RecordedOperation call) {
        return new Operation<>(
                call.called(), call.returned(), call, call.outcome() == Completion.DONE ? call.output() : null);
    }

    /**
     * Returns a write that was acknowledged before the read was sent and that the read missed; null if there is none.
     */
    private static RecordedOperation findMissedWrite(
            RecordedOperation read, List<RecordedOperation> writes, List<RecordedOperation> calls) {
        List<RecordedOperation> before = writes.stream()
                .filter(write -> write.returned() < read.called())
                .toList();
        if (before.stream().anyMatch(write -> write.kind() == CommandType.INCR)) {
            return number(read.output()) < before.size() ? before.get(before.size() - 1) : null;
        }
        return before.stream()
                .filter(write -> misses(read, write, calls))
                .findFirst()
                .orElse(null);
    }

    /** Whether a read that was sent after a write's acknowledgement returned a value that cannot include the write. */
    private static boolean misses(RecordedOperation read, RecordedOperation write, List<RecordedOperation> calls) {
        return switch (write.kind()) {
            case APPEND -> !read.output().contains(write.value());
            case SET -> {
                if (read.output().equals(write.value())) {
                    yield false;
                }
                // The read saw another write, which is correct unless that write finished before this write began.
                yield calls.stream()
                        .noneMatch(other -> other.kind() == CommandType.SET
                                && other.value().equals(read.output())
                                && other.returned() > write.called());
            }
            case INCR -> number(read.output()) == 0;
            case GET -> false;
        };
    }

    private static long number(String text) {
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }
}
