package dev.huck.system.campaign;

import java.util.Random;

/**
 * A fault that has been injected, with its timing and the action that heals it.
 *
 * @param startNanos when the injection started, in nanoseconds
 * @param effectiveNanos when the fault was fully in effect: killed nodes answer no command sent after this time
 * @param holdMillis how long the fault should last
 * @param majorityAvailable whether a majority of the nodes is left, which must accept writes before the fault is healed
 * @param healer the action that ends the fault
 */
public record InjectedFault(
        long startNanos, long effectiveNanos, int holdMillis, boolean majorityAvailable, Healer healer) {

    /** Returns this fault without the demand that writes succeed before it is healed. */
    InjectedFault withoutMajority() {
        return new InjectedFault(startNanos, effectiveNanos, holdMillis, false, healer);
    }

    /** Undoes a fault. */
    @FunctionalInterface
    public interface Healer {
        void heal() throws Exception;
    }

    /** Injects a fault into a healthy cluster. */
    @FunctionalInterface
    public interface Injector {
        InjectedFault inject(Random random) throws Exception;
    }
}
