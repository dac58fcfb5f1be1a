package dev.huck.system.campaign;

import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** Formats the totals and failover times of all cycles as one line. */
final class FaultCampaignSummary {
    private FaultCampaignSummary() {}

    static String of(List<FaultCycleResult> cycles, String electionTimeout) {
        long[] gaps = cycles.stream()
                .filter(cycle -> cycle.fault().measuresFailover())
                .mapToLong(FaultCycleResult::unavailableMillis)
                .sorted()
                .toArray();
        long moves = sum(cycles, FaultCycleResult::moves);
        return String.format(
                Locale.ROOT,
                "cycles=%d%s operations=%d acknowledged=%d unknown=%d lost=%d stale=%d violations=%d unavailability of=%d"
                        + " median=%s p90=%s worst=%s election-timeout=%s",
                cycles.size(),
                moves == 0 ? "" : " moves=" + moves,
                sum(cycles, FaultCycleResult::operations),
                sum(cycles, FaultCycleResult::acknowledged),
                sum(cycles, FaultCycleResult::unknown),
                sum(cycles, FaultCycleResult::lost),
                sum(cycles, FaultCycleResult::stale),
                sum(cycles, FaultCycleResult::violations),
                gaps.length,
                quantile(gaps, 0.5),
                quantile(gaps, 0.9),
                quantile(gaps, 1),
                electionTimeout);
    }

    private static long sum(List<FaultCycleResult> cycles, ToLongFunction<FaultCycleResult> figure) {
        return cycles.stream().mapToLong(figure).sum();
    }

    /** Returns the nearest-rank quantile: the smallest value that the given fraction of all values does not exceed. */
    private static String quantile(long[] sorted, double part) {
        int rank = (int) Math.ceil(part * sorted.length);
        return rank == 0 ? "none" : sorted[rank - 1] + "ms";
    }
}
