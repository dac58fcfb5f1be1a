package dev.huck.runtime.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.testing.ManualEventThread;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplyBatcherTest {
    private final ManualEventThread thread = new ManualEventThread();
    private final BatchingQueue<Runnable> tasks = new BatchingQueue<>(thread, 100, this::runBatch);
    private final ApplyBatcher batcher = new ApplyBatcher(thread, tasks);
    private final List<String> done = new ArrayList<>();
    private boolean hasWaitingClients;

    private void runBatch(List<Runnable> batch) {
        batch.forEach(Runnable::run);
        batcher.endBatch(true, hasWaitingClients);
    }

    private void commit(String entry, long bytes, boolean isAwaited) {
        batcher.submit(() -> done.add(entry), bytes, isAwaited);
        thread.run();
    }

    private void commit(String entry) {
        commit(entry, 100, false);
    }

    @Test
    void firstEntryIsAppliedAtOnceAndTheNextOnesTogether() {
        commit("a");
        commit("b");
        commit("c");
        assertEquals(List.of("a"), done);
        thread.advanceTime(ApplyBatcher.INTERVAL_NANOS);
        assertEquals(List.of("a", "b", "c"), done);
        assertEquals(2, thread.wakeUps);
    }

    @Test
    void entryAfterAQuietPeriodIsAppliedAtOnce() {
        commit("a");
        thread.advanceTime(ApplyBatcher.INTERVAL_NANOS);
        commit("b");
        assertEquals(List.of("a", "b"), done);
    }

    @Test
    void readFindsTheDelayedEntriesApplied() {
        commit("a");
        commit("b");
        tasks.post(() -> done.add("read"));
        thread.run();
        assertEquals(List.of("a", "b", "read"), done);
    }

    @Test
    void awaitedEntryIsNotDelayed() {
        commit("a");
        commit("b", 100, true);
        assertEquals(List.of("a", "b"), done);
    }

    @Test
    void noEntryIsDelayedOnceAClientWaits() {
        commit("a");
        tasks.post(() -> hasWaitingClients = true);
        thread.run();
        commit("b");
        commit("c");
        assertEquals(List.of("a", "b", "c"), done);
    }

    @Test
    void entryThatArrivesWhileAClientBeginsToWaitIsNotDelayed() {
        commit("a");
        tasks.post(() -> {
            hasWaitingClients = true;
            batcher.submit(() -> done.add("b"), 100, false);
        });
        thread.run();
        assertEquals(List.of("a", "b"), done);
    }

    @Test
    void manyBytesAreNotDelayed() {
        commit("a");
        commit("b", ApplyBatcher.MAX_DELAYED_BYTES, false);
        commit("c");
        assertEquals(List.of("a", "b", "c"), done);
    }
}
