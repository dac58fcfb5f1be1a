package dev.huck.raft.core.env;

/** Measures the heap memory for long-lived objects, mainly the state machine's data. Thread-safe. */
public interface Heap {

    /** @return bytes in use, including garbage; cheap */
    long used();

    /** @return the maximum size in bytes */
    long most();

    /** Runs a garbage collection, which may pause the process. */
    void collect();
}
