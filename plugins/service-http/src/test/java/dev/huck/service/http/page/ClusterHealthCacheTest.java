package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.ClusterHealth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClusterHealthCacheTest {
    private static final ClusterHealth HEALTH = new ClusterHealth(List.of(), List.of());

    private final List<CompletableFuture<ClusterHealth>> requests = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private final ClusterHealthCache cache = new ClusterHealthCache(this::request, () -> now.toNanos());

    private CompletableFuture<ClusterHealth> request() {
        CompletableFuture<ClusterHealth> request = new CompletableFuture<>();
        requests.add(request);
        return request;
    }

    private void receiveFirstResult() {
        CompletableFuture<Void> poll = cache.refresh();
        assertFalse(poll.isDone());
        requests.get(0).complete(HEALTH);
        assertTrue(poll.isDone());
    }

    @Test
    void pollsShareOneRequestAndDoNotWaitWhileTheResultIsRecent() {
        receiveFirstResult();
        assertTrue(cache.refresh().isDone());
        assertEquals(1, requests.size());
        now = Duration.ofSeconds(1);
        assertTrue(cache.refresh().isDone());
        assertTrue(cache.refresh().isDone());
        assertEquals(2, requests.size());
        assertEquals(Optional.of(HEALTH), cache.latest());
    }

    @Test
    void oldResultIsNotShown() {
        receiveFirstResult();
        now = Duration.ofMinutes(1);
        assertFalse(cache.refresh().isDone());
        assertEquals(Optional.empty(), cache.latest());
    }

    @Test
    void failureReplacesTheResultButDoesNotFailThePoll() {
        receiveFirstResult();
        now = Duration.ofSeconds(1);
        cache.refresh().join();
        requests.get(1).completeExceptionally(new IllegalStateException("stopped"));
        cache.refresh().join();
        assertEquals(Optional.empty(), cache.latest());
    }
}
