package dev.huck.bench.peers;

import org.jspecify.annotations.Nullable;

/**
 * The result of one load, as measured in the leader's process.
 *
 * @param commands the number of commands sent, also before and after the measurement
 * @param seconds the duration of the measurement
 * @param perSecond commands per second
 * @param p50 median latency of a command, in microseconds
 * @param p99 99th percentile of the latency, in microseconds
 * @param failure the error message of the first failed command, or null
 */
record LoadMeasurement(
        long commands,
        double seconds,
        double perSecond,
        double p50,
        double p99,
        @Nullable String failure) {}
