package dev.huck.raft.testkit.linear;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a history is linearizable, with the search of Wing and Gong and Lowe's memoization. Calls and returns
 * are kept in a list ordered by time. Any operation that was called before the first return in the list may be
 * linearized next. That operation is removed from the list, and reinserted when the search backtracks. A set of
 * operations that was already tried in the same state is not tried again.
 *
 * <p>Check histories of independent objects separately: the search may take time exponential in the number of
 * concurrent operations.
 */
public final class Linearizability {
    private Linearizability() {}

    /** The result of a check. */
    public enum Verdict {
        /** The history is linearizable. */
        LINEARIZABLE,
        /** The history is not linearizable. */
        NOT_LINEARIZABLE,
        /** The search reached its step limit without a result. */
        UNDECIDED
    }

    /**
     * Returns whether a given order of the operations proves a history linearizable. If the system under test knows
     * that order, no search is needed.
     *
     * @param order all operations that took effect
     * @param model the sequential behaviour
     * @param <S> the model's state
     * @param <I> the inputs
     * @param <O> the outputs
     * @return whether every output is correct and the order respects real time
     */
    public static <S, I, O> boolean isProvenBy(List<Operation<I, O>> order, Model<S, I, O> model) {
        S state = model.initial();
        long latestCall = Long.MIN_VALUE;
        for (Operation<I, O> operation : order) {
            latestCall = Math.max(latestCall, operation.called());
            S after = model.step(state, operation.input(), operation.output());
            if (operation.returned() < latestCall || after == null) {
                return false;
            }
            state = after;
        }
        return true;
    }

    /**
     * Searches for a linearization of a history.
     *
     * @param history the operations, in any order
     * @param model the sequential behaviour
     * @param maxSteps the number of steps after which to give up
     * @param <S> the model's state
     * @param <I> the inputs
     * @param <O> the outputs
     * @return the result
     */
    public static <S, I, O> Verdict check(List<Operation<I, O>> history, Model<S, I, O> model, long maxSteps) {
        return new LinearizationSearch<>(history, model).run(maxSteps);
    }

    /** A call or a return, in a linked list ordered by time. */
    private static final class HistoryEvent<I, O> {
        final int number;
        final Operation<I, O> operation;
        /** For a call, its return, or null if there is none; for a return, null. */
        @Nullable
        HistoryEvent<I, O> end;

        final boolean isCall;

        @Nullable
        HistoryEvent<I, O> previous;

        @Nullable
        HistoryEvent<I, O> next;

        HistoryEvent(int number, Operation<I, O> operation, boolean isCall) {
            this.number = number;
            this.operation = operation;
            this.isCall = isCall;
        }

        long time() {
            return isCall ? operation.called() : operation.returned();
        }
    }

    private record LinearizedCall<S, I, O>(HistoryEvent<I, O> call, S before) {}

    private record VisitedState(BitSet taken, Object state) {}

    private static final class LinearizationSearch<S, I, O> {
        private final Model<S, I, O> model;
        private @Nullable HistoryEvent<I, O> first;
        private final BitSet taken = new BitSet();
        private final Set<VisitedState> seen = new HashSet<>();
        private final List<LinearizedCall<S, I, O>> stack = new ArrayList<>();
        private int remainingReturns;

        LinearizationSearch(List<Operation<I, O>> history, Model<S, I, O> model) {
            this.model = model;
            List<HistoryEvent<I, O>> nodes = new ArrayList<>();
            for (int i = 0; i < history.size(); i++) {
                Operation<I, O> operation = history.get(i);
                HistoryEvent<I, O> call = new HistoryEvent<>(i, operation, true);
                nodes.add(call);
                if (operation.returned() != Long.MAX_VALUE) {
                    call.end = new HistoryEvent<>(i, operation, false);
                    nodes.add(call.end);
                    remainingReturns++;
                }
            }
            // A call sorts before a return with the same time, so the two operations count as overlapping.
            nodes.sort(Comparator.<HistoryEvent<I, O>>comparingLong(HistoryEvent::time)
                    .thenComparing(node -> !node.isCall));
            for (int i = 0; i < nodes.size(); i++) {
                HistoryEvent<I, O> node = nodes.get(i);
                node.previous = i == 0 ? null : nodes.get(i - 1);
                node.next = i + 1 == nodes.size() ? null : nodes.get(i + 1);
            }
            first = nodes.isEmpty() ? null : nodes.get(0);
        }

        Verdict run(long maxSteps) {
            S state = model.initial();
            HistoryEvent<I, O> at = first;
            for (long step = 0; remainingReturns > 0; step++) {
                if (step == maxSteps) {
                    return Verdict.UNDECIDED;
                }
                if (at != null && at.isCall) {
                    S after = model.step(state, at.operation.input(), at.operation.output());
                    if (after != null && isNew(at.number, after)) {
                        stack.add(new LinearizedCall<>(at, state));
                        state = after;
                        take(at);
                        at = first;
                    } else {
                        at = at.next;
                    }
                } else {
                    // The search has reached a return whose call is not linearized yet, or the end of the list, so it
                    // must backtrack.
                    if (stack.isEmpty()) {
                        return Verdict.NOT_LINEARIZABLE;
                    }
                    LinearizedCall<S, I, O> last = stack.remove(stack.size() - 1);
                    state = last.before;
                    undoTake(last.call);
                    at = last.call.next;
                }
            }
            return Verdict.LINEARIZABLE;
        }

        private boolean isNew(int number, S state) {
            taken.set(number);
            boolean added = seen.add(new VisitedState((BitSet) taken.clone(), state));
            taken.clear(number);
            return added;
        }

        private void take(HistoryEvent<I, O> call) {
            taken.set(call.number);
            unlink(call);
            if (call.end != null) {
                unlink(call.end);
                remainingReturns--;
            }
        }

        private void undoTake(HistoryEvent<I, O> call) {
            taken.clear(call.number);
            if (call.end != null) {
                relink(call.end);
                remainingReturns++;
            }
            relink(call);
        }

        private void unlink(HistoryEvent<I, O> node) {
            if (node.previous == null) {
                first = node.next;
            } else {
                node.previous.next = node.next;
            }
            if (node.next != null) {
                node.next.previous = node.previous;
            }
        }

        /** Reverts the last {@link #unlink}. */
        private void relink(HistoryEvent<I, O> node) {
            if (node.previous == null) {
                first = node;
            } else {
                node.previous.next = node;
            }
            if (node.next != null) {
                node.next.previous = node;
            }
        }
    }
}
