package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.engine.ReplicationErrors;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.cluster.RejectionReason;
import dev.huck.raft.core.model.entry.CommandOrigin;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import dev.huck.raft.core.model.entry.SyncedEntries;
import dev.huck.raft.core.model.message.ForwardingMessage;
import dev.huck.raft.core.platform.env.BatchExecutor;
import dev.huck.raft.core.platform.env.ClusterClock;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.replica.blocking.BlockedCommandOrderKeeper;
import dev.huck.raft.core.replica.forwarding.ForwardingClient;
import dev.huck.raft.core.replica.proposal.EventLoopWakeupBatcher;
import dev.huck.raft.core.replica.proposal.GroupCommit;
import dev.huck.raft.core.replica.proposal.LargeEntryEncoder;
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
public final class ClientRequestProcessor implements ForwardingClient.Listener {
    private static final int MAX_COMMANDS_PER_ENTRY = 1024;
    private static final long MAX_BYTES_PER_ENTRY = 1 << 20;
    /** Smaller entries are not compressed, because a sync and a round trip dominate their cost anyway. */
    private static final long MIN_COMPRESSED_BYTES = 16 << 10;
    /** Larger entries are not compressed, because compression needs three times their memory. */
    private static final long MAX_COMPRESSED_BYTES = 64 << 20;

    private static final long CLOCK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long TIMEOUT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final String STOPPING = "CLUSTERDOWN the node is stopping; nothing was done";

    private final NodeEnvironment environment;
    private final Options options;
    private final ClusterClock clock;

    /** When this leader's writes began to wait for another node's clock. */
    private @Nullable Long awaitsClockSince;

    private final Raft raft;
    private final ReplicatedMachine machine;
    private final Supplier<HuckException> notLeader;
    private final ForwardingClient forwarder;
    private final PendingRequests pending = new PendingRequests();
    private final GroupCommit groupCommit;
    private final LargeEntryEncoder largeEntries;
    private final BlockedCommandOrderKeeper reorderer = new BlockedCommandOrderKeeper();
    /** The writes queued for the next entry, and since when the first of them has been queued. */
    private List<ClientRequest> writes = new ArrayList<>();

    private long writesSince;
    private long writesBytes;
    /** Whether a timer is set to check the queued writes again, and when the timer fires. */
    private boolean recheckScheduled;

    private long recheckAt;
    private List<ClientRequest> reads = new ArrayList<>();
    private final BatchExecutor eventLoop;
    private boolean sweeping;
    /** The number of the last batch of writes or reads that was passed to the consensus core. */
    private long lastBatch;
    /** The batch number, always negative, of the pending request for the commit index; 0 if no request is pending. */
    private long refreshBatch;

    private long lastRefreshBatch;
    private long askedAt;
    private long refreshDeadline;
    private boolean stopped;

    ClientRequestProcessor(
            ProcessResources host,
            Raft raft,
            ReplicatedMachine machine,
            Supplier<HuckException> notLeader,
            BatchExecutor eventLoop,
            Consumer<ForwardingMessage> send) {
        this.environment = host.environment();
        this.options = host.options();
        this.clock = host.clock();
        this.raft = raft;
        this.machine = machine;
        this.notLeader = notLeader;
        this.eventLoop = eventLoop;
        this.forwarder = new ForwardingClient(environment, options, raft, send, this, eventLoop);
        this.refreshDeadline = environment.nanoTime();
        this.groupCommit = new GroupCommit(raft);
        this.largeEntries =
                new LargeEntryEncoder(() -> environment.newThread("entries"), eventLoop, this::submitQueued);
    }

    /** Queues newly arrived requests as writes, reads or commands to forward. */
    void add(List<? extends ClientRequest> requests, long now) {
        if (writes.isEmpty()) {
            writesSince = now;
        }
        updateReordering(now);
        for (int i = 0; i < requests.size(); i++) {
            ClientRequest request = requests.get(i);
            if (request.isForwarded()) {
                forwarder.add(request, now);
            } else if (request.isWrite()) {
                if (reorderer.wouldBeOvertakenBy(request)) {
                    endReordering();
                }
                if (!reorderer.tryHold(request)) {
                    addWrite(request);
                }
            } else {
                reads.add(request);
            }
        }
    }

    private void addWrite(ClientRequest write) {
        writes.add(write);
        writesBytes += command(write).encodedLength();
    }

