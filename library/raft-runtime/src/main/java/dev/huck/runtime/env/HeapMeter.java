package dev.huck.runtime.env;

/** Measures the heap memory for long-lived objects, mainly the state machine's data. Thread-safe. */
public interface HeapMeter {

    /** @return bytes in use, including garbage; cheap */
    long used();

    /** @return the maximum size in bytes */
    long max();

    /** @return the maximum size in bytes, together with the memory for short-lived objects */
    default long maxWithYoungGeneration() {
        return max();
    }

    /** Runs a garbage collection, which may pause the process. */
    void collect();

    /** @return whether the process keeps running during {@link #collect}, so that the data can grow meanwhile */
    default boolean collectsConcurrently() {
        return false;
    }
}
