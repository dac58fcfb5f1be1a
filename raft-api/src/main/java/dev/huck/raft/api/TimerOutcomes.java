package dev.huck.raft.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Machine} whose {@linkplain Machine#tick tick} runs scheduled commands, each of which may fail by itself. The
 * node records their outcomes as it records those of writes, and stops if a replay has other ones.
 */
public interface TimerOutcomes {
    /** The most commands of one tick whose outcomes are recorded. */
    int MAX_PER_TICK = 128;

    /**
     * The outcome of a scheduled command.
     *
     * @param command the command
     * @param error why the command has failed; null if it has not
     * @param resultHash a hash of the command's result that is the same in every JVM, for a
     *     {@linkplain Machine#isReplayVerified verified replay}
     */
    record Outcome(Command command, @Nullable String error, long resultHash) {
        /**
         * Creates an outcome without a result.
         *
         * @param command the command
         * @param error why the command has failed; null if it has not
         */
        public Outcome(Command command, @Nullable String error) {
            this(command, error, 0);
        }
    }

    /**
     * Called after each tick, on the same thread.
     *
     * @return the outcomes of the commands that the tick has run, in their order
     */
    List<Outcome> outcomesOfLastTick();
}