    /** Records the ranks of the blocked commands that the first entry of a term has cancelled. */
    void onBlockedCommandsCancelled(long term, List<Long> ranks) {
        updateReordering(environment.nanoTime());
        reorderer.onCancelled(term, ranks);
    }

    private void updateReordering(long now) {
        long leaderTerm = raft.role() == Role.LEADER ? raft.term() : 0;
        if (reorderer.isDue(leaderTerm, now)) {
            endReordering();
        }
        // In the other redirect modes, the clients of cancelled commands get an error, so no command is sent again.
        if (leaderTerm != 0 && !reorderer.hasBegun(leaderTerm) && options.redirect() == Redirect.FORWARD) {
            long timeout = raft.configuration().settings().electionMinNanos();
            reorderer.begin(leaderTerm, now + timeout);
            eventLoop.schedule(timeout, () -> {});
        }
    }

    private void endReordering() {
        if (writes.isEmpty()) {
            writesSince = environment.nanoTime();
        }
        reorderer.releaseInOrder().forEach(this::addWrite);
    }

    /** Passes the queued requests to the consensus core, in as few log entries and ReadIndex rounds as possible. */
    void submitQueued() {
        long now = environment.nanoTime();
        updateReordering(now);
        groupCommit.checkCommitted(writes.size(), now);
        if (writes.isEmpty() && reads.isEmpty() && forwarder.isEmpty()) {
            return;
        }
        long deadline = now + options.requestTimeout().toNanos();
        if (!forwarder.isEmpty()) {
            forwarder.flush();
        }
        // Writes wait until a leadership transfer has ended, and until it is known whether the previous leader accepted
        // the commands forwarded before them.
        boolean mayPropose =
                raft.transferee() == 0 && (raft.role() != Role.LEADER || (forwarder.isEmpty() && !awaitsClock(now)));
        boolean isDue = !writes.isEmpty() && !(mayPropose && waitsForMore(writes.size(), now));
        if (isDue) {
            writes = returnOutOfOrder(failWrongTerm(writes));
        }
        reads = returnOutOfOrder(failWrongTerm(reads));
        if (isDue && mayPropose) {
            proposeWrites(now, deadline);
        }
        if (!reads.isEmpty()) {
            submitReads(now, deadline);
            reads = new ArrayList<>();
        }
        if (!isIdle()) {
            scheduleTimeoutCheck();
        }
    }

    /**
     * Whether writes wait because a node that has just started knows no time yet. They would get the time at which the cluster
     * stopped, and their keys would expire as soon as the time is known. Writes also wait after a {@linkplain ClusterClock#hasJumped jump}.
     */
    private boolean awaitsClock(long now) {
        if (writes.isEmpty() || (clock.isAgreed() && !clock.hasJumped())) {
            awaitsClockSince = writes.isEmpty() ? awaitsClockSince : null;
            return false;
        }
        long since = awaitsClockSince == null ? now : awaitsClockSince;
        awaitsClockSince = since;
        return now - since < CLOCK_TIMEOUT_NANOS;
    }

    /** Ends an event-loop iteration, and sets how many requests may queue in the mailbox without waking the loop. */
    void endIteration(EventLoopWakeupBatcher timeout) {
        pending.endIteration();
        int maxWrites = groupCommit.commandsBeforeWakeup(writes.size(), fullEntryCommands(), environment.nanoTime());
        timeout.setLimits(maxWrites, raft.confirmsReads() ? Integer.MAX_VALUE : 0);
    }

    private int fullEntryCommands() {
        return Math.min(MAX_COMMANDS_PER_ENTRY, groupCommit.fullEntryCommands());
    }

    private static List<Command> commands(List<ClientRequest> requests) {
        List<Command> commands = new ArrayList<>(requests.size());
        for (int i = 0; i < requests.size(); i++) {
            commands.add(command(requests.get(i)));
        }
        return commands;
    }

    private static long encodedLength(List<Command> commands) {
        long bytes = 0;
        for (int i = 0; i < commands.size(); i++) {
            bytes += commands.get(i).encodedLength();
        }
        return bytes;
    }

