package dev.huck.bench.peers;

/**
 * What a cluster did under a load.
 *
 * @param perSecond commands
 * @param p50 median of how long one took, in microseconds
 * @param p99 the 99th percentile
 * @param processorMicros processor time of all three nodes for a command, with what the load itself costs
 */
record Measured(double perSecond, double p50, double p99, double processorMicros) {}
