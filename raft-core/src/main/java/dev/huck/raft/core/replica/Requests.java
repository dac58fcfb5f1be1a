package dev.huck.raft.core.replica;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.contract.ReplicationErrors;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.message.Forwarding;
import dev.huck.raft.core.proposals.GroupCommit;
import dev.huck.raft.core.proposals.LongEntries;
import dev.huck.raft.core.proposals.Patience;
import dev.huck.raft.core.proposals.Requeue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves clients' commands through the event loop: into the consensus core, in as few log entries and ReadIndex rounds
 * as possible, and on to the state machine thread with their outcome. Runs only on the event-loop thread, unless stated
 * otherwise.
 */
public final class Requests {
    private static final int COMMANDS_AN_ENTRY = 1024;
    private static final long BYTES_AN_ENTRY = 1 << 20;
    /** Smaller entries are not compressed, because a sync and a round trip dominate their cost anyway. */
    private static final long COMPRESSED_FROM = 16 << 10;
    /** Larger entries are not compressed, because compression needs three times their memory. */
    private static final long COMPRESSED_TO = 64 << 20;

    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final String STOPPING = "CLUSTERDOWN the node is stopping; nothing was done";

    private final Environment environment;
    private final Options options;
    private final Stage stage;
    private final Raft raft;
    private final ReplicatedMachine machine;
    private final Supplier<HuckException> notLeader;
    private final Forwarder forwarder;
    private final Pending pending = new Pending();
    private final GroupCommit group;
    private final LongEntries longEntries;
    private final Requeue requeue = new Requeue();
    /** The writes queued for the next entry, and since when the first of them has been queued. */
    private List<Request> writes = new ArrayList<>();

    private long writesSince;
    private long writesBytes;
    /** Whether a timer is set to check the queued writes again, and when the timer fires. */
    private boolean looking;

    private long lookAt;
    private List<Request> reads = new ArrayList<>();
    private final Consumer<Runnable> turns;
    private boolean sweeping;
    /** The number of the last batch of writes or reads that was passed to the consensus core. */
    private long batches;
    /** The batch number, always negative, of the pending request for the commit index; 0 if no request is pending. */
    private long question;

    private long questions;
    private long askedAt;
    private long wantedUntil;
    private boolean stopped;

    Requests(
            Host host,
            Stage stage,
            Raft raft,
            ReplicatedMachine machine,
            Supplier<HuckException> notLeader,
            Consumer<Runnable> turns,
            Consumer<Forwarding> send) {
        this.environment = host.environment();
        this.options = host.options();
        this.stage = stage;
        this.raft = raft;
        this.machine = machine;
        this.notLeader = notLeader;
        this.turns = turns;
        this.forwarder = new Forwarder(
                environment,
                stage,
                options,
                raft,
                send,
                this::fail,
                this::refuse,
                machine::unanswered,
                this::inOrder,
                this::relayed,
                turns);
        this.wantedUntil = environment.nanoTime();
        this.group = new GroupCommit(raft);
        this.longEntries = new LongEntries(() -> environment.stage("entries"), turns, this::admit);
    }

    /** Queues newly arrived requests as writes, reads or commands to forward. */
    void add(List<Request> requests) {
        if (writes.isEmpty()) {
            writesSince = environment.nanoTime();
        }
        lookAfterRequeue();
        for (Request request : requests) {
            if (request.isForwarded()) {
                forwarder.add(request);
            } else if (request.isWrite()) {
                if (requeue.isOvertakenBy(request)) {
                    endRequeue();
                }
                if (!requeue.takes(request)) {
                    addWrite(request);
                }
            } else {
                reads.add(request);
            }
        }
    }

    private void addWrite(Request write) {
        writes.add(write);
        writesBytes += command(write).encodedLength();
    }

    /** Records the ranks of the blocked commands that the first entry of a term has cancelled. */
    void released(long term, List<Long> ranks) {
        lookAfterRequeue();
        requeue.released(term, ranks);
    }

    private void lookAfterRequeue() {
        long leadsIn = raft.role() == Role.LEADER ? raft.term() : 0;
        long now = environment.nanoTime();
        if (requeue.isDue(leadsIn, now)) {
            endRequeue();
        }
        // In the other redirect modes, the clients of cancelled commands get an error, so no command is sent again.
        if (leadsIn != 0 && !requeue.hasBegun(leadsIn) && options.redirect() == Redirect.FORWARD) {
            long patience = raft.configuration().settings().electionMinNanos();
            requeue.begin(leadsIn, now + patience);
            stage.schedule(patience, () -> turns.accept(() -> {}));
        }
    }

