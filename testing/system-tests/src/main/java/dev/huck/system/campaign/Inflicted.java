package dev.huck.system.campaign;

import java.util.Random;

/**
 * A fault that has happened.
 *
 * @param begun when it began; nanoseconds
 * @param complete since when it was there in full: whoever is dead answers nothing that is asked from here on
 * @param holdMillis how long it is to last
 * @param served whether a majority is left, which must take writes before anything is healed
 * @param healing what ends it
 */
public record Inflicted(long begun, long complete, int holdMillis, boolean served, Healing healing) {

    /** Undoes a fault. */
    @FunctionalInterface
    public interface Healing {
        void heal() throws Exception;
    }

    /** Does something to a cluster that is whole. */
    @FunctionalInterface
    public interface Cause {
        Inflicted inflict(Random random) throws Exception;
    }
}
