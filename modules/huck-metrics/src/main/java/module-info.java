/** Publishes a node's metrics through Micrometer; see {@link dev.huck.metrics.HuckMetrics}. */
@org.jspecify.annotations.NullMarked
module dev.huck.metrics {
    requires transitive dev.huck.raft.api;
    requires transitive micrometer.core;
    requires static org.jspecify;

    exports dev.huck.metrics;
}