    private void proposeWrites(long now, long deadline) {
        int from = 0;
        while (from < writes.size() && !waitsForMore(writes.size() - from, now)) {
            List<ClientRequest> next = nextEntry(from);
            List<Command> commands = commands(next);
            long bytes = encodedLength(commands);
            boolean compress = bytes >= MIN_COMPRESSED_BYTES
                    && bytes <= MAX_COMPRESSED_BYTES
                    && compresses()
                    && !SyncedEntries.beginWith(commands.get(0));
            boolean encodeOffLoop = compress || isLarge(next.get(0));
            List<@Nullable CommandOrigin> origins = origins(next);
            byte[] encoded = encodeOffLoop
                    ? largeEntries.take(next, commands, origins, compress)
                    : origins.isEmpty() ? null : LogEntryCodec.commands(0, 0, commands, origins);
            if (encodeOffLoop && encoded == null) {
                break;
            }
            writesBytes -= bytes;
            RaftEvent.Propose propose = new RaftEvent.Propose(
                    ++lastBatch,
                    commands,
                    clock.agreedNanos(),
                    environment.random().nextLong(),
                    encoded);
            propose(propose, next, now, deadline + raft.limits().extraTimeoutFor(bytes));
            groupCommit.onProposed(next.size(), now);
            from += next.size();
        }
        if (from > 0) {
            writes = new ArrayList<>(writes.subList(from, writes.size()));
            writesSince = now;
            // Reset the byte count, as some writes may have been removed from the queue without being subtracted.
            writesBytes = writes.isEmpty() ? 0 : writesBytes;
        }
    }

    /**
     * Proposes a batch. The consensus core either appends an entry at once, or rejects the batch and gives the reason
     * in an effect.
     */
    private void propose(RaftEvent.Propose event, List<ClientRequest> requests, long now, long deadline) {
        long before = raft.last().index();
        raft.step(now, event);
        LogPosition last = raft.last();
        if (last.index() > before) {
            pending.proposed(last, requests, deadline);
        } else {
            pending.addBatch(event.batch(), requests, deadline);
        }
    }

    /**
     * Returns the writes of the next entry: those already being encoded, or as many as fit. A large write gets an entry
     * of its own.
     */
    private List<ClientRequest> nextEntry(int from) {
        List<ClientRequest> begun = largeEntries.encodingWrites();
        int to = from + begun.size();
        if (to > from && to <= writes.size() && begun.equals(writes.subList(from, to))) {
            return begun;
        }
        return new ArrayList<>(writes.subList(from, isLarge(writes.get(from)) ? from + 1 : endOfEntry(from)));
    }

    private int endOfEntry(int from) {
        int limit = Math.min(writes.size(), from + MAX_COMMANDS_PER_ENTRY);
        int largeBytes = largeBytes();
        boolean isSynced = SyncedEntries.beginWith(command(writes.get(from)));
        int to = from;
        for (long bytes = 0; to < limit && bytes < MAX_BYTES_PER_ENTRY; to++) {
            Command command = command(writes.get(to));
            int length = command.encodedLength();
            if (length > largeBytes || (!isSynced && SyncedEntries.beginWith(command))) {
                break;
            }
            bytes += length;
        }
        return to;
    }

    /** Whether entries may be compressed, which requires that all members can read compressed entries. */
    private boolean compresses() {
        return options.compression()
                && raft.role() == Role.LEADER
                && raft.configuration().protocol() >= 3;
    }

    /** Returns the origins of the writes; empty if no write has an origin, or if not all members can read origins. */
    private List<@Nullable CommandOrigin> origins(List<ClientRequest> next) {
        if (!hasOrigins(next) || raft.configuration().protocol() < 3) {
            return List.of();
        }
        List<@Nullable CommandOrigin> origins = new ArrayList<>(next.size());
        next.forEach(write -> origins.add(write.origin()));
        return origins;
    }

    private static boolean hasOrigins(List<ClientRequest> requests) {
        for (int i = 0; i < requests.size(); i++) {
            if (requests.get(i).origin() != null) {
                return true;
            }
        }
        return false;
    }

    /** Whether a command exceeds the usual size of an append message. Such a command gets an entry of its own. */
    private boolean isLarge(ClientRequest write) {
        return command(write).encodedLength() > largeBytes();
    }

    private int largeBytes() {
        return raft.role() == Role.LEADER ? raft.limits().appendBytes() : Integer.MAX_VALUE;
    }

    private static Command command(ClientRequest write) {
        return Objects.requireNonNull(write.command());
    }