    private void endRequeue() {
        if (writes.isEmpty()) {
            writesSince = environment.nanoTime();
        }
        requeue.end().forEach(this::addWrite);
    }

    /** Passes the queued requests to the consensus core, in as few log entries and ReadIndex rounds as possible. */
    void admit() {
        lookAfterRequeue();
        long now = environment.nanoTime();
        group.look(writes.size(), now);
        if (writes.isEmpty() && reads.isEmpty() && forwarder.isEmpty()) {
            return;
        }
        long deadline = now + options.requestTimeout().toNanos();
        if (!forwarder.isEmpty()) {
            forwarder.flush();
        }
        writes = inOrder(inTheirTerm(writes));
        reads = inOrder(inTheirTerm(reads));
        // Writes wait until a leadership transfer has ended, and until it is known whether the previous leader accepted
        // the commands forwarded before them.
        if (raft.transferee() == 0 && (raft.role() != Role.LEADER || forwarder.isEmpty())) {
            admitWrites(now, deadline);
        }
        if (!reads.isEmpty()) {
            admitReads(now, deadline);
            reads = new ArrayList<>();
        }
        if (!isIdle()) {
            sweepLater();
        }
    }

    /** Ends an event-loop iteration, and sets how many requests may queue in the mailbox without waking the loop. */
    void endTurn(Patience patience) {
        pending.endTurn();
        int mostWrites = group.patience(writes.size(), COMMANDS_AN_ENTRY, environment.nanoTime());
        patience.allow(mostWrites, raft.confirmsReads() ? Integer.MAX_VALUE : 0);
    }

    private void admitWrites(long now, long deadline) {
        int from = 0;
        while (from < writes.size()) {
            boolean full = writes.size() - from >= COMMANDS_AN_ENTRY || writesBytes >= BYTES_AN_ENTRY;
            if (!full && waitsForMore(now)) {
                break;
            }
            List<Request> next = nextEntry(from);
            List<Command> commands = new ArrayList<>(next.size());
            long bytes = 0;
            for (Request write : next) {
                commands.add(command(write));
                bytes += command(write).encodedLength();
            }
            boolean compress = bytes >= COMPRESSED_FROM && bytes <= COMPRESSED_TO && compresses();
            boolean elsewhere = compress || isLong(next.get(0));
            List<@Nullable Origin> origins = origins(next);
            byte[] encoded = elsewhere
                    ? longEntries.take(next, commands, origins, compress)
                    : origins.isEmpty() ? null : Entries.commands(0, 0, commands, origins);
            if (elsewhere && encoded == null) {
                break;
            }
            writesBytes -= bytes;
            Event.Propose propose = new Event.Propose(
                    ++batches,
                    commands,
                    environment.wallNanos(),
                    environment.random().nextLong(),
                    encoded);
            propose(propose, next, now, deadline + raft.limits().patienceFor(bytes));
            group.leave(next.size(), now);
            from += next.size();
        }
        if (from > 0) {
            writes = new ArrayList<>(writes.subList(from, writes.size()));
            writesSince = now;
            writesBytes = writes.isEmpty() ? 0 : writesBytes; // Reset the byte count, as some writes may have been removed from the queue without being subtracted.
        }
    }

    /**
     * Proposes a batch. The consensus core either appends an entry at once, or rejects the batch and gives the reason
     * in an effect.
     */
    private void propose(Event.Propose event, List<Request> requests, long now, long deadline) {
        long before = raft.last().index();
        raft.step(now, event);
        LogPosition last = raft.last();
        if (last.index() > before) {
            pending.proposed(last, requests, deadline);
        } else {
            pending.hand(event.batch(), requests, deadline);
        }
    }

    /**
     * Returns the writes of the next entry: those already being encoded, or as many as fit. A large write gets an entry
     * of its own.
     */
    private List<Request> nextEntry(int from) {
        List<Request> begun = longEntries.begun();
        int to = from + begun.size();
        if (to > from && to <= writes.size() && begun.equals(writes.subList(from, to))) {
            return begun;
        }
        to = from;
        long bytes = 0;
        do {
            bytes += command(writes.get(to++)).encodedLength();
        } while (to < writes.size()
                && to - from < COMMANDS_AN_ENTRY
                && bytes < BYTES_AN_ENTRY
                && !isLong(writes.get(from))
                && !isLong(writes.get(to)));
        return List.copyOf(writes.subList(from, to));
    }

    /** Whether entries may be compressed, which requires that all members can read compressed entries. */
    private boolean compresses() {
        return options.compression()
                && raft.role() == Role.LEADER
                && raft.configuration().protocol() >= 3;
    }

