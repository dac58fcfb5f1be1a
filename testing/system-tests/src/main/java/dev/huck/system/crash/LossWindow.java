package dev.huck.system.crash;

import dev.huck.system.campaign.Call;
import dev.huck.system.campaign.Call.Kind;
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
final class LossWindow {
    private final List<Call> lost = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final long cut;

    private LossWindow(long cut) {
        this.cut = cut;
    }

    /**
     * Analyses a history that ends with a read of every key.
     *
     * @param history the operations of all clients
     * @param cut when the first node lost power, in nanoseconds
     * @param complete when all nodes had lost power, in nanoseconds
     * @return the lost writes and the violations
     */
    static LossWindow of(List<Call> history, long cut, long complete) {
        LossWindow window = new LossWindow(cut);
        Map<String, Call> ends = new HashMap<>();
        Map<String, Integer> sets = new HashMap<>();
        for (Call call : history) {
            if (call.isRead()) {
                ends.merge(call.key(), call, (one, other) -> one.called() > other.called() ? one : other);
            } else if (call.kind() == Kind.SET) {
                sets.merge(call.key(), 1, Integer::sum);
            }
        }
        List<Call> kept = new ArrayList<>();
        for (Call call : history) {
            boolean tells = call.kind() == Kind.APPEND || (call.kind() == Kind.SET && sets.get(call.key()) == 1);
            if (!call.isAcknowledgedWrite() || !tells) {
                continue;
            }
            boolean there = ends.get(call.key()).output().contains(call.value());
            if (call.called() >= complete) {
                if (!there) {
                    window.violations.add("lost, though sent when the power was back: " + call);
                }
            } else {
                (there ? kept : window.lost).add(call);
            }
        }
        window.lost.stream().min(Comparator.comparingLong(Call::returned)).ifPresent(first -> kept.stream()
                .filter(call -> call.called() > first.returned())
                .findFirst()
                .ifPresent(call -> window.violations.add("lost: " + first + ", though a later one is kept: " + call)));
        return window;
    }

    long lost() {
        return lost.size();
    }

    /** Returns how long before the power cut the earliest lost write was acknowledged. */
    long millis() {
        return lost.stream()
                .mapToLong(call -> TimeUnit.NANOSECONDS.toMillis(Math.max(0, cut - call.returned())))
                .max()
                .orElse(0);
    }

    List<String> violations() {
        return violations;
    }
}
