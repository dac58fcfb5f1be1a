package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes this node's writes to whichever node leads. Many writes share an entry, and only one entry is in flight at a
 * time, so the writes keep their order. The log decides a proposal's outcome: if its entry is committed, its requests
 * are answered; if an entry of a later term is committed first, the proposal can never take effect and is proposed
 * again. Runs only on the event-loop thread, unless stated otherwise.
 */
final class Proposals {
    private static final int COMMANDS_AN_ENTRY = 1024;
    private static final long BYTES_AN_ENTRY = 1 << 20;
    private static final long RETRY_NANOS = 20_000_000L;
    private static final String UNKNOWN =
            "UNKNOWN the command was sent to the cluster, but its outcome is unknown: check whether it was applied"
                    + " before retrying";
    private static final String NO_LEADER = "CLUSTERDOWN no leader was found in time; nothing was done";

    private final Environment environment;
    private final Stage stage;
    private final Consumer<Runnable> turns;
    private final RatisServer ratis;
    private final ReplicatedMachine machine;
    private final long requestNanos;
    private final long run;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    /** The requests of proposals in flight, by proposal number, for Ratis's apply thread. Thread-safe. */
    private final Map<Long, Request[]> onTheWay = new ConcurrentHashMap<>();

    private long numbers;
    private @Nullable Proposal current;
    private boolean looking;

    /** A write that has not been proposed yet, and the time at which it times out. */
    private record Waiting(Request request, long until) {}

    /** A proposed entry that is not committed yet. */
    private static final class Proposal {
        final List<Request> requests;
        final byte[] payload;
        final long until;
        long number;
        long term;
        /** The time at which the last attempt to send failed; 0 while the leader may still answer. */
        long failedAt;

        Proposal(List<Request> requests, byte[] payload, long until) {
            this.requests = requests;
            this.payload = payload;
            this.until = until;
        }
    }

    /**
     * @param turns runs a task in an event-loop iteration, at the end of which {@link #send} is called
     * @param requestNanos the request timeout
     */
    Proposals(
            Environment environment,
            Stage stage,
            Consumer<Runnable> turns,
            RatisServer ratis,
            ReplicatedMachine machine,
            long requestNanos) {
        this.environment = environment;
        this.stage = stage;
        this.turns = turns;
        this.ratis = ratis;
        this.machine = machine;
        this.requestNanos = requestNanos;
        this.run = environment.random().nextLong();
    }

    void add(Request write) {
        waiting.add(new Waiting(write, environment.nanoTime() + requestNanos));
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
            sendAgain(current, now);
        }
        refuseLate(now);
        if (mayWrite && current == null && !waiting.isEmpty() && ratis.leader() != null) {
            current = next();
            propose(current);
        }
        if (!isIdle()) {
            lookLater();
        }
    }

    private void refuseLate(long now) {
        List<Request> late = new ArrayList<>();
        while (!waiting.isEmpty() && now - waiting.getFirst().until > 0) {
            late.add(waiting.removeFirst().request);
        }
        if (!late.isEmpty()) {
            machine.fail(late, NO_LEADER);
        }
    }

    private Proposal next() {
        List<Request> requests = new ArrayList<>();
        List<Command> commands = new ArrayList<>();
        long until = waiting.getFirst().until;
        long bytes = 0;
        while (!waiting.isEmpty() && requests.size() < COMMANDS_AN_ENTRY && bytes < BYTES_AN_ENTRY) {
            Command command = Objects.requireNonNull(waiting.getFirst().request.command());
            if (!requests.isEmpty() && bytes + command.encodedLength() > BYTES_AN_ENTRY) {
                break;
            }
            bytes += command.encodedLength();
            commands.add(command);
            requests.add(waiting.removeFirst().request);
        }
        List<@Nullable Origin> origins = new ArrayList<>();
        requests.forEach(request -> origins.add(request.origin()));
        return new Proposal(requests, Entries.commands(0, 0, commands, origins), until);
    }

    private void propose(Proposal proposal) {
        proposal.number = ++numbers;
        proposal.term = ratis.term();
        onTheWay.put(proposal.number, proposal.requests.toArray(Request[]::new));
        transmit(proposal);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The outcome is learned from the log.
    private void transmit(Proposal proposal) {
        proposal.failedAt = 0;
        long number = proposal.number;
        Envelope entry = new Envelope(run, number, proposal.term, proposal.payload);
        ratis.write(number, entry).whenComplete((reply, failure) -> {
            if (failure != null || !reply.isSuccess()) {
                turns.accept(() -> {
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
    private void sendAgain(Proposal proposal, long now) {
        if (now - proposal.until > 0) {
            giveUp(proposal);
        } else if (proposal.failedAt != 0
                && now - proposal.failedAt > RETRY_NANOS
                && ratis.term() == proposal.term
                && ratis.leader() != null) {
            transmit(proposal);
        }
    }

    private void lookLater() {
        if (!looking) {
            looking = true;
            stage.schedule(RETRY_NANOS, () -> {
                looking = false;
                turns.accept(() -> {});
            });
        }
    }

    /**
     * Matches a committed entry with this node's proposals. Called by Ratis's apply thread, in log order.
     *
     * @param entry the committed proposal; null for an internal entry of Ratis
     * @return the requests of this node's clients that the entry carries; null if there are none
     */
    Request @Nullable [] committed(long term, @Nullable Envelope entry) {
        if (entry == null || entry.run() != run || entry.term() > term) {
            return null;
        }
        boolean counts = entry.term() == term;
        turns.accept(() -> {
            Proposal ended = current;
            if (ended != null && ended.number == entry.number()) {
                if (counts) {
                    current = null;
                } else { // The leader changed while the proposal was in flight.
                    onTheWay.remove(ended.number);
                    propose(ended);
                }
            }
        });
        return counts ? onTheWay.remove(entry.number()) : null;
    }

    /**
     * Called when the log reaches a later term. An uncommitted proposal of an earlier term can never take effect, so it
     * is proposed again. Thread-safe.
     */
    void began(long term) {
        turns.accept(() -> {
            Proposal lost = current;
            if (lost != null && lost.term < term) {
                onTheWay.remove(lost.number);
                propose(lost);
            }
        });
    }

    /**
     * Called when a snapshot has replaced log entries. The proposal in flight fails with an unknown outcome.
     * Thread-safe.
     */
    void skipped() {
        turns.accept(() -> giveUp(current));
    }

    private void giveUp(@Nullable Proposal lost) {
        if (lost != null) {
            onTheWay.remove(lost.number);
            current = null;
            machine.fail(lost.requests, UNKNOWN);
        }
    }

    void stop() {
        giveUp(current);
        machine.fail(
                waiting.stream().map(Waiting::request).toList(), "CLUSTERDOWN the node is stopping; nothing was done");
        waiting.clear();
    }
}
