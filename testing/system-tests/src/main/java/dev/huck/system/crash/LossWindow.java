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
 * What was lost when all nodes lost power at a durability that allows it. Only the end of what was acknowledged may be
 * missing: no write may be there that was sent when a lost one had been acknowledged. Counters, and keys that are set again
 * and again, don't tell what became of a single write, and are left out.
 */
final class LossWindow {
    private final List<Call> lost = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final long cut;

    private LossWindow(long cut) {
        this.cut = cut;
    }

    /**
     * Looks at a history that ends with a read of every key.
     *
     * @param history of clients
     * @param cut when the first node lost power; nanoseconds
     * @param complete when all had
     * @return what is missing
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

    /** How long before the cut the first of them was acknowledged. */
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
