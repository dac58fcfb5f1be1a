package dev.huck.raft.testkit.sim;

import dev.huck.runtime.coverage.CoverageMark;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result and the statistics of one simulation run.
 *
 * @param violation the first violated invariant; null for none
 * @param events number of events
 * @param hash a hash of all events
 * @param virtualNanos the run's duration in virtual time
 * @param leaders number of terms with a leader
 * @param operations number of clients' operations that were answered and took effect
 * @param losses number of power failures that lost written data
 * @param counts how often each kind of event has happened to groups
 * @param marks the rare branches that the engine has taken
 */
public record SimulationResult(
        @Nullable String violation,
        long events,
        long hash,
        long virtualNanos,
        int leaders,
        int operations,
        int losses,
        Map<String, Long> counts,
        Set<CoverageMark> marks) {}
