package dev.huck.runtime.forwarding;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.ForwardingMessage.ForwardedCommand;
import dev.huck.runtime.message.ForwardingMessage.ForwardedReply;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.ReplicationErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The follower's side of command forwarding. It sends its clients' commands to the leader over one link, in order and
 * at most once. A command without an answer may or may not have been executed. On any error the link is abandoned
 * together with all commands in flight, and the next command opens a new link. An {@linkplain ClientRequest#isAppended appended} write
 * counts as answered when this node has applied it.
 *
 * <p>After a leader change, the former leader usually still answers, and reports which commands it has not accepted. So
 * the link is drained briefly before it is abandoned, and the unaccepted commands are returned to be sent again. Runs
 * only on the event-loop thread.
 */
public final class ForwardingClient {
    private static final String READ_LOST =
            "CLUSTERDOWN the connection to the leader was lost before it replied; nothing was changed, try again";
    private static final String WRITE_UNRESOLVED =
            "CLUSTERDOWN the leader has not confirmed an earlier write of this connection; nothing was read, try again";
    private static final String NOT_ACCEPTED =
            "BUSY the leader did not accept the forwarded command; nothing was done, try again";

    /**
     * After this many heartbeat intervals without an answer, the follower reminds the leader which answers it expects.
     */
    private static final int REMINDER_HEARTBEATS = 5;

    /** For this many heartbeat intervals, the follower waits for a former leader's last answers. */
    private static final int DRAIN_HEARTBEATS = 2;

    /**
     * The reply with which a former leader reports that it did not execute a command because it had lost leadership.
     */
    private static final byte[] LEADER_CHANGED_REPLY = ReplyCodec.encoded(ReplicationErrors.LEADER_CHANGED);

    private final NodeEnvironment environment;
    private final long self;
    private final Supplier<ReplicationState> state;
    private final ConsensusLimits limits;
    private final Consumer<ForwardingMessage> send;
    private final Listener listener;
    private final BatchExecutor eventLoop;
    private final long requestTimeoutNanos;

    private long term;
    private long leader;
    /** Nonce of the link that is being opened; 0 for none. */
    private long nonce;

    private boolean retryScheduled;
    private long askedAt;
    /** Id of the open link; 0 for none. */
    private long link;

    /** When the follower last sent the leader its list of expected answers. */
    private long remindedAt;

    private long sequence;
    private final ArrayDeque<PendingCommand> unsent = new ArrayDeque<>();
    private final Map<Long, PendingCommand> sent = new HashMap<>();
    /** The sequence numbers of sent commands, oldest first; numbers of answered commands are skipped. */
    private final ArrayDeque<Long> order = new ArrayDeque<>();

    /**
     * The sequence numbers of commands that are blocked at the leader. They are not in {@link #order}, because they
     * have no request timeout.
     */
    private final Set<Long> blocked = new LinkedHashSet<>();
    /** Blocking commands in flight whose clients have disconnected. */
    private final Set<ClientRequest> abandoned = new HashSet<>();

    private long sentBytes;

    private boolean stopped;

    /** Whether the link accepts no more commands, and until when its last answers may arrive. */
    private boolean isDraining;

    private long drainDeadline;
    /** The sequence number from which on the leader has accepted no commands. */
    private long firstUnaccepted = Long.MAX_VALUE;
    /**
     * The sequence numbers of commands that the leader has refused, apart from those that {@link #firstUnaccepted}
     * covers. They stay in {@link #sent} until the link is abandoned.
     */
    private final Set<Long> refused = new HashSet<>();

    /** Connections with commands in flight. */
    private final Map<Long, ConnectionState> senders = new HashMap<>();

    /**
     * The forwarding state of one client connection. Replies may be lost, so a later command may be answered before an
     * earlier command.
     */
    private static final class ConnectionState {
        int inflight;
        /**
         * The highest answered sequence number. Earlier commands can't be sent again, as they would take effect after
         * the answered command.
         */
        long answered = -1;

        long sentWrites;
        /** The number of writes whose outcome the client learns from the leader's reply, and not from the log. */
        long settledWrites;
    }

    private static final class PendingCommand {
        final ClientRequest request;
        final long deadline;
        /** The value of {@link ConnectionState#sentWrites} before the command was sent. */
        long writesBefore;

        PendingCommand(ClientRequest request, long deadline) {
            this.request = request;
            this.deadline = deadline;
        }
    }

    /** Receives the outcomes of forwarded commands. */
    public interface Listener {
        /** Receives the leader's reply; an empty reply means that the command is blocked. */
        void relayReply(ClientRequest request, long index, byte[] reply);

        void fail(List<ClientRequest> requests, String error);

        /** Receives commands that the leader has not accepted, and that may therefore be sent again. */
        void refuse(List<ClientRequest> requests);

        /** Receives commands that the leader of the given term has never answered. */
        void resolveFromLog(List<ClientRequest> requests, long term);

        /** Hands back the commands that would overtake others of their connection, and returns the rest. */
        List<ClientRequest> returnOutOfOrder(List<ClientRequest> requests);
    }

    public ForwardingClient(
            NodeEnvironment environment,
            Options options,
            EngineTraits traits,
            Supplier<ReplicationState> state,
            Consumer<ForwardingMessage> send,
            Listener listener) {
        this.environment = environment;
        this.self = traits.self();
        this.state = state;
        this.limits = environment.limits();
        this.send = send;
        this.listener = listener;
        this.eventLoop = traits.eventLoop();
        this.requestTimeoutNanos = options.requestTimeout().toNanos();
    }

    private long heartbeatNanos() {
        return state.get().settings().heartbeatNanos();
    }

    public void add(ClientRequest request, long now) {
        unsent.addLast(new PendingCommand(request, now + requestTimeoutNanos));
    }

    public boolean isEmpty() {
        return unsent.isEmpty() && sent.isEmpty();
    }

    /** Sends as many queued commands as the send window allows. */
    public void flush() {
        removeAnswered();
        boolean changed = state.get().term() != term || state.get().leader() != leader;
        if (changed && !isDraining) {
            startDraining();
        } else if (!changed && refused.isEmpty() && firstUnaccepted == Long.MAX_VALUE) {
            isDraining = false; // This node had only briefly lost contact with the same leader, so the link continues.
        }
        if (isDraining && !isDrained()) {
            return;
        }
        if (isDraining) {
            abandonLink();
        }
        term = state.get().term();
        leader = state.get().leader();
        sendExpectedAnswers();
        if (!areUnsentInOrder()) {
            Set<ClientRequest> rest = new HashSet<>(listener.returnOutOfOrder(
                    unsent.stream().map(each -> each.request).toList()));
            unsent.removeIf(each -> !rest.contains(each.request));
        }
        if (unsent.isEmpty()) {
            return;
        }
        if (leader == 0 || leader == self) {
            List<ClientRequest> all = takeUnsent();
            listener.refuse(all);
        } else if (link == 0) {
            open();
        } else {
            sendQueued();
        }
    }

    private boolean areUnsentInOrder() {
        for (PendingCommand each : unsent) {
            if (!each.request.isInOrder()) {
                return false;
            }
        }
        return true;
    }

    private List<ClientRequest> takeUnsent() {
        List<ClientRequest> all = unsent.stream().map(each -> each.request).toList();
        all.forEach(ClientRequest::takeOutgoing);
        unsent.clear();
        return all;
    }

    /** Stops sending on the link, and waits briefly for its last answers. */
    private void startDraining() {
        if (!isDraining) {
            isDraining = true;
            long left = DRAIN_HEARTBEATS * heartbeatNanos();
            drainDeadline = environment.nanoTime() + left;
            if (!sent.isEmpty()) {
                eventLoop.schedule(left, () -> {}); // each event-loop iteration calls flush()
            }
        }
    }

    private boolean isDrained() {
        return environment.nanoTime() - drainDeadline >= 0
                || sent.keySet().stream().allMatch(this::isRefused);
    }

    private boolean isRefused(long at) {
        return at >= firstUnaccepted || refused.contains(at);
    }

    private void open() {
        long now = environment.nanoTime();
        if (nonce == 0) {
            nonce = environment.random().nextLong() | 1;
        } else if (now - askedAt < heartbeatNanos()) {
            return;
        }
        askedAt = now;
        send.accept(new ForwardingMessage.OpenLink(self, leader, term, nonce));
        if (!retryScheduled) {
            retryScheduled = true;
            eventLoop.schedule(
                    heartbeatNanos(), () -> retryScheduled = false); // each event-loop iteration calls flush()
        }
    }

    /**
     * Sends the leader the list of expected answers. Commands may block forever, so the leader must learn that their
     * clients are still connected, and this node must learn whether it has missed an answer.
     */
    private void sendExpectedAnswers() {
        long now = environment.nanoTime();
        long usual = REMINDER_HEARTBEATS * heartbeatNanos();
        if (link != 0 && now - remindedAt >= usual && (!blocked.isEmpty() || isLate(now - usual))) {
            remindedAt = now;
            List<Long> others = order.stream().filter(sent::containsKey).toList();
            send.accept(new ForwardingMessage.OutstandingCommands(
                    self, leader, link, sequence, List.copyOf(blocked), others));
        }
    }

    /** Whether the oldest unanswered command that is not known to be blocked was queued at or before the given time. */
    private boolean isLate(long since) {
        Long oldest = order.peekFirst();
        return oldest != null && Objects.requireNonNull(sent.get(oldest)).deadline - requestTimeoutNanos - since <= 0;
    }

    public void opened(ForwardingMessage.LinkOpened opened) {
        if (nonce != 0 && opened.nonce() == nonce && opened.from() == leader) {
            nonce = 0;
            link = opened.link();
            sequence = 0;
        }
    }

    private void sendQueued() {
        while (!unsent.isEmpty() && (sent.isEmpty() || sentBytes < limits.windowBytes())) {
            long first = sequence;
            long bytes = 0;
            List<ForwardedCommand> items = new ArrayList<>();
            while (!unsent.isEmpty()
                    && (items.isEmpty() || bytes < limits.appendBytes())
                    && (sent.isEmpty() || sentBytes < limits.windowBytes())) {
                PendingCommand next = unsent.removeFirst();
                ClientRequest request = next.request;
                items.add(item(request));
                bytes += request.cost();
                sentBytes += request.cost();
                sent.put(sequence, next);
                ConnectionState sender = senders.computeIfAbsent(request.connection(), none -> new ConnectionState());
                sender.inflight++;
                next.writesBefore = sender.sentWrites;
                sender.sentWrites += isAnsweredByLeader(request) ? 1 : 0;
                order.addLast(sequence);
                sequence++;
            }
            send.accept(new ForwardingMessage.CommandBatch(self, leader, link, first, items));
        }
    }

    private static boolean isAnsweredByLeader(ClientRequest request) {
        return request.isWrite() && !request.isAppended();
    }

    private ForwardedCommand item(ClientRequest request) {
        Command command = Objects.requireNonNull(request.takeOutgoing());
        CommandOrigin origin = request.origin();
        int write = request.isAppended() ? ForwardedCommand.APPEND : ForwardedCommand.WRITE;
        return new ForwardedCommand(
                request.connection(),
                request.isWrite() ? write : ForwardedCommand.LEVELS.indexOf(request.consistency()),
                origin == null ? request.minIndex() : origin.number(),
                origin == null ? ClientRequest.NO_RANK : request.rank(),
                command);
    }

    public void answered(ForwardingMessage.ReplyBatch answers) {
        if (answers.link() != link || link == 0) {
            return;
        }
        for (ForwardedReply answer : answers.answers()) {
            if (answer.reply().length == 0) {
                onBlocked(answer.sequence(), answer.index());
                continue;
            }
            PendingCommand command = sent.get(answer.sequence());
            if (command != null) {
                onReply(command, answer);
            }
        }
        removeAnswered();
    }

    /** Forgets the oldest commands, as far as the leader has answered them or this node has applied them. */
    private void removeAnswered() {
        while (!order.isEmpty() && removeIfAnswered(order.getFirst())) {
            order.removeFirst();
        }
    }

    private boolean removeIfAnswered(Long at) {
        PendingCommand command = sent.get(at);
        if (command != null && command.request.isApplied()) {
            sent.remove(at);
            sentBytes -= command.request.cost();
            ended(command.request.connection(), at);
            return true;
        }
        return command == null;
    }

    private void onReply(PendingCommand command, ForwardedReply answer) {
        ClientRequest request = command.request;
        ConnectionState sender = Objects.requireNonNull(senders.get(request.connection()));
        if (Arrays.equals(answer.reply(), LEADER_CHANGED_REPLY)) {
            CoverageMark.FORWARDED_TO_DEPOSED_LEADER.reach();
            sender.settledWrites += refused.add(answer.sequence()) && isAnsweredByLeader(request) ? 1 : 0;
            startDraining();
            return;
        }
        sent.remove(answer.sequence());
        sentBytes -= blocked.remove(answer.sequence()) ? 0 : request.cost();
        abandoned.remove(request);
        ended(request.connection(), answer.sequence());
        if (request.origin() != null && ReplyCodec.isError(answer.reply(), "UNKNOWN")) {
            // The log may reveal the outcome that a stopping or stalled leader does not know.
            resolveFromLog(List.of(request));
        } else if (!request.isWrite() && sender.settledWrites < command.writesBefore) {
            // The leader may have run the read without an earlier write, which this node may yet acknowledge from the
            // log.
            CoverageMark.FORWARDED_READ_AFTER_UNRESOLVED_WRITE.reach();
            listener.fail(List.of(request), WRITE_UNRESOLVED);
        } else {
            sender.settledWrites += isAnsweredByLeader(request) ? 1 : 0;
            listener.relayReply(request, answer.index(), answer.reply());
        }
    }

    private void ended(long connection, long at) {
        ConnectionState sender = Objects.requireNonNull(senders.get(connection));
        sender.answered = Math.max(sender.answered, at);
        if (--sender.inflight == 0) {
            senders.remove(connection);
        }
    }

    private void onBlocked(long sequence, long inLog) {
        PendingCommand command = sent.get(sequence);
        if (command != null && blocked.add(sequence)) {
            order.remove(sequence);
            // A blocked command must not occupy the send window, as it may be waiting for a command
            sentBytes -= command.request.cost();
            // that is still queued.
            if (abandoned.remove(command.request)) {
                cancelBlocked(sequence, command);
            } else {
                listener.relayReply(command.request, inLog, new byte[0]);
            }
        }
    }

    /** Cancels a blocking command whose client has disconnected. */
    public void abandoned(ClientRequest request) {
        if (unsent.removeIf(each -> each.request.equals(request))) {
            request.takeOutgoing();
            listener.fail(List.of(request), NOT_ACCEPTED);
            return;
        }
        for (long sequence : blocked) {
            PendingCommand command = Objects.requireNonNull(sent.get(sequence));
            if (command.request.equals(request)) {
                cancelBlocked(sequence, command);
                return;
            }
        }
        if (order.stream().anyMatch(sequence -> isAt(sequence, request))) {
            // The command may complete without blocking. If it blocks, the leader reports that soon, and it is
            // cancelled then.
            abandoned.add(request);
        }
    }

    private boolean isAt(long sequence, ClientRequest request) {
        PendingCommand command = sent.get(sequence);
        return command != null && command.request.equals(request);
    }

    private void cancelBlocked(long sequence, PendingCommand command) {
        blocked.remove(sequence);
        sent.remove(sequence);
        ended(command.request.connection(), sequence);
        send.accept(new ForwardingMessage.ClientDisconnected(self, leader, link, command.request.connection()));
        listener.fail(List.of(command.request), ReplicationErrors.UNKNOWN);
    }

    public void closed(ForwardingMessage.LinkClosed closed) {
        if (closed.link() == link && link != 0) {
            if (closed.taken() == Long.MAX_VALUE) {
                CoverageMark.FORWARDING_LINK_UNKNOWN.reach();
                abandonLink(); // The leader does not know this link.
            } else {
                firstUnaccepted = closed.taken();
                startDraining();
            }
        }
    }

    /** Returns the bytes in flight to the leader, excluding the newest command. */
    public long sentBytesExceptNewest() {
        PendingCommand newest = sent.get(sequence - 1);
        return newest == null || blocked.contains(sequence - 1) ? sentBytes : sentBytes - newest.request.cost();
    }

    /**
     * Fails the commands that have timed out. If such a command was already sent, the link is abandoned, because it has
     * lost a message.
     */
    public void expire(long now) {
        List<ClientRequest> late = new ArrayList<>();
        while (!unsent.isEmpty() && now - unsent.getFirst().deadline > 0) {
            ClientRequest request = unsent.removeFirst().request;
            request.takeOutgoing();
            late.add(request);
        }
        listener.fail(late, "CLUSTERDOWN the leader could not be reached in time; nothing was done");
        // A command whose refusal was lost must not keep the later commands in the send window.
        order.removeIf(this::removeIfAnswered);
        Long oldest = order.peekFirst();
        if (oldest != null && now - Objects.requireNonNull(sent.get(oldest)).deadline > 0) {
            CoverageMark.FORWARDING_TIMES_OUT.reach();
            abandonLink();
        }
    }

    public void stop(String error) {
        stopped = true;
        abandonLink();
        listener.fail(takeUnsent(), error);
    }

    /**
     * Abandons the link. Reads, and commands that the leader has not accepted, are returned for a retry, unless a later
     * command of the same connection may have been executed. Commands that the leader may have accepted are resolved
     * from the log if the log can identify them, and otherwise fail with an unknown outcome.
     */
    private void abandonLink() {
        order.removeIf(this::removeIfAnswered);
        List<ClientRequest> left = new ArrayList<>();
        List<ClientRequest> unknown = new ArrayList<>();
        List<ClientRequest> reads = new ArrayList<>();
        List<ClientRequest> never = new ArrayList<>();
        List<ClientRequest> again = new ArrayList<>();
        Set<Long> resolvable = stopped ? Set.of() : connectionsResolvableFromLog();
        Set<Long> overtaken = new HashSet<>();
        List<Long> newestFirst = new ArrayList<>(sent.keySet());
        newestFirst.sort(Comparator.reverseOrder());
        for (long at : newestFirst) {
            ClientRequest request = Objects.requireNonNull(sent.get(at)).request;
            boolean isNewest = !overtaken.contains(request.connection())
                    && at > Objects.requireNonNull(senders.get(request.connection())).answered;
            if (!isRefused(at) && resolvable.contains(request.connection())) {
                left.add(request);
            } else if (mayHaveExecuted(at, request)) {
                unknown.add(request);
            } else if (isNewest) {
                CoverageMark.FORWARDED_COMMAND_RESENT.reach();
                again.add(request);
            } else {
                CoverageMark.RETURNED_READ_FOLLOWS_ANSWERED_COMMAND.reachIf(!request.isWrite());
                (isRefused(at) ? never : reads).add(request);
            }
            if (mayHaveExecuted(at, request)) {
                overtaken.add(request.connection());
            }
        }
        blocked.clear();
        abandoned.clear();
        order.clear();
        sent.clear();
        senders.clear();
        refused.clear();
        firstUnaccepted = Long.MAX_VALUE;
        sentBytes = 0;
        link = 0;
        nonce = 0;
        isDraining = false;
        Collections.reverse(left);
        resolveFromLog(left);
        listener.fail(unknown, ReplicationErrors.UNKNOWN);
        listener.fail(reads, READ_LOST);
        listener.fail(never, NOT_ACCEPTED);
        Collections.reverse(again);
        listener.refuse(again);
    }

    /** Whether an unanswered command may have changed the state. */
    private boolean mayHaveExecuted(long at, ClientRequest request) {
        return request.isWrite() && !isRefused(at);
    }

    /** Returns the connections whose possibly executed or blocked writes can all be identified in the log. */
    private Set<Long> connectionsResolvableFromLog() {
        Set<Long> resolvable = new HashSet<>();
        Set<Long> unresolvable = new HashSet<>();
        sent.forEach((at, command) -> {
            if (mayHaveExecuted(at, command.request)) {
                boolean isResolvable = command.request.origin() != null || blocked.contains(at);
                (isResolvable ? resolvable : unresolvable).add(command.request.connection());
            }
        });
        resolvable.removeAll(unresolvable);
        return resolvable;
    }

    private void resolveFromLog(List<ClientRequest> left) {
        if (!left.isEmpty()) {
            left.forEach(ClientRequest::willReturn);
            listener.resolveFromLog(left, term);
        }
    }
}
