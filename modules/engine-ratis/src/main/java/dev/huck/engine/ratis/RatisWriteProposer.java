package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.engine.ReplicationErrors;
import dev.huck.raft.core.model.entry.CommandOrigin;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Proposes this node's writes to whichever node leads. Many writes share an entry, and only one entry is in flight at a
 * time, so the writes keep their order. The log decides a proposal's outcome: if its entry is committed, its requests
 * are answered; if an entry of a later term is committed first, the proposal can never take effect and is proposed
 * again. Runs only on the event-loop thread, unless stated otherwise.
 */
final class RatisWriteProposer {
    private static final int MAX_COMMANDS_PER_ENTRY = 1024;
    private static final long MAX_BYTES_PER_ENTRY = 1 << 20;
    private static final long RETRY_NANOS = 20_000_000L;
    private static final String UNKNOWN =
            "UNKNOWN the command was sent to the cluster, but its outcome is unknown: check whether it was applied"
                    + " before retrying";
    private static final String NO_LEADER = "CLUSTERDOWN no leader was found in time; nothing was done";

    private final NodeEnvironment environment;
    private final EventThread thread;
    private final Consumer<Runnable> eventLoop;
    private final RatisDivision ratis;
    private final ReplicatedMachine machine;
    private final long requestNanos;
    private final long runId;
    private final Deque<QueuedWrite> waiting = new ArrayDeque<>();
    /** The requests of proposals in flight, by proposal number, for Ratis's apply thread. Thread-safe. */
    private final Map<Long, ClientRequest[]> inFlight = new ConcurrentHashMap<>();

    private long lastNumber;
    private @Nullable Proposal current;
    private boolean retryScheduled;

    /** A write that has not been proposed yet, and the time at which it times out. */
    private record QueuedWrite(ClientRequest request, long deadline) {}

    /** A proposed entry that is not committed yet. */
    private static final class Proposal {
        final List<ClientRequest> requests;
        final byte[] payload;
        final long deadline;
        /** Whether the proposal is dropped, instead of proposed again, when its term ends. */
        boolean endsWithTerm;

        long number;
        long term;
        /** The time at which the last attempt to send failed; 0 while the leader may still answer. */
        long failedAt;

        Proposal(List<ClientRequest> requests, byte[] payload, long deadline) {
            this.requests = requests;
            this.payload = payload;
            this.deadline = deadline;
        }
    }

    /**
     * @param eventLoop runs a task in an event-loop iteration, at the end of which {@link #send} is called
     * @param requestNanos the request timeout
     */
    RatisWriteProposer(
            NodeEnvironment environment,
            EventThread thread,
            Consumer<Runnable> eventLoop,
            RatisDivision ratis,
            ReplicatedMachine machine,
            long requestNanos) {
        this.environment = environment;
        this.thread = thread;
        this.eventLoop = eventLoop;
        this.ratis = ratis;
        this.machine = machine;
        this.requestNanos = requestNanos;
        this.runId = environment.random().nextLong();
    }

    void add(ClientRequest write) {
        waiting.add(new QueuedWrite(write, environment.nanoTime() + requestNanos));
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
        current = new Proposal(List.of(), payload, environment.nanoTime() + Long.MAX_VALUE / 2);
        propose(current);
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
        current = new Proposal(List.of(), payload, environment.nanoTime() + Long.MAX_VALUE / 2);
        current.endsWithTerm = true;
        begin(current, term);
        return true;
    }

    boolean isIdle() {
        return current == null && waiting.isEmpty();
    }

    /**
     * Proposes the next entry unless a proposal is in flight.
     *
     * @param mayWrite whether clients' writes may be proposed yet
     */
    void send(boolean mayWrite) {
        long now = environment.nanoTime();
        if (current != null) {
            retry(current, now);
        }
        failExpired(now);
        if (mayWrite && current == null && !waiting.isEmpty() && ratis.leader() != null) {
            current = nextProposal();
            propose(current);
        }
        if (!isIdle()) {
            scheduleRetry();
        }
    }

