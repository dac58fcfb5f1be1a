package dev.huck.bench.peers;

/**
 * The throughput, latency and CPU time of a cluster under one load.
 *
 * @param perSecond commands per second
 * @param p50 median latency of a command, in microseconds
 * @param p99 99th percentile of the latency, in microseconds
 * @param processorMicros CPU time of all three nodes per command, including the cost of generating the load
 */
record ClusterMeasurement(double perSecond, double p50, double p99, double processorMicros) {}
