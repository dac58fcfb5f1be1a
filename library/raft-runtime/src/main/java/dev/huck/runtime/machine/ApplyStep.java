package dev.huck.runtime.machine;

import java.util.Comparator;

/**
 * One call into the state machine while an entry is applied: a write, the retry of a blocked write, or a tick.
 *
 * @param number how many steps of the entry come before this step
 */
public record ApplyStep(long index, int number) implements Comparable<ApplyStep> {
    private static final Comparator<ApplyStep> ORDER =
            Comparator.comparingLong(ApplyStep::index).thenComparingInt(ApplyStep::number);

    @Override
    public int compareTo(ApplyStep other) {
        return ORDER.compare(this, other);
    }
}
