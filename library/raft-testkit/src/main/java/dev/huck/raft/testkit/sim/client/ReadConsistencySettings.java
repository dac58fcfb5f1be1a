package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.testkit.sim.world.SimRandom;

/**
 * The read settings of a client's connection.
 *
 * @param consistency the consistency
 * @param maxStale maximum staleness at {@code LOW}, in milliseconds; below 0 for none
 * @param minIndex the minimum index; 0 for none
 */
record ReadConsistencySettings(Consistency consistency, long maxStale, long minIndex) {
    private static final long MILLI = 1_000_000L;

    /**
     * Chooses random read settings.
     *
     * @param shown the highest log position that any client has seen, which clients may pass on to each other
     */
    static ReadConsistencySettings draw(SimRandom random, long shown) {
        long minIndex = random.chance(0.3) ? shown >> 16 : 0;
        return switch (random.nextInt(6)) {
            case 0 -> new ReadConsistencySettings(Consistency.HIGH, -1, minIndex);
            case 1 -> new ReadConsistencySettings(Consistency.MEDIUM, -1, minIndex);
            case 2, 3 -> new ReadConsistencySettings(Consistency.LOW, -1, minIndex);
            default ->
                new ReadConsistencySettings(Consistency.LOW, random.nextBoolean() ? 0 : random.nextLong(600), minIndex);
        };
    }

    /** Returns the command that applies these settings to a connection. */
    Command command() {
        StringBuilder words = new StringBuilder(consistency.name());
        if (maxStale >= 0) {
            words.append(" MAXSTALE ").append(maxStale);
        }
        if (minIndex > 0) {
            words.append(" MININDEX ").append(minIndex);
        }
        return Command.of("RAFT", (Object[]) ("READ " + words).split(" "));
    }

    /**
     * Returns the staleness cutoff: a read sent now must reflect everything that clients had seen by that time.
     * Negative if there is no bound.
     */
    long since(long now) {
        // A node's clock rate may differ from simulated time by almost 5%.
        return maxStale < 0 ? -1 : Math.max(0, now - maxStale * MILLI - maxStale * MILLI / 20);
    }
}
