package dev.huck.matrix;

import java.time.Duration;
import java.util.List;

/**
 * What the callers of a client notice at most, today: less is fine, and then belongs here. Times have no limit, as they depend
 * on the machine; the table compares them with {@link Targets}.
 */
record Limits(int handOverErrors, int killErrors, boolean isOnce) {
    /** Of the clients' own timeouts and the nodes' patience, the shortest is two seconds. Not all clients begin to wait at once. */
    static final Duration LONG_OUTAGE = Duration.ofMillis(1_500);

    /**
     * Those of a client.
     *
     * @param isLongOutage whether nobody could write for so long, as after a split vote, that clients may have given up waiting
     */
    static Limits of(Row row, Variant variant, boolean isLongOutage) {
        boolean isOwn = row.client().startsWith("huck-client");
        // The node that they are connected to lives on, and answers in time.
        boolean keepsConnection = !isOwn
                && !isLongOutage
                && variant.forwards()
                && (row.mode() == Mode.PLAIN || row.mode() == Mode.LEADER);
        // It fails at once until it knows the new leader, and is tried again every 50 ms.
        boolean failsFast =
                switch (row.client()) {
                    case "Jedis", "redis-py" -> row.mode() == Mode.SENTINEL;
                    case "redis-cli -c" -> variant == Variant.MOVED;
                    default -> false;
                };
        // The write that waits during the hand-over is answered READONLY, as after Redis's FAILOVER.
        boolean isRefused = variant == Variant.SENTINEL
                && List.of("Jedis", "Lettuce", "ioredis", "redis-py").contains(row.client());
        // When it hears of a new leader, it closes its connections to the old one, even one that waits for a reply.
        boolean leavesEarly = row.client().equals("Redisson") && !keepsConnection;
        return new Limits(
                leavesEarly || isRefused || isLongOutage ? 1 : 0,
                keepsConnection ? 0 : failsFast ? Integer.MAX_VALUE : 3,
                // Others may repeat a write by themselves; see LostReply.
                keepsConnection || isOwn);
    }
}
