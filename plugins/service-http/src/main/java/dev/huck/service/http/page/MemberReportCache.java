package dev.huck.service.http.page;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MemberReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Caches the latest status report of each member. At most one request per member is outstanding, however many browsers
 * poll. Thread-safe.
 */
final class MemberReportCache {
    /**
     * A report that arrives later than this appears in the next poll. The timeout is short so that the page can show an
     * election as it happens.
     */
    private static final long REFRESH_TIMEOUT_MILLIS = 150;

    private final Node node;
    private final Map<String, ReceivedReport> latestReports = new HashMap<>();
    private final Map<String, CompletableFuture<Void>> pendingRequests = new HashMap<>();

    /**
     * A member's status report, with its timing.
     *
     * @param report the member's report
     * @param receivedAtNanos when the report arrived, by {@link System#nanoTime}
     * @param roundTripNanos the round-trip time of the request
     */
    record ReceivedReport(MemberReport report, long receivedAtNanos, long roundTripNanos) {}

    MemberReportCache(Node node) {
        this.node = node;
    }

    /**
     * Requests new reports from the members. The future completes when all members have replied, or after a short
     * timeout.
     */
    synchronized CompletableFuture<Void> refresh(List<MemberInfo> members) {
        Set<String> addresses = new HashSet<>();
        members.forEach(member -> addresses.add(member.address()));
        latestReports.keySet().retainAll(addresses);
        for (String address : addresses) {
            if (!pendingRequests.containsKey(address)) {
                requestReport(address);
            }
        }
        return CompletableFuture.allOf(pendingRequests.values().toArray(new CompletableFuture<?>[0]))
                .completeOnTimeout(null, REFRESH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void requestReport(String address) {
        long start = System.nanoTime();
        CompletableFuture<Void> done = node.report(address)
                .handle((report, error) -> {
                    onReply(address, error == null ? report : Optional.empty(), start);
                    return (Void) null;
                })
                .toCompletableFuture();
        if (!done.isDone()) {
            pendingRequests.put(address, done);
        }
    }

    private synchronized void onReply(String address, Optional<MemberReport> report, long start) {
        pendingRequests.remove(address);
        long now = System.nanoTime();
        report.ifPresent(received -> latestReports.put(address, new ReceivedReport(received, now, now - start)));
    }

    /** Returns a member's latest report, or null if the member has never replied. */
    synchronized @Nullable ReceivedReport latest(String address) {
        return latestReports.get(address);
    }
}
