package dev.huck.runtime.apply;

import dev.huck.raft.api.ShortReads;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.StallTimer;
import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.request.ClientRequest;
import java.util.List;

/**
 * Answers {@linkplain ShortReads short reads} without waking the state machine thread. Their batches apply nothing and
 * call no listener, so the thread that has made the reads ready may run them in the sleeping thread's place. Such a
 * batch may overtake an ordinary one, because every read checks for itself that the state is recent enough.
 * Thread-safe.
 */
final class ShortReadRunner {
    private static final int MAX_TASKS_PER_BATCH = 4096;

    /** A thread that has more reads at once is busy, and gains more from a second processor than a wake-up costs. */
    private static final int MAX_READS_PER_BATCH = 64;

    private final NodeEnvironment environment;
    private final BatchingQueue<Runnable> ordinary;
    private final BatchingQueue<ReadyReads> readsOnly;
    private final ConnectionsAwaitingProcessing pending;
    private final ReplyScheduler replyScheduler;
    private final ApplyBatcher applyBatcher;
    private final StallTimer batchTimer;

    /** @param touch marks the reads' connections to be processed */
    private record ReadyReads(int count, Runnable touch) {}

    /** @param ordinary the tasks of the state machine thread's ordinary batches */
    ShortReadRunner(
            NodeEnvironment environment,
            EventThread thread,
            BatchingQueue<Runnable> ordinary,
            ConnectionsAwaitingProcessing pending,
            ReplyScheduler replyScheduler,
            ApplyBatcher applyBatcher,
            StallTimer batchTimer) {
        this.environment = environment;
        this.ordinary = ordinary;
        this.readsOnly = BatchingQueue.nonBlocking(thread, MAX_TASKS_PER_BATCH, this::runBatch);
        this.pending = pending;
        this.replyScheduler = replyScheduler;
        this.applyBatcher = applyBatcher;
        this.batchTimer = batchTimer;
    }

    /** Lets confirmed reads run once the given index is applied. */
    void onConfirmed(List<? extends ClientRequest> reads, long index, long term) {
        post(mayAllBeShort(reads), reads.size(), () -> pending.markReady(reads, index, term));
    }

    /**
     * Processes a connection with a number of new operations, the first of which is a read that needs no confirmation.
     */
    void onQueued(QueuedRead first, int count) {
        ReplyQueue replies = first.replies();
        post(first.mayBeShort(), count, () -> pending.touch(replies));
    }

    private static boolean mayAllBeShort(List<? extends ClientRequest> reads) {
        for (int i = 0; i < reads.size(); i++) {
            if (!((QueuedRead) reads.get(i)).mayBeShort()) {
                return false;
            }
        }
        return true;
    }

    /** Reads join an ordinary batch that is waiting, because they may need its entries. */
    private void post(boolean mayBeShort, int count, Runnable touch) {
        if (mayBeShort && ordinary.isEmpty()) {
            readsOnly.post(new ReadyReads(count, touch));
        } else {
            ordinary.post(touch);
        }
    }

    private void runBatch(List<ReadyReads> batch) {
        int count = 0;
        for (ReadyReads reads : batch) {
            count += reads.count;
        }
        // The replies that an ordinary batch has left for the next one may run an application's callbacks.
        if (count > MAX_READS_PER_BATCH || pending.touchedCount() > 0) {
            batch.forEach(reads -> ordinary.post(reads.touch));
            return;
        }
        batchTimer.added(environment.nanoTime());
        try {
            batch.forEach(reads -> reads.touch.run());
            replyScheduler.answerTouched(true);
            applyBatcher.endBatch(false, pending.hasDeferred());
        } finally {
            batchTimer.done(1, environment.nanoTime());
        }
    }
}
