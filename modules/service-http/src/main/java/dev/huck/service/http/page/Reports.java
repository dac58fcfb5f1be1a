package dev.huck.service.http.page;

import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.MemberReport;
import dev.huck.raft.api.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the members last said of themselves. Each is asked once at a time, however many look. Thread-safe. */
final class Reports {
    /**
     * A member that has not answered by then appears in the next answer. It has to be short, because elections are.
     */
    private static final long PATIENCE_MILLIS = 150;

    private final Node node;
    private final Map<String, Heard> heard = new HashMap<>();
    private final Map<String, CompletableFuture<Void>> asked = new HashMap<>();

    /**
     * A member's answer.
     *
     * @param report what it said
     * @param at when it came, by {@link System#nanoTime}
     * @param nanos how long it took
     */
    record Heard(MemberReport report, long at, long nanos) {}

    Reports(Node node) {
        this.node = node;
    }

    /** Asks the members. Completed once all have answered, or after a moment. */
    synchronized CompletableFuture<Void> refresh(List<MemberInfo> members) {
        Set<String> addresses = new HashSet<>();
        members.forEach(member -> addresses.add(member.address()));
        heard.keySet().retainAll(addresses);
        for (String address : addresses) {
            if (!asked.containsKey(address)) {
                ask(address);
            }
        }
        return CompletableFuture.allOf(asked.values().toArray(new CompletableFuture<?>[0]))
                .completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void ask(String address) {
        long start = System.nanoTime();
        CompletableFuture<Void> done = node.report(address)
                .handle((report, error) -> {
                    answered(address, error == null ? report : Optional.empty(), start);
                    return (Void) null;
                })
                .toCompletableFuture();
        if (!done.isDone()) {
            asked.put(address, done);
        }
    }

    private synchronized void answered(String address, Optional<MemberReport> report, long start) {
        asked.remove(address);
        long now = System.nanoTime();
        report.ifPresent(said -> heard.put(address, new Heard(said, now, now - start)));
    }

    /** A member's last answer; null if it has not answered since the page was opened. */
    synchronized @Nullable Heard last(String address) {
        return heard.get(address);
    }
}
