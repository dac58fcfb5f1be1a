package dev.huck.system.campaign;

import java.util.Random;

/**
 * A fault that has been injected, with its timing and the action that heals it.
 *
 * @param begun when the injection started, in nanoseconds
 * @param complete when the fault was fully in effect: killed nodes answer no command sent after this time
 * @param holdMillis how long the fault should last
 * @param served whether a majority of the nodes is left, which must accept writes before the fault is healed
 * @param healing the action that ends the fault
 */
public record Inflicted(long begun, long complete, int holdMillis, boolean served, Healing healing) {

    /** Undoes a fault. */
    @FunctionalInterface
    public interface Healing {
        void heal() throws Exception;
    }

    /** Injects a fault into a healthy cluster. */
    @FunctionalInterface
    public interface Cause {
        Inflicted inflict(Random random) throws Exception;
    }
}
