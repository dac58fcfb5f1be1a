package dev.huck.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The last check of a cluster: its replicas have equal states, and no node has ever said otherwise. */
public final class StateComparisons {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The status forgets a difference when its node restarts, but the log keeps it. */
    private static final Predicate<String> IS_ALARM = Pattern.compile(
                    "STATE DIFFERS FROM ALL OTHERS|STATES OF THE NODES DIFFER|differs from that of all others")
            .asPredicate();

    private StateComparisons() {}

    /** Throws an {@link AssertionError} if there are {@link #alarms}. */
    public static void assertNoAlarm(ClusterProcesses cluster) throws IOException {
        List<String> alarms = alarms(cluster);
        if (!alarms.isEmpty()) {
            throw new AssertionError(String.join("\n", alarms));
        }
    }

    /**
     * Compares the states of all groups, and returns each difference that this or an earlier comparison has found. Ratis
     * compares nothing.
     *
     * @param cluster all its members must be running, and hold no protocol
     * @throws IOException if no comparison is complete within {@link Await#TIMEOUT}
     */
    public static List<String> alarms(ClusterProcesses cluster) throws IOException {
        if (cluster.options().contains("ratis")) {
            return List.of();
        }
        List<String> alarms = new ArrayList<>(Await.retrying(
                "complete comparison",
                RETRY_NANOS,
                () -> compare(cluster.alive().get(0))));
        for (NodeProcess node : cluster.nodes()) {
            node.stderr().lines().filter(IS_ALARM).forEach(line -> alarms.add(node.address() + " has logged " + line));
        }
        return alarms;
    }

    private static List<String> compare(NodeProcess node) throws IOException {
        Object reply = node.ask("RAFT", "COMPARE");
        if ("OK".equals(reply)) {
            return List.of();
        } else if (reply instanceof RespTestClient.ErrorReply error
                && error.message().contains(" differs from ")) {
            return List.of("RAFT COMPARE: " + error.message());
        }
        throw new IOException(String.valueOf(reply));
    }
}
