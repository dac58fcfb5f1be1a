package dev.huck.matrix;

import dev.huck.harness.NodeProcess;

/** A real-world application that uses the cluster as its Redis. It runs from its creation until {@link #finish}. */
interface RedisBackedApplication {
    /** Returns how many steps the application has completed so far. Thread-safe. */
    long progress();

    /**
     * Stops the application, and asserts that none of its writes was lost.
     *
     * @param node the node from which the data is read for verification
     * @return a human-readable summary of the application's work
     */
    String finish(NodeProcess node) throws Exception;

    /** Releases all resources, also after a failure. */
    void close();
}
