package dev.huck.system.campaign;

import java.io.IOException;
import java.util.List;

/**
 * Runs the cycles of a campaign; each cycle injects one fault and checks the outcome. Not thread-safe.
 *
 * @param <R> the result of a cycle, whose {@code toString()} is a line of the ledger file
 */
public interface FaultCycleRunner<R> extends AutoCloseable {
    /** Starts the processes under test. */
    void start() throws Exception;

    /**
     * Injects one fault, checks the data afterwards, and prints any violations.
     *
     * @param number the number of the cycle, from 1
     * @param seed the seed of the cycle's random choices
     */
    R run(int number, long seed) throws Exception;

    /** Whether the system under test recovered from the last fault, so that another cycle can follow. */
    boolean isHealthy();

    /** Returns the keys whose values have changed since the end of the cycle that wrote them. */
    List<String> changedKeys() throws Exception;

    /** Compares the states of the replicas, if there are any, and returns each difference that the cluster has ever found. */
    default List<String> divergences() throws IOException {
        return List.of();
    }

    @Override
    void close() throws IOException;
}
