package dev.huck.raft.testkit.linear;

import org.jspecify.annotations.Nullable;

/**
 * One operation of a history.
 *
 * @param called when the operation was called
 * @param returned when the operation returned, not before {@code called}; {@link Long#MAX_VALUE} if it never did, in
 *     which case it may take effect at any time or never
 * @param input the input
 * @param output the output; null if it is unknown
 * @param <I> the type of the input
 * @param <O> the type of the output
 */
public record Operation<I, O>(
        long called, long returned, I input, @Nullable O output) {}
