package dev.huck.engine.ratis;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the followers that stay behind the leader at the same commit index. Not thread-safe. */
final class StalledFollowerDetector {
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(15);
    private static final int ELECTION_TIMEOUTS = 10;

    private record Progress(long commitIndex, long sinceNanos) {}

    private final long timeoutNanos;
    private final Map<RatisMemberId, Progress> progress = new HashMap<>();

    StalledFollowerDetector(Duration electionTimeout) {
        timeoutNanos = Math.max(MIN_TIMEOUT.toNanos(), ELECTION_TIMEOUTS * electionTimeout.toNanos());
    }

    /**
     * Records the followers' progress, and returns those that have made none for the timeout.
     *
     * @param lagging the commit indexes of the followers that should advance; all other followers are forgotten
     */
    Set<RatisMemberId> update(Map<RatisMemberId, Long> lagging, long nowNanos) {
        progress.keySet().retainAll(lagging.keySet());
        lagging.forEach((follower, index) -> {
            Progress last = progress.get(follower);
            if (last == null || last.commitIndex() != index) {
                progress.put(follower, new Progress(index, nowNanos));
            }
        });
        return progress.entrySet().stream()
                .filter(each -> nowNanos - each.getValue().sinceNanos() >= timeoutNanos)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Starts the timeout again for all followers. */
    void reset() {
        progress.clear();
    }
}
