package dev.huck.matrix;

import java.time.Duration;
import java.util.List;

/**
 * The maximum errors and duplicate writes that a client's callers may see; tighten a limit when a client does better.
 * Durations have no limit because they depend on the host; the results table compares them with {@link ClientFailoverGoals}.
 */
record ClientErrorLimits(int transferErrors, int killErrors, boolean forbidsDuplicates) {
    /**
     * The shortest timeout of any client or node is two seconds. This threshold is lower, because not all clients start
     * waiting at the same time.
     */
    static final Duration LONG_OUTAGE = Duration.ofMillis(1_500);

    /**
     * Returns the limits for one client in one cluster variant.
     *
     * @param isLongOutage whether writes were unavailable for so long, as after a split vote, that clients may have
     *     timed out
     */
    static ClientErrorLimits of(RedisClientMatrixRow row, ClientMatrixClusterVariant variant, boolean isLongOutage) {
        boolean isHuckClient = row.client().startsWith("huck-client");
        // The node that the client is connected to stays alive and answers in time.
        boolean keepsConnection = !isHuckClient
                && !isLongOutage
                && variant.forwards()
                && (row.mode() == ClientConnectionMode.PLAIN || row.mode() == ClientConnectionMode.LEADER);
        // The client fails immediately until it knows the new leader, and the test retries every 50 ms.
        boolean failsFast = switch (row.client()) {
            case "Jedis", "redis-py" -> row.mode() == ClientConnectionMode.SENTINEL;
            case "redis-cli -c" -> variant == ClientMatrixClusterVariant.MOVED;
            default -> false;
        };
        // A write that is pending during the leadership transfer is answered with READONLY, as after Redis's FAILOVER.
        boolean isRefused = variant == ClientMatrixClusterVariant.SENTINEL
                && List.of("Jedis", "Lettuce", "ioredis", "redis-py").contains(row.client());
        // When Redisson learns of a new leader, it closes its connections to the old leader, even a connection with a
        // pending reply.
        boolean closesOldConnections = row.client().equals("Redisson") && !keepsConnection;
        // The deposed leader closes its connections, and the outcome of a pending write is then unknown.
        boolean isDisconnected = variant == ClientMatrixClusterVariant.SENTINEL && isHuckClient;
        return new ClientErrorLimits(
                closesOldConnections || isRefused || isDisconnected || isLongOutage ? 1 : 0,
                keepsConnection ? 0 : failsFast ? Integer.MAX_VALUE : 3,
                // Other clients may retry a write automatically; see LostReplyCase.
                keepsConnection || isHuckClient);
    }
}
