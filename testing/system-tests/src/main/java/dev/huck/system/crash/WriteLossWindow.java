package dev.huck.system.crash;

import dev.huck.system.campaign.RecordedOperation;
import dev.huck.system.campaign.RecordedOperation.CommandType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures the writes lost when all nodes lose power at a durability level that permits loss. Only a suffix of the
 * acknowledged writes may be missing: no write may survive that was sent after a lost write was acknowledged. Counters
 * and overwritten keys are ignored, because they do not show the fate of a single write.
 */
final class WriteLossWindow {
    private final List<RecordedOperation> lost = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final long cutNanos;

    private WriteLossWindow(long cutNanos) {
        this.cutNanos = cutNanos;
    }

    /**
     * Analyses a history that ends with a read of every key.
     *
     * @param history the operations of all clients
     * @param cutNanos when the first node lost power, in nanoseconds
     * @param complete when all nodes had lost power, in nanoseconds
     * @return the lost writes and the violations
     */
    static WriteLossWindow of(List<RecordedOperation> history, long cutNanos, long complete) {
        WriteLossWindow window = new WriteLossWindow(cutNanos);
        Map<String, RecordedOperation> finalReads = new HashMap<>();
        Map<String, Integer> sets = new HashMap<>();
        for (RecordedOperation call : history) {
            if (call.isRead()) {
                finalReads.merge(call.key(), call, (one, other) -> one.called() > other.called() ? one : other);
            } else if (call.kind() == CommandType.SET) {
                sets.merge(call.key(), 1, Integer::sum);
            }
        }
        List<RecordedOperation> kept = new ArrayList<>();
        for (RecordedOperation call : history) {
            boolean traceable =
                    call.kind() == CommandType.APPEND || (call.kind() == CommandType.SET && sets.get(call.key()) == 1);
            if (!call.isAcknowledgedWrite() || !traceable) {
                continue;
            }
            boolean present = finalReads.get(call.key()).output().contains(call.value());
            if (call.called() >= complete) {
                if (!present) {
                    window.violations.add("lost, though sent when the power was back: " + call);
                }
            } else {
                (present ? kept : window.lost).add(call);
            }
        }
        window.lost.stream()
                .min(Comparator.comparingLong(RecordedOperation::returned))
                .ifPresent(first -> kept.stream()
                        .filter(call -> call.called() > first.returned())
                        .findFirst()
                        .ifPresent(call ->
                                window.violations.add("lost: " + first + ", though a later one is kept: " + call)));
        return window;
    }

    long lost() {
        return lost.size();
    }

    /** Returns how long before the power cut the earliest lost write was acknowledged. */
    long millis() {
        return lost.stream()
                .mapToLong(call -> TimeUnit.NANOSECONDS.toMillis(Math.max(0, cutNanos - call.returned())))
                .max()
                .orElse(0);
    }

    List<String> violations() {
        return violations;
    }
}
