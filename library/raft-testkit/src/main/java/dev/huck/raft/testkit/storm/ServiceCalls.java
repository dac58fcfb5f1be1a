package dev.huck.raft.testkit.storm;

import dev.huck.raft.api.HuckException;
import java.util.random.RandomGenerator;

/**
 * One step of a simulated client of a typed service, for {@link Storm#calls}.
 *
 * @param <T> the service's interface
 */
@FunctionalInterface
public interface ServiceCalls<T> {
    /**
     * Calls the service, and may check the results. Must use no other threads, and no other source of randomness.
     *
     * @param service the proxy; a call waits in virtual time
     * @param random the client's random numbers
     * @throws Exception a checked exception only ends this step, as does {@link HuckException.OutcomeUnknown}; anything
     *     else fails the storm
     */
    void run(T service, RandomGenerator random) throws Exception;
}
