package dev.huck.raft.testkit.linear;

import org.jspecify.annotations.Nullable;

/**
 * A sequential specification: the effect of each operation if operations are executed one after the other.
 *
 * @param <S> the state; immutable, with {@code equals} and {@code hashCode}
 * @param <I> the type of an operation's input
 * @param <O> the type of an operation's output
 */
public interface Model<S, I, O> {

    /** @return the state before the first operation */
    S initial();

    /**
     * Applies an operation.
     *
     * @param state the state before the operation
     * @param input the input
     * @param output the observed output; null if it is unknown
     * @return the next state; null if this output is impossible in this state
     */
    @Nullable
    S step(S state, I input, @Nullable O output);
}
