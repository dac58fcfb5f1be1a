/** Publishes a node's metrics, and observes the calls of typed services, through Micrometer. */
@org.jspecify.annotations.NullMarked
module dev.huck.metrics {
    requires transitive dev.huck.raft.api;
    requires transitive micrometer.core;
    requires transitive micrometer.observation;
    requires static dev.huck.json;
    requires static org.jspecify;

    exports dev.huck.metrics;
}
