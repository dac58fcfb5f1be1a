package dev.huck.raft.testkit.linear;

import org.jspecify.annotations.Nullable;

/**
 * One operation of a history.
 *
 * @param called when it was called
 * @param returned when it returned, not before {@code called}; {@link Long#MAX_VALUE} if it never did, in which case it
 *     may take effect at any time or never
 * @param input the input
 * @param output the output; null if it is unknown
 * @param <I> what is asked
 * @param <O> what is answered
 */
public record Operation<I, O>(long called, long returned, I input, @Nullable O output) {}
