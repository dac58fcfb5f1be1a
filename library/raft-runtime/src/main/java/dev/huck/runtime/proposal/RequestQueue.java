package dev.huck.runtime.proposal;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.Proposer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Queues clients' requests for the event loop, but wakes the loop only if it has to act at once. Other
 * requests would only wait in the loop for a commit, a ReadIndex round or other clients, and waking a thread costs more
 * than most commands.
 *
 * <p>A client thread counts a request before adding it to the queue, and then checks the limit. The event loop sets
 * the limit before checking the queue. So at least one of the two threads notices when the limit is exceeded.
 */
public final class RequestQueue implements Proposer {
    /**
     * A write counts as one extra request for each multiple of this many bytes, because a few large commands also fill
     * an entry.
     */
    private static final int BYTES_PER_EXTRA_COUNT = 1 << 10;

    private static final int MAX_ITEMS_PER_BATCH = 4096;

    private final Replicator replicator;
    private final EngineTraits traits;
    private final NodeEnvironment environment;
    private final Options options;
    private final Queue<Consumer<ClientRequestProcessor>> items = new ConcurrentLinkedQueue<>();

    // Written only on the event-loop thread.
    private volatile boolean answersForwardedWrites;
    private volatile boolean isStopped;

    private final RequestCounter writes = new RequestCounter();
    private final RequestCounter reads = new RequestCounter();

    // Used only on the event-loop thread.
    private int dequeuedWrites;
    private int dequeuedReads;
    private int drained;

    /** Counts the queued requests of one kind, reads or writes. */
    private static final class RequestCounter {
        /** Requests that are in the queue, or about to be. */
        final AtomicInteger queued = new AtomicInteger();
        /** How many requests may be queued without waking the event loop. */
        volatile int limit;

        void add(int count) {
            if (count != 0) {
                queued.addAndGet(count);
            }
        }

        boolean isOverLimit() {
            return queued.get() > limit;
        }
    }

    public RequestQueue(Replicator replicator, EngineTraits traits, NodeEnvironment environment, Options options) {
        this.replicator = replicator;
        this.traits = traits;
        this.environment = environment;
        this.options = options;
    }

    @Override
    public void submit(List<? extends ClientRequest> requests) {
        int written = 0;
        int read = 0;
        boolean isUrgent = false;
        for (int i = 0; i < requests.size(); i++) {
            ClientRequest request = requests.get(i);
            if (request.isWrite()) {
                written += 1 + (int) (request.cost() / BYTES_PER_EXTRA_COUNT);
            } else {
                read++;
            }
            isUrgent |= isUrgent(request);
        }
        enqueue(requests, written, read);
        if (isUrgent || isOverLimit()) {
            wake();
        }
    }

    /** Queues a task behind the requests submitted so far. The caller makes sure that the event loop runs a batch. */
    void add(Consumer<ClientRequestProcessor> task) {
        items.add(task);
    }

    /** Queues a task behind the requests submitted so far, and wakes the event loop. */
    void post(Consumer<ClientRequestProcessor> task) {
        items.add(task);
        wake();
    }

    private void enqueue(List<? extends ClientRequest> requests, int written, int read) {
        writes.add(written);
        reads.add(read);
        items.add(processor -> {
            dequeuedWrites += written;
            dequeuedReads += read;
            drained += requests.size();
            processor.add(requests);
        });
    }

    private void wake() {
        traits.eventLoop().execute(() -> {});
    }

    @Override
    public void onClientLeft(ClientRequest request) {
        post(processor -> processor.abandoned(request));
    }

    @Override
    public void requestCommitIndex() {
        post(ClientRequestProcessor::refresh);
    }

    @Override
    public void onBlockedCommandsReleased(long term, List<Long> ranks) {
        post(processor -> processor.onBlockedCommandsCancelled(term, ranks));
    }

    // ---- where a request would go

    @Override
    public ReplicationState state() {
        return replicator.state();
    }

    @Override
    public boolean isLeaseValid(long term) {
        ReplicationState state = state();
        return state.leaderTerm() == term && environment.nanoTime() - state.leaseUntil() < 0;
    }

    @Override
    public boolean ownsAllBlockedCommands(long term) {
        return traits.hasPeerMessages() && term != 0 && state().leaderTerm() == term;
    }

    @Override
    public boolean receivesEntries() {
        return traits.hasPeerMessages() ? state().isLeader() : state().leader() != 0;
    }

    @Override
    public boolean forwards() {
        return options.forward() && canForward();
    }

    @Override
    public boolean canForward() {
        return traits.hasPeerMessages() && !state().isLeader();
    }

    @Override
    public boolean answersForwardedWrites() {
        return answersForwardedWrites;
    }

    @Override
    public long leaderWaitNanos() {
        ReplicationState state = state();
        return state.leader() != 0 || isStopped || state.configuration().lacks(traits.self())
                ? 0
                : options.leaderPatience().toNanos();
    }

    // ---- methods for the event loop

    /** Passes queued requests on, and returns their number. They count towards the limits until the next {@link #setLimits}. */
    int drainTo(ClientRequestProcessor processor) {
        drained = 0;
        for (int count = 0; count < MAX_ITEMS_PER_BATCH || isStopped; count++) {
            Consumer<ClientRequestProcessor> item = items.poll();
            if (item == null) {
                return drained;
            }
            item.accept(processor);
        }
        wake();
        return drained;
    }

    void setAnswersForwardedWrites(boolean answers) {
        if (answers != answersForwardedWrites) {
            answersForwardedWrites = answers;
        }
    }

    void stop() {
        isStopped = true;
    }

    /**
     * Sets how many writes and reads may be queued without waking the event loop. */
    void setLimits(int maxWrites, int maxReads) {
        writes.add(-dequeuedWrites);
        reads.add(-dequeuedReads);
        dequeuedWrites = 0;
        dequeuedReads = 0;
        writes.limit = maxWrites;
        reads.limit = maxReads;
        if (isOverLimit()) {
            wake();
        }
    }

    private boolean isOverLimit() {
        return writes.isOverLimit() || reads.isOverLimit();
    }

    /** Whether a request can be handled at once: a forwarded request, or a read under the leader's lease. */
    private static boolean isUrgent(ClientRequest request) {
        return request.isForwarded() || (!request.isWrite() && request.consistency() != Consistency.HIGH);
    }
}