    private boolean waitsForMore(int queued, long now) {
        if (queued >= fullEntryCommands() || writesBytes >= MAX_BYTES_PER_ENTRY) {
            return false;
        }
        if (groupCommit.waitsForCommit(writesSince, now)) {
            return true; // The commit leads to another call of this method, and so does each heartbeat.
        }
        long left = groupCommit.remainingClientWaitNanos(writes.size(), now);
        if (left > 0 && (!recheckScheduled || now + left - recheckAt < 0)) {
            recheckScheduled = true;
            recheckAt = now + left;
            eventLoop.thread().schedule(left, () -> {
                recheckScheduled = false;
                eventLoop.execute(() -> {});
            });
        }
        return left > 0;
    }

    /** Fails the requests that are restricted to another term, and returns the remaining requests. */
    private List<ClientRequest> failWrongTerm(List<ClientRequest> requests) {
        List<ClientRequest> late = new ArrayList<>();
        long leaderTerm = raft.role() == Role.LEADER ? raft.term() : 0;
        for (int i = 0; i < requests.size(); i++) {
            long term = requests.get(i).term();
            if (term != 0 && term != leaderTerm) {
                late.add(requests.get(i));
            }
        }
        if (late.isEmpty()) {
            return requests;
        }
        fail(late, ReplicationErrors.LEADER_CHANGED);
        List<ClientRequest> rest = new ArrayList<>(requests);
        rest.removeAll(late);
        return rest;
    }

    /**
     * Hands back for a retry the requests that would overtake earlier, already handed-back commands of their
     * connection, and returns the remaining requests.
     */
    @Override
    public List<ClientRequest> returnOutOfOrder(List<ClientRequest> requests) {
        if (areInOrder(requests)) {
            return requests;
        }
        List<ClientRequest> rest = new ArrayList<>();
        List<ClientRequest> early = new ArrayList<>();
        for (ClientRequest request : requests) {
            if (request.isInOrder()) {
                rest.add(request);
            } else {
                request.willReturn();
                early.add(request);
            }
        }
        machine.returnRequests(early);
        return rest;
    }