    /** Returns the origins of the writes; empty if no write has an origin, or if not all members can read origins. */
    private List<@Nullable Origin> origins(List<Request> next) {
        boolean hasOrigins = false;
        for (Request write : next) {
            hasOrigins |= write.origin() != null;
        }
        if (!hasOrigins || raft.configuration().protocol() < 3) {
            return List.of();
        }
        List<@Nullable Origin> origins = new ArrayList<>(next.size());
        next.forEach(write -> origins.add(write.origin()));
        return origins;
    }

    /** Whether a command exceeds the usual size of an append message. Such a command gets an entry of its own. */
    private boolean isLong(Request write) {
        return raft.role() == Role.LEADER
                && command(write).encodedLength() > raft.limits().appendBytes();
    }

    private static Command command(Request write) {
        return Objects.requireNonNull(write.command());
    }

    private boolean waitsForMore(long now) {
        if (group.waitsForCommit(writesSince, now)) {
            return true; // The commit leads to another call of this method, and so does each heartbeat.
        }
        long left = group.waitsForClients(writes.size(), now);
        if (left > 0 && (!looking || now + left - lookAt < 0)) {
            looking = true;
            lookAt = now + left;
            stage.schedule(left, () -> {
                looking = false;
                turns.accept(() -> {});
            });
        }
        return left > 0;
    }

    /** Fails the forwarded requests that were accepted in another term, and returns the remaining requests. */
    private List<Request> inTheirTerm(List<Request> requests) {
        List<Request> late = new ArrayList<>();
        for (Request request : requests) {
            long term = request.term();
            if (term != 0 && (term != raft.term() || raft.role() != Role.LEADER)) {
                late.add(request);
            }
        }
        if (late.isEmpty()) {
            return requests;
        }
        fail(late, ReplicationErrors.LEADER_CHANGED);
        List<Request> rest = new ArrayList<>(requests);
        rest.removeAll(late);
        return rest;
    }

    /**
     * Hands back for a retry the requests that would overtake earlier, already handed-back commands of their
     * connection, and returns the remaining requests.
     */
    private List<Request> inOrder(List<Request> requests) {
        if (requests.stream().allMatch(Request::isInOrder)) {
            return requests;
        }
        List<Request> rest = new ArrayList<>();
        List<Request> early = new ArrayList<>();
        for (Request request : requests) {
            if (request.isInOrder()) {
                rest.add(request);
            } else {
                request.willReturn();
                early.add(request);
            }
        }
        machine.giveBack(early);
        return rest;
    }

    private void relayed(Request request, long index, byte[] reply) {
        machine.relayed(request, index, reply);
    }

    void abandoned(Request request) {
        forwarder.abandoned(request);
    }

    void forwarding(Forwarding.Opened reply) {
        forwarder.opened(reply);
    }

    void forwarding(Forwarding.Answers answers) {
        forwarder.answered(answers);
    }

    void forwarding(Forwarding.Closed notice) {
        forwarder.closed(notice);
    }

    private void admitReads(long now, long deadline) {
        List<Request> leased = new ArrayList<>();
        List<Request> confirmed = new ArrayList<>();
        boolean lease = raft.role() == Role.LEADER && now - raft.leaseUntil() < 0;
        for (Request read : reads) {
            (lease && read.consistency() == Consistency.MEDIUM ? leased : confirmed).add(read);
        }
        if (!leased.isEmpty()) {
            machine.readReady(leased, raft.commitIndex(), raft.term());
        }
        if (!confirmed.isEmpty()) {
            boolean anywhere = options.followerReads() || options.forward();
            pending.hand(++batches, confirmed, deadline);
            raft.step(now, new Event.Read(batches, anywhere));
        }
    }

    void rejected(Effect.Rejected rejected) {
        if (rejected.batch() < 0) {
            questionRejected();
            return;
        }
        List<Request> requests = pending.take(rejected.batch());
        if (requests != null) {
            refuse(requests, rejected.reason());
        }
    }

    void readReady(Effect.ReadReady ready) {
        if (ready.batch() < 0) {
            question = 0;
            machine.upToDate(ready.index(), askedAt);
            return;
        }
        List<Request> requests = pending.take(ready.batch());
        if (requests != null) {
            machine.readReady(requests, ready.index(), 0);
        }
    }

    /**
     * Requests the current commit index for a read with bounded staleness. Only one request is pending at a time, and a
     * rejected request is retried for one election timeout.
     */
    void refresh() {
        wantedUntil = environment.nanoTime() + raft.configuration().settings().electionMinNanos();
        ask();
    }

    private void ask() {
        if (question == 0 && !stopped) {
            question = --questions;
            askedAt = environment.nanoTime();
            raft.step(askedAt, new Event.Read(question, true));
        }
    }

