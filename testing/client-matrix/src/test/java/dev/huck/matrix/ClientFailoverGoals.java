package dev.huck.matrix;

import dev.huck.matrix.ClientWorkload.FailoverPhase;
import dev.huck.matrix.ClientWorkload.PhaseStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The goals for what a client's callers notice when the leader changes. The results table shows whether each client
 * reached them; only {@link ClientErrorLimits} fail a build.
 */
final class ClientFailoverGoals {
    static final String TEXT = """
            Targets: no warning, no error at the hand-over, nothing lost. When the leader is killed, clients of other
            nodes see no error and a gap of at most 2 s. * marks clients that follow the leader, and so lose their node.
            """;

    private static final Duration MAX_GAP = Duration.ofSeconds(2);

    private ClientFailoverGoals() {}

    /** Returns "reached", or the list of missed goals. */
    static String verdict(ClientWorkload run, ClientMatrixClusterVariant variant, int warnings, int lost) {
        boolean losesNode = followsLeader(run.row, variant);
        PhaseStats kill = run.stats(FailoverPhase.KILL);
        List<String> missed = new ArrayList<>();
        if (warnings > 0) {
            missed.add("warnings");
        }
        if (!run.stats(FailoverPhase.HAND_OVER).errors.isEmpty()) {
            missed.add("errors at the hand-over");
        }
        if (!losesNode && !kill.errors.isEmpty()) {
            missed.add("errors at the kill");
        }
        if (kill.done == 0 || (!losesNode && kill.gapNanos > MAX_GAP.toNanos())) {
            missed.add("gap");
        }
        if (lost > 0) {
            missed.add("lost");
        }
        return (losesNode ? "* " : "  ") + (missed.isEmpty() ? "reached" : "missed: " + String.join(", ", missed));
    }

    /**
     * Whether a client moves its connection to each new leader. Other clients keep their first connection as long as
     * that node serves them.
     */
    private static boolean followsLeader(RedisClientMatrixRow row, ClientMatrixClusterVariant variant) {
        return !variant.forwards()
                || row.client().startsWith("huck-client")
                || switch (row.mode()) {
                    case PLAIN, LEADER -> false;
                    case CLUSTER -> row.client().equals("Redisson");
                    case SENTINEL -> List.of("Jedis", "Redisson", "node-redis").contains(row.client());
                };
    }
}
