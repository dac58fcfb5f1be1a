package dev.huck.matrix;

import dev.huck.harness.NodeProcess;

/** Something that people run on Redis. It works from its creation until {@link #finish}. */
interface Application {
    /** How much it has done so far. Thread-safe. */
    long progress();

    /**
     * Ends its work, and asserts that nothing was lost.
     *
     * @param node shows the data
     * @return what it has done, for people
     */
    String finish(NodeProcess node) throws Exception;

    /** Frees everything, also after a failure. */
    void close();
}
