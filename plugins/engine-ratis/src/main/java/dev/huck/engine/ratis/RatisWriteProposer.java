package dev.huck.engine.ratis;

import dev.huck.runtime.engine.Proposal;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes this node's entries to whichever node leads. Only one entry is in flight at a time, so the writes keep their order. The log
 * decides a proposal's outcome: if an entry of a later term is committed first, the proposal can never take effect and is proposed
 * again. Runs only on the event-loop thread, unless stated otherwise.
 */
final class RatisWriteProposer {
    private static final long RETRY_NANOS = 20_000_000L;

    private final NodeEnvironment environment;
    private final EventThread thread;
    private final Consumer<Runnable> eventLoop;
    private final RatisDivision ratis;
    private final ReplicatedMachine machine;
    private final long runId;
    /** The contexts of proposals in flight, by proposal number, for Ratis's apply thread. Thread-safe. */
    private final Map<Long, RequestContext> inFlight = new ConcurrentHashMap<>();

    private long lastNumber;
    private @Nullable PendingEntry current;
    private boolean retryScheduled;

    /** A proposed entry that is not committed yet. */
    private static final class PendingEntry {
        /** Null for an internal entry. */
        final @Nullable RequestContext context;

        final byte[] payload;
        final long deadline;
        /** Whether an internal entry is dropped, instead of proposed again, when its term ends. */
        boolean endsWithTerm;

        long number;
        long term;
        /** The time at which the last attempt to send failed; 0 while the leader may still answer. */
        long failedAt;

        PendingEntry(@Nullable RequestContext context, byte[] payload, long deadline) {
            this.context = context;
            this.payload = payload;
            this.deadline = deadline;
        }
    }

    /**
     * @param eventLoop runs a task in an event-loop iteration, at the end of which {@link #check} is called
     */
    RatisWriteProposer(
            NodeEnvironment environment,
            EventThread thread,
            Consumer<Runnable> eventLoop,
            RatisDivision ratis,
            ReplicatedMachine machine) {
        this.environment = environment;
        this.thread = thread;
        this.eventLoop = eventLoop;
        this.ratis = ratis;
        this.machine = machine;
        this.runId = environment.random().nextLong();
    }

    /** Proposes the server's entry. No other proposal may be in flight. */
    void propose(Proposal proposal) {
        current = new PendingEntry(proposal.context(), proposal.payload(), proposal.deadline());
        begin(current, proposal.term());
    }

    /**
     * Proposes an internal entry of this node, which never times out.
     *
     * @return false if another proposal is in flight
     */
    boolean write(byte[] payload) {
        if (current != null) {
            return false;
        }
        current = new PendingEntry(null, payload, environment.nanoTime() + Long.MAX_VALUE / 2);
        begin(current, ratis.term());
        return true;
    }

    /**
     * Proposes an internal entry that takes effect in the given term or never, because a later leader may write a newer one.
     *
     * @return false if another proposal is in flight
     */
    boolean writeInTerm(byte[] payload, long term) {
        if (current != null) {
            return false;
        }
        current = new PendingEntry(null, payload, environment.nanoTime() + Long.MAX_VALUE / 2);
        current.endsWithTerm = true;
        begin(current, term);
        return true;
    }

    boolean isIdle() {
        return current == null;
    }

    /** Sends the proposal in flight again, or gives it up, if that is due. */
    void check() {
        if (current != null) {
            retry(current, environment.nanoTime());
            scheduleRetry();
        }
    }

    /** Handles a proposal that can no longer take effect, because its term has ended. */
    private void onTermEnded(PendingEntry proposal) {
        inFlight.remove(proposal.number);
        if (proposal.context == null && !proposal.endsWithTerm) {
            begin(proposal, ratis.term());
            return;
        }
        current = null;
        if (proposal.context != null) {
            machine.onFailed(proposal.context, RequestContext.Failure.TERM_ENDED);
        }
    }

    private void begin(PendingEntry proposal, long term) {
        proposal.number = ++lastNumber;
        proposal.term = term;
        if (proposal.context != null) {
            inFlight.put(proposal.number, proposal.context);
        }
        transmit(proposal);
        scheduleRetry();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The outcome is learned from the log.
    private void transmit(PendingEntry proposal) {
        proposal.failedAt = 0;
        long number = proposal.number;
        RatisProposalEnvelope entry = new RatisProposalEnvelope(runId, number, proposal.term, proposal.payload);
        ratis.write(number, entry).whenComplete((reply, failure) -> {
            if (failure != null || !reply.isSuccess()) {
                eventLoop.accept(() -> {
                    PendingEntry now = current;
                    if (now != null && now.number == number) {
                        now.failedAt = environment.nanoTime() | 1;
                    }
                });
            }
        });
    }

    /**
     * Sends a failed proposal again. That is safe: the same leader recognises the duplicate, and in another term the
     * entry is a no-op.
     */
    private void retry(PendingEntry proposal, long now) {
        if (now - proposal.deadline > 0) {
            giveUp(proposal);
        } else if (proposal.failedAt != 0
                && now - proposal.failedAt > RETRY_NANOS
                && ratis.term() == proposal.term
                && ratis.leader() != null) {
            transmit(proposal);
        }
    }

    private void scheduleRetry() {
        if (!retryScheduled) {
            retryScheduled = true;
            thread.schedule(RETRY_NANOS, () -> {
                retryScheduled = false;
                eventLoop.accept(() -> {});
            });
        }
    }

    /**
     * Matches a committed entry with this node's proposals. Called by Ratis's apply thread, in log order.
     *
     * @param entry the committed proposal; null for an internal entry of Ratis
     * @return the context of this node's proposal; null for any other entry
     */
    @Nullable
    RequestContext committed(long term, @Nullable RatisProposalEnvelope entry) {
        if (entry == null || entry.run() != runId || entry.term() > term) {
            return null;
        }
        boolean isValid = entry.term() == term;
        eventLoop.accept(() -> {
            PendingEntry ended = current;
            if (ended != null && ended.number == entry.number()) {
                if (isValid) {
                    current = null;
                } else { // The leader changed while the proposal was in flight.
                    onTermEnded(ended);
                }
            }
        });
        return isValid ? inFlight.remove(entry.number()) : null;
    }

    /**
     * Called when the log reaches a later term. An uncommitted proposal of an earlier term can never take effect, so it
     * is proposed again. Thread-safe.
     */
    void onTermStarted(long term) {
        eventLoop.accept(() -> {
            PendingEntry lost = current;
            if (lost != null && lost.term < term) {
                onTermEnded(lost);
            }
        });
    }

    /**
     * Called when a snapshot has replaced log entries. The proposal in flight fails with an unknown outcome.
     * Thread-safe.
     */
    void onEntriesSkipped() {
        eventLoop.accept(() -> giveUp(current));
    }

    private void giveUp(@Nullable PendingEntry lost) {
        if (lost != null) {
            inFlight.remove(lost.number);
            current = null;
            if (lost.context != null) {
                machine.onFailed(lost.context, RequestContext.Failure.LOST);
            }
        }
    }

    void stop() {
        giveUp(current);
    }
}
