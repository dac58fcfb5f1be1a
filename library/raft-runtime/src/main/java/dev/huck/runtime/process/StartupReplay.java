package dev.huck.runtime.process;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * The replay of the logs that a node's replicas had at its start. Until it is complete, the node announces no newer
 * version of its program: the replay may still refuse the program, and the previous one must then be able to start.
 * Thread-safe.
 */
public final class StartupReplay {
    private final List<BooleanSupplier> parts = new CopyOnWriteArrayList<>();

    /** Adds a part of the replay. Call before the node's engine starts. */
    public void add(BooleanSupplier isComplete) {
        parts.add(isComplete);
    }

    public boolean isComplete() {
        return parts.stream().allMatch(BooleanSupplier::getAsBoolean);
    }
}
