package dev.huck.raft.testkit.sim.profile;

import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.sim.world.SimRandom;
import java.time.Duration;

/**
 * The settings of client sessions in a run. Usually the limits are so low that sessions often expire, are evicted or
 * are full.
 *
 * @param clients number of clients with a session
 * @param replyLossRate the probability that a client drops a batch of replies
 * @param window maximum number of pending commands of a client
 * @param expiryMillis time after which an idle session expires
 * @param maxSessions maximum number of sessions
 * @param replyBytes maximum bytes of unacknowledged replies per session
 * @param totalBytes maximum bytes of all sessions
 */
public record SimClientSessionProfile(
        int clients,
        double replyLossRate,
        int window,
        long expiryMillis,
        int maxSessions,
        int replyBytes,
        long totalBytes) {

    /** The settings of a run in which no client uses sessions. */
    static final SimClientSessionProfile NONE = new SimClientSessionProfile(0, 0, 1, 3_600_000, 10, 1_000, 10_000);

    static SimClientSessionProfile draw(SimRandom random) {
        boolean tiny = random.chance(0.4);
        return new SimClientSessionProfile(
                1 + random.nextInt(3),
                0.3,
                1 + random.nextInt(6),
                random.chance(0.5) ? 3_600_000 : 500 + random.nextLong(6_000),
                random.chance(0.3) ? 1 + random.nextInt(3) : 100,
                // A reply takes 53 bytes; replies that are too large to be cached at all are covered by unit tests.
                tiny ? 21 + random.nextInt(200) : 100_000,
                random.chance(0.3) ? 200 + random.nextLong(600) : 100_000);
    }

    public void applyTo(Options.Builder options) {
        options.sessionExpiry(Duration.ofMillis(expiryMillis))
                .maxSessions(maxSessions)
                .sessionReplyBytes(replyBytes)
                .sessionTotalBytes(totalBytes);
    }
}
