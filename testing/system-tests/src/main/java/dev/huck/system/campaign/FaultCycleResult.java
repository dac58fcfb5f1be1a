package dev.huck.system.campaign;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The counts and timings of one fault cycle; one line of the ledger file.
 *
 * @param cycle the number of the cycle, from 1
 * @param seed the seed of the cycle's random choices
 * @param fault the injected fault
 * @param operations the number of operations in the history
 * @param acknowledged the number of acknowledged writes
 * @param unknown the number of writes with an unknown outcome
 * @param lost the number of acknowledged writes that were missing at the end of the cycle
 * @param stale the number of reads that missed an acknowledged write
 * @param violations the number of reported violations, including those for lost writes and stale reads
 * @param unavailableMillis the time from the start of the fault until a write sent after the fault was acknowledged
 * @param longestGapMillis the longest time without an acknowledged write since the start of the fault
 * @param seconds how long the cycle took
 * @param moves the number of replicas that were seen to move to another node
 */
record FaultCycleResult(
        int cycle,
        long seed,
        CampaignFaultKind fault,
        long operations,
        long acknowledged,
        long unknown,
        long lost,
        long stale,
        long violations,
        long unavailableMillis,
        long longestGapMillis,
        double seconds,
        int moves) {

    private static final Pattern LINE = Pattern.compile("cycle=(\\d+) seed=(-?\\d+) fault=(\\S+) operations=(\\d+)"
            + " acknowledged=(\\d+) unknown=(\\d+) lost=(\\d+) stale=(\\d+) violations=(\\d+) unavailable-ms=(\\d+)"
            + " longest-gap-ms=(\\d+) seconds=(\\S+)(?: moves=(\\d+))?");

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "cycle=%d seed=%d fault=%s operations=%d acknowledged=%d unknown=%d lost=%d stale=%d violations=%d"
                        + " unavailable-ms=%d longest-gap-ms=%d seconds=%.1f%s",
                cycle,
                seed,
                fault.label(),
                operations,
                acknowledged,
                unknown,
                lost,
                stale,
                violations,
                unavailableMillis,
                longestGapMillis,
                seconds,
                moves == 0 ? "" : " moves=" + moves);
    }

    static FaultCycleResult parse(String text) {
        Matcher line = LINE.matcher(text);
        if (!line.matches()) {
            throw new IllegalArgumentException("not a cycle: '" + text + "'");
        }
        return new FaultCycleResult(
                Integer.parseInt(line.group(1)),
                Long.parseLong(line.group(2)),
                CampaignFaultKind.parse(line.group(3)).iterator().next(),
                Long.parseLong(line.group(4)),
                Long.parseLong(line.group(5)),
                Long.parseLong(line.group(6)),
                Long.parseLong(line.group(7)),
                Long.parseLong(line.group(8)),
                Long.parseLong(line.group(9)),
                Long.parseLong(line.group(10)),
                Long.parseLong(line.group(11)),
                Double.parseDouble(line.group(12)),
                line.group(13) == null ? 0 : Integer.parseInt(line.group(13)));
    }
}