    private void questionRejected() {
        question = 0;
        if (environment.nanoTime() - wantedUntil < 0 && !stopped) {
            stage.schedule(raft.configuration().settings().heartbeatNanos(), () -> turns.accept(this::ask));
        }
    }

    /**
     * Fails the writes whose entries were overwritten on this node. Their outcome is unknown, as the entries may still
     * exist on other nodes.
     */
    void overwritten(long from) {
        fail(pending.overwritten(from), ReplicationErrors.UNKNOWN);
    }

    boolean isIdle() {
        return pending.isEmpty() && forwarder.isEmpty() && writes.isEmpty() && requeue.isEmpty();
    }

    /** Returns the bytes of forwarded commands in flight to the leader, excluding the newest command. */
    public long forwardedBeforeLast() {
        return forwarder.sentBeforeLast();
    }

    void stop() {
        stopped = true;
        forwarder.stop(STOPPING);
        longEntries.stop();
        endRequeue();
        fail(writes, STOPPING);
        writes = new ArrayList<>();
        fail(reads, "CLUSTERDOWN the node is stopping; nothing was read");
        reads = new ArrayList<>();
        pending.endTurn(); // An exception may have interrupted the last event-loop iteration.
        fail(pending.overwritten(0), ReplicationErrors.UNKNOWN);
        fail(pending.undecided(), "CLUSTERDOWN the node is stopping; nothing was read");
    }

    /** Passes committed entries to the state machine, together with the requests that proposed them. */
    void apply(List<LogEntry> entries) {
        List<Request @Nullable []> requests = new ArrayList<>(entries.size());
        List<Request> lost = new ArrayList<>();
        for (LogEntry entry : entries) {
            Request[] mine = pending.committed(entry, lost);
            requests.add(mine);
        }
        if (!lost.isEmpty()) {
            fail(lost, ReplicationErrors.UNKNOWN);
        }
        machine.apply(entries, requests);
    }

    private void sweepLater() {
        if (!sweeping) {
            sweeping = true;
            stage.schedule(SWEEP_NANOS, () -> {
                sweeping = false;
                long now = environment.nanoTime();
                fail(pending.overdueWrites(now), ReplicationErrors.UNKNOWN);
                fail(
                        pending.overdueReads(now),
                        "CLUSTERDOWN leadership could not be confirmed in time; nothing was read");
                forwarder.sweep(now);
                if (!isIdle() && !stopped) {
                    sweepLater();
                }
            });
        }
    }

    private void fail(List<Request> requests, String error) {
        if (!requests.isEmpty()) {
            machine.fail(requests, error);
        }
    }

    /** Hands rejected commands back for a retry if another attempt can succeed; otherwise fails them with an error. */
    private void refuse(List<Request> requests, Rejection reason) {
        boolean retries = reason == Rejection.NOT_LEADER
                && !stopped
                && !isOutside(raft.configuration(), raft.storeId())
                && (options.forward() || raft.leader() == 0 || raft.leader() == raft.storeId());
        List<Request> returning = new ArrayList<>();
        List<Request> refused = new ArrayList<>();
        for (Request request : requests) {
            if (retries && request.mayReturn()) {
                request.willReturn();
                returning.add(request);
            } else if (reason == Rejection.NOT_LEADER) {
                fail(
                        List.of(request),
                        stopped ? STOPPING : request.term() == 0 ? notLeader() : ReplicationErrors.LEADER_CHANGED);
            } else {
                refused.add(request);
            }
        }
        if (!returning.isEmpty()) {
            machine.giveBack(returning);
        }
        if (!refused.isEmpty()) {
            fail(refused, text(reason));
        }
    }

    /** Whether a node has been removed from its cluster, so that it will not find a leader. */
    static boolean isOutside(Configuration configuration, long store) {
        return !configuration.members().isEmpty() && configuration.member(store) == null;
    }

    private String notLeader() {
        return String.valueOf(notLeader.get().getMessage());
    }

    private String text(Rejection reason) {
        return switch (reason) {
            case NOT_LEADER -> throw new AssertionError("depends on the command");
            case TRANSFERRING -> "BUSY leadership is being handed over; try again";
            case BUSY -> "BUSY too many commands are in progress; try again later";
            case CHANGE_IN_PROGRESS,
                    UNKNOWN_MEMBER,
                    LAST_VOTER,
                    CONFIGURATION_CHANGED,
                    NAME_TAKEN,
                    INCOMPATIBLE,
                    SUPERSEDED,
                    UNFIT_VOTERS -> throw new AssertionError(reason);
        };
    }
}