    private static boolean areInOrder(List<ClientRequest> requests) {
        for (int i = 0; i < requests.size(); i++) {
            if (!requests.get(i).isInOrder()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void resolveFromLog(List<ClientRequest> requests, long term) {
        machine.resolveFromLog(requests, term);
    }

    @Override
    public void relayReply(ClientRequest request, long index, byte[] reply) {
        machine.relayReply(request, index, reply);
    }

    void abandoned(ClientRequest request) {
        forwarder.abandoned(request);
    }

    void forwarding(ForwardingMessage.LinkOpened reply) {
        forwarder.opened(reply);
    }

    void forwarding(ForwardingMessage.ReplyBatch answers) {
        forwarder.answered(answers);
    }

    void forwarding(ForwardingMessage.LinkClosed notice) {
        forwarder.closed(notice);
    }

    private void submitReads(long now, long deadline) {
        List<ClientRequest> leased = new ArrayList<>();
        List<ClientRequest> confirmed = new ArrayList<>();
        boolean lease = raft.role() == Role.LEADER && now - raft.leaseUntil() < 0;
        for (ClientRequest read : reads) {
            (lease && read.consistency() == Consistency.MEDIUM ? leased : confirmed).add(read);
        }
        if (!leased.isEmpty()) {
            machine.readReady(leased, raft.commitIndex(), raft.term());
        }
        if (!confirmed.isEmpty()) {
            boolean anywhere = options.followerReads() || options.forward();
            pending.addBatch(++lastBatch, confirmed, deadline);
            raft.step(now, new RaftEvent.Read(lastBatch, anywhere));
        }
    }

    void rejected(RaftEffect.Rejected rejected) {
        if (rejected.batch() < 0) {
            onRefreshRejected();
            return;
        }
        List<ClientRequest> requests = pending.removeBatch(rejected.batch());
        if (requests != null) {
            refuse(requests, rejected.reason());
        }
    }

    void readReady(RaftEffect.ReadReady ready) {
        if (ready.batch() < 0) {
            refreshBatch = 0;
            machine.onCommitIndexConfirmed(ready.index(), askedAt);
            return;
        }
        List<ClientRequest> requests = pending.removeBatch(ready.batch());
        if (requests != null) {
            machine.readReady(requests, ready.index(), 0);
        }
    }

    /**
     * Requests the current commit index for a read with bounded staleness. Only one request is pending at a time, and a
     * rejected request is retried for one election timeout.
     */
    void refresh() {
        refreshDeadline =
                environment.nanoTime() + raft.configuration().settings().electionMinNanos();
        requestCommitIndex();
    }

    private void requestCommitIndex() {
        if (refreshBatch == 0 && !stopped) {
            refreshBatch = --lastRefreshBatch;
            askedAt = environment.nanoTime();
            raft.step(askedAt, new RaftEvent.Read(refreshBatch, true));
        }
    }

    private void onRefreshRejected() {
        refreshBatch = 0;
        if (environment.nanoTime() - refreshDeadline < 0 && !stopped) {
            eventLoop.schedule(raft.configuration().settings().heartbeatNanos(), this::requestCommitIndex);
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
        return pending.isEmpty() && forwarder.isEmpty() && writes.isEmpty() && reorderer.isEmpty();
    }

    /** Returns the bytes of forwarded commands in flight to the leader, excluding the newest command. */
    public long forwardedBytesExceptNewest() {
        return forwarder.sentBytesExceptNewest();
    }

    void stop() {
        stopped = true;
        forwarder.stop(STOPPING);
        largeEntries.stop();
        endReordering();
        fail(writes, STOPPING);
        writes = new ArrayList<>();
        fail(reads, "CLUSTERDOWN the node is stopping; nothing was read");
        reads = new ArrayList<>();
        pending.endIteration(); // An exception may have interrupted the last event-loop iteration.
        fail(pending.overwritten(0), ReplicationErrors.UNKNOWN);
        fail(pending.removeAllBatches(), "CLUSTERDOWN the node is stopping; nothing was read");
    }

    /** Passes committed entries to the state machine, together with the requests that proposed them. */
    void apply(List<LogEntry> entries) {
        List<ClientRequest @Nullable []> requests = new ArrayList<>(entries.size());
        List<ClientRequest> lost = new ArrayList<>();
        for (LogEntry entry : entries) {
            ClientRequest[] mine = pending.committed(entry, lost);
            requests.add(mine);
        }
        if (!lost.isEmpty()) {
            fail(lost, ReplicationErrors.UNKNOWN);
        }
        machine.apply(entries, requests);
    }

    private void scheduleTimeoutCheck() {
        if (!sweeping) {
            sweeping = true;
            eventLoop.thread().schedule(TIMEOUT_CHECK_NANOS, () -> {
                sweeping = false;
                long now = environment.nanoTime();
                fail(pending.overdueWrites(now), ReplicationErrors.UNKNOWN);
                fail(
                        pending.overdueReads(now),
                        "CLUSTERDOWN leadership could not be confirmed in time; nothing was read");
                forwarder.expire(now);
                if (!isIdle() && !stopped) {
                    scheduleTimeoutCheck();
                }
            });
        }
    }

    @Override
    public void fail(List<ClientRequest> requests, String error) {
        if (!requests.isEmpty()) {
            machine.fail(requests, error);
        }
    }

    /** Hands rejected commands back for a retry if another attempt can succeed; otherwise fails them with an error. */
    @Override
    public void refuse(List<ClientRequest> requests, RejectionReason reason) {
        boolean retries = reason == RejectionReason.NOT_LEADER
                && !stopped
                && !isRemoved(raft.configuration(), raft.storeId())
                && (options.forward() || raft.leader() == 0 || raft.leader() == raft.storeId());
        List<ClientRequest> returning = new ArrayList<>();
        List<ClientRequest> refused = new ArrayList<>();
        for (ClientRequest request : requests) {
            if (retries && request.mayReturn()) {
                request.willReturn();
                returning.add(request);
            } else if (reason == RejectionReason.NOT_LEADER) {
                fail(
                        List.of(request),
                        stopped ? STOPPING : request.term() == 0 ? notLeader() : ReplicationErrors.LEADER_CHANGED);
            } else {
                refused.add(request);
            }
        }
        if (!returning.isEmpty()) {
            machine.returnRequests(returning);
        }
        if (!refused.isEmpty()) {
            fail(refused, errorText(reason));
        }
    }

    /** Whether a node has been removed from its cluster, so that it will not find a leader. */
    static boolean isRemoved(Configuration configuration, long store) {
        return !configuration.members().isEmpty() && configuration.member(store) == null;
    }

    private String notLeader() {
        return String.valueOf(notLeader.get().getMessage());
    }

    private String errorText(RejectionReason reason) {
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
