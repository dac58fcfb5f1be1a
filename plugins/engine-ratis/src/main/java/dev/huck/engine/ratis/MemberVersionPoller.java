package dev.huck.engine.ratis;

import dev.huck.runtime.env.EventThread;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * On the leader, asks the followers for their versions twice a second, as any of them may have restarted with another build.
 *
 * @param answered receives the reports of each round by store id, on any thread
 */
record MemberVersionPoller(
        EventThread thread,
        RatisDivision ratis,
        RatisAgreedConfiguration agreed,
        Consumer<Map<Long, VersionReport>> answered) {
    private static final long INTERVAL_NANOS = 500_000_000L;

    /** Repeats the round until the thread is closed. */
    @SuppressWarnings("FutureReturnValueIgnored") // A failed round has no reports.
    void pollPeriodically() {
        Map<Long, VersionReport> reports = new ConcurrentHashMap<>();
        CompletableFuture.completedFuture(reports)
                .thenCompose(this::poll)
                .orTimeout(ratis.electionTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((all, failure) -> {
                    if (failure != null) {
                        LoggerFactory.getLogger("dev.huck.raft").debug("a member has not told its versions", failure);
                    }
                    if (ratis.isLeader()) {
                        answered.accept(Map.copyOf(reports));
                    }
                    thread.execute(() -> thread.schedule(INTERVAL_NANOS, this::pollPeriodically));
                });
    }

    private CompletableFuture<Void> poll(Map<Long, VersionReport> reports) {
        Map<RatisMemberId, Boolean> responding = ratis.followers();
        int inUse = agreed.configuration().machine();
        return CompletableFuture.allOf(responding.keySet().stream()
                .filter(responding::get)
                .map(name -> ratis.askVersions(name, inUse).thenAccept(report -> reports.put(name.store(), report)))
                .toArray(CompletableFuture<?>[]::new));
    }
}
