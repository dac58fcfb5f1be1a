package dev.huck.bench.peers;

import org.jspecify.annotations.Nullable;

/**
 * What a load came to.
 *
 * @param commands that were sent
 * @param perSecond how many a second
 * @param p50 median of how long one took, in microseconds
 * @param p99 the 99th percentile
 * @param failure of the first command that failed
 */
record Served(long commands, double perSecond, double p50, double p99, @Nullable String failure) {}
