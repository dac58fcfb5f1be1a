package dev.huck.runtime.blocking.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The signals that have yet to wake blocked commands, in order. A signal for a topic on which nothing is blocked is left
 * out, because no command can block before the signals are processed. So the table of blocked commands bounds the number of
 * topics. Repeated signals are kept as counts, because each retry takes an ordinal and a nanosecond of replicated time.
 * State machine thread only.
 */
public final class PendingSignals {
    /**
     * Beyond this many runs of equal signals, a signal that is pending already is left out. The number decides how often
     * blocked commands are retried, so it must be the same on every node.
     */
    static final int MAX_RUNS = 1 << 21;

    private static final int INITIAL_RUNS = 16;

    /**
     * A request to retry the commands that are blocked on a topic: either in order until a command stays blocked, or
     * all of them.
     */
    public record WakeSignal(ByteBuffer topic, boolean all) {}

    /** A signal, with the position of its latest run. */
    private static final class Known {
        final WakeSignal signal;
        final int number;
        int lastRun = -1;

        Known(WakeSignal signal, int number) {
            this.signal = signal;
            this.number = number;
        }
    }

    private final Predicate<ByteBuffer> isAwaited;
    private final Map<WakeSignal, Known> bySignal = new HashMap<>();
    private final List<Known> byNumber = new ArrayList<>();
    /** For each run, the number of its signal, and how often the signal is still due. */
    private int[] numbers = new int[INITIAL_RUNS];

    private int[] counts = new int[INITIAL_RUNS];
    private int head;
    private int end;
    /** The runs before this position are never extended, so that {@link #rewind} can return to it. */
    private int marked;

    /** @param isAwaited tells whether a command is blocked on a topic */
    public PendingSignals(Predicate<ByteBuffer> isAwaited) {
        this.isAwaited = isAwaited;
    }

    public boolean isAwaited(byte[] topic) {
        return isAwaited.test(ByteBuffer.wrap(topic));
    }

    public void add(byte[] topic, boolean all) {
        if (!isAwaited(topic)) {
            return;
        }
        Known known = bySignal.computeIfAbsent(new WakeSignal(ByteBuffer.wrap(topic.clone()), all), signal -> {
            byNumber.add(new Known(signal, byNumber.size()));
            return byNumber.get(byNumber.size() - 1);
        });
        int run = known.lastRun;
        boolean isPending = run >= head && run < end && numbers[run] == known.number;
        if (isPending && run == end - 1 && run >= marked && counts[run] < Integer.MAX_VALUE) {
            counts[run]++;
        } else if (!isPending || end < MAX_RUNS) {
            append(known);
        }
    }

    private void append(Known known) {
        if (end == numbers.length) {
            int capacity = end + (end < MAX_RUNS ? end : end / 16);
            numbers = Arrays.copyOf(numbers, capacity);
            counts = Arrays.copyOf(counts, capacity);
        }
        numbers[end] = known.number;
        counts[end] = 1;
        known.lastRun = end++;
    }

    public boolean isEmpty() {
        return head == end;
    }

    /** Removes and returns the next signal; null if no signal remains. */
    public @Nullable WakeSignal poll() {
        if (isEmpty()) {
            return null;
        }
        WakeSignal next = byNumber.get(numbers[head]).signal;
        if (--counts[head] == 0 && ++head == end) {
            clear();
        }
        return next;
    }

    /** Returns the position to which {@link #rewind} can return, until the next {@link #poll}. */
    public int mark() {
        marked = end;
        return end;
    }

    /** Discards the signals that were added after a mark. */
    public void rewind(int mark) {
        end = mark;
        if (isEmpty()) {
            clear();
        }
    }

    public void clear() {
        if (byNumber.isEmpty()) {
            return; // Most commands send no signal.
        }
        // Clearing a whole map takes as long as the map has ever been large.
        byNumber.forEach(known -> bySignal.remove(known.signal));
        byNumber.clear();
        head = 0;
        end = 0;
        marked = 0;
        if (numbers.length > INITIAL_RUNS) {
            numbers = new int[INITIAL_RUNS];
            counts = new int[INITIAL_RUNS];
        }
    }
}