    private void failExpired(long now) {
        List<ClientRequest> late = new ArrayList<>();
        while (!waiting.isEmpty() && now - waiting.getFirst().deadline > 0) {
            late.add(waiting.removeFirst().request);
        }
        if (!late.isEmpty()) {
            machine.fail(late, NO_LEADER);
        }
    }

    private Proposal nextProposal() {
        List<ClientRequest> requests = new ArrayList<>();
        long deadline = waiting.getFirst().deadline;
        long bytes = 0;
        while (!waiting.isEmpty() && requests.size() < MAX_COMMANDS_PER_ENTRY && bytes < MAX_BYTES_PER_ENTRY) {
            Command command = Objects.requireNonNull(waiting.getFirst().request.command());
            if (!requests.isEmpty() && bytes + command.encodedLength() > MAX_BYTES_PER_ENTRY) {
                break;
            }
            bytes += command.encodedLength();
            requests.add(waiting.removeFirst().request);
        }
        return proposalOf(requests, deadline);
    }

    private static Proposal proposalOf(List<ClientRequest> requests, long deadline) {
        List<Command> commands = new ArrayList<>();
        List<@Nullable CommandOrigin> origins = new ArrayList<>();
        for (ClientRequest request : requests) {
            commands.add(Objects.requireNonNull(request.command()));
            origins.add(request.origin());
        }
        return new Proposal(requests, LogEntryCodec.commands(0, 0, commands, origins), deadline);
    }

    /**
     * Proposes the current proposal for the current term, without the requests that are restricted to another term.
     * The entry is a no-op in any other term, so this check holds even if the leader changes before the append.
     */
    private void propose(Proposal whole) {
        if (whole.endsWithTerm) {
            current = null;
            return;
        }
        long term = ratis.term();
        Predicate<ClientRequest> isLate = request -> request.term() != 0 && request.term() != term;
        Proposal proposal = whole;
        if (whole.requests.stream().anyMatch(isLate)) {
            machine.fail(whole.requests.stream().filter(isLate).toList(), ReplicationErrors.LEADER_CHANGED);
            List<ClientRequest> rest =
                    whole.requests.stream().filter(isLate.negate()).toList();
            if (rest.isEmpty()) {
                current = null;
                return;
            }
            proposal = proposalOf(rest, whole.deadline);
            current = proposal;
        }
        begin(proposal, term);
    }

    private void begin(Proposal proposal, long term) {
        proposal.number = ++lastNumber;
        proposal.term = term;
        inFlight.put(proposal.number, proposal.requests.toArray(ClientRequest[]::new));
        transmit(proposal);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The outcome is learned from the log.
    private void transmit(Proposal proposal) {
        proposal.failedAt = 0;
        long number = proposal.number;
        RatisProposalEnvelope entry = new RatisProposalEnvelope(runId, number, proposal.term, proposal.payload);
        ratis.write(number, entry).whenComplete((reply, failure) -> {
            if (failure != null || !reply.isSuccess()) {
                eventLoop.accept(() -> {
                    Proposal now = current;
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
    private void retry(Proposal proposal, long now) {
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
     * @return the requests of this node's clients that the entry carries; null if there are none
     */
    ClientRequest @Nullable [] committed(long term, @Nullable RatisProposalEnvelope entry) {
        if (entry == null || entry.run() != runId || entry.term() > term) {
            return null;
        }
        boolean isValid = entry.term() == term;
        eventLoop.accept(() -> {
            Proposal ended = current;
            if (ended != null && ended.number == entry.number()) {
                if (isValid) {
                    current = null;
                } else { // The leader changed while the proposal was in flight.
                    inFlight.remove(ended.number);
                    propose(ended);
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
            Proposal lost = current;
            if (lost != null && lost.term < term) {
                inFlight.remove(lost.number);
                propose(lost);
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

    private void giveUp(@Nullable Proposal lost) {
        if (lost != null) {
            inFlight.remove(lost.number);
            current = null;
            machine.fail(lost.requests, UNKNOWN);
        }
    }

    void stop() {
        giveUp(current);
        machine.fail(
                waiting.stream().map(QueuedWrite::request).toList(),
                "CLUSTERDOWN the node is stopping; nothing was done");
        waiting.clear();
    }
}
