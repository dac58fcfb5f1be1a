package dev.huck.raft.core.replica;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.ReplicationErrors;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.message.Forwarding;
import dev.huck.raft.core.message.Forwarding.Answer;
import dev.huck.raft.core.message.Forwarding.Item;
import dev.huck.raft.core.reply.ReplyBytes;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The follower's side of command forwarding. It sends its clients' commands to the leader over one link, in order and
 * at most once. A command without an answer may or may not have been executed. On any error the link is abandoned
 * together with all commands in flight, and the next command opens a new link.
 *
 * <p>After a leader change, the former leader usually still answers, and reports which commands it has not accepted. So
 * the link is drained briefly before it is abandoned, and the unaccepted commands are returned to be sent again. Runs
 * only on the event-loop thread.
 */
final class Forwarder {
    private static final String READ_LOST =
            "CLUSTERDOWN the connection to the leader was lost before it replied; nothing was changed, try again";
    private static final String NEVER_TAKEN =
            "BUSY the leader did not accept the forwarded command; nothing was done, try again";

    /**
     * After this many heartbeat intervals without an answer, the follower reminds the leader which answers it expects.
     */
    private static final int USUAL_ANSWERS = 5;

    /** For this many heartbeat intervals, the follower waits for a former leader's last answers. */
    private static final int LAST_ANSWERS = 2;

    /**
     * The reply with which a former leader reports that it did not execute a command because it had lost leadership.
     */
    private static final byte[] CHANGED = ReplyBytes.encoded(ReplicationErrors.LEADER_CHANGED);

    private final Environment environment;
    private final Stage stage;
    private final Raft raft;
    private final Limits limits;
    private final Consumer<Forwarding> send;
    private final BiConsumer<List<Request>, String> fail;
    private final BiConsumer<List<Request>, Rejection> refuse;
    private final BiConsumer<List<Request>, Long> unanswered;
    private final UnaryOperator<List<Request>> inOrder;
    private final Relay relay;
    private final Consumer<Runnable> turns;
    private final long patience;

    private long term;
    private long leader;
    /** Nonce of the link that is being opened; 0 for none. */
    private long nonce;

    private boolean waking;
    private long askedAt;
    /** Id of the open link; 0 for none. */
    private long link;

    /** When the follower last sent the leader its list of expected answers. */
    private long toldAt;

    private long place;
    private final ArrayDeque<Waiting> unsent = new ArrayDeque<>();
    private final Map<Long, Waiting> sent = new HashMap<>();
    /** The sequence numbers of sent commands, oldest first; numbers of answered commands are skipped. */
    private final ArrayDeque<Long> order = new ArrayDeque<>();

    /**
     * The sequence numbers of commands that are blocked at the leader. They are not in {@link #order}, because they
     * have no request timeout.
     */
    private final Set<Long> waiting = new LinkedHashSet<>();
    /** Blocking commands in flight whose clients have disconnected. */
    private final Set<Request> abandoned = new HashSet<>();

    private long sentBytes;

    private boolean stopped;

    /** Whether the link accepts no more commands, and until when its last answers may arrive. */
    private boolean isEnding;

    private long endsAt;
    /** The sequence number from which on the leader has accepted no commands. */
    private long taken = Long.MAX_VALUE;
    /**
     * The sequence numbers of other commands that the leader has refused. They stay in {@link #sent} until the link is
     * abandoned.
     */
    private final Set<Long> refused = new HashSet<>();

    /** Connections with commands in flight. */
    private final Map<Long, Sender> senders = new HashMap<>();

    /**
     * The forwarding state of one client connection. Replies may be lost, so a later command may be answered before an
     * earlier command.
     */
    private static final class Sender {
        int inflight;
        /**
         * The highest answered sequence number. Earlier commands can't be sent again, as they would take effect after
         * the answered command.
         */
        long answered = -1;
    }

    private record Waiting(Request request, long deadline) {}

    /** Receives the leader's reply to a forwarded command; an empty reply means that the command is blocked. */
    interface Relay {
        void answered(Request request, long index, byte[] reply);
    }

    Forwarder(
            Environment environment,
            Stage stage,
            Options options,
            Raft raft,
            Consumer<Forwarding> send,
            BiConsumer<List<Request>, String> fail,
            BiConsumer<List<Request>, Rejection> refuse,
            BiConsumer<List<Request>, Long> unanswered,
            UnaryOperator<List<Request>> inOrder,
            Relay relay,
            Consumer<Runnable> turns) {
        this.environment = environment;
        this.stage = stage;
        this.raft = raft;
        this.limits = raft.limits();
        this.send = send;
        this.fail = fail;
        this.refuse = refuse;
        this.unanswered = unanswered;
        this.inOrder = inOrder;
        this.relay = relay;
        this.turns = turns;
        this.patience = options.requestTimeout().toNanos();
    }

    private long askAgain() {
        return raft.configuration().settings().heartbeatNanos();
    }

    void add(Request request) {
        unsent.addLast(new Waiting(request, environment.nanoTime() + patience));
    }

    boolean isEmpty() {
        return unsent.isEmpty() && sent.isEmpty();
    }

    /** Sends as many queued commands as the send window allows. */
    void flush() {
        boolean changed = raft.term() != term || raft.leader() != leader;
        if (changed && !isEnding) {
            end();
        } else if (!changed && refused.isEmpty() && taken == Long.MAX_VALUE) {
            isEnding = false; // This node had only briefly lost contact with the same leader, so the link continues.
        }
        if (isEnding && !hasEnded()) {
            return;
        }
        if (isEnding) {
            giveUp();
        }
        term = raft.term();
        leader = raft.leader();
        expect();
        if (!unsent.stream().allMatch(each -> each.request.isInOrder())) {
            Set<Request> rest = new HashSet<>(
                    inOrder.apply(unsent.stream().map(Waiting::request).toList()));
            unsent.removeIf(each -> !rest.contains(each.request));
        }
        if (unsent.isEmpty()) {
            return;
        }
        if (leader == 0 || leader == raft.storeId()) {
            List<Request> all = takeUnsent();
            refuse.accept(all, Rejection.NOT_LEADER);
        } else if (link == 0) {
            open();
        } else {
            stream();
        }
    }

    private List<Request> takeUnsent() {
        List<Request> all = unsent.stream().map(Waiting::request).toList();
        all.forEach(Request::takeOutgoing);
        unsent.clear();
        return all;
    }

    /** Stops sending on the link, and waits briefly for its last answers. */
    private void end() {
        if (!isEnding) {
            isEnding = true;
            long left = LAST_ANSWERS * askAgain();
            endsAt = environment.nanoTime() + left;
            if (!sent.isEmpty()) {
                stage.schedule(left, () -> turns.accept(() -> {})); // each event-loop iteration calls flush()
            }
        }
    }

    private boolean hasEnded() {
        return environment.nanoTime() - endsAt >= 0 || sent.keySet().stream().allMatch(this::isRefused);
    }

    private boolean isRefused(long at) {
        return at >= taken || refused.contains(at);
    }

    private void open() {
        long now = environment.nanoTime();
        if (nonce == 0) {
            nonce = environment.random().nextLong() | 1;
        } else if (now - askedAt < askAgain()) {
            return;
        }
        askedAt = now;
        send.accept(new Forwarding.Open(raft.storeId(), leader, term, nonce));
        if (!waking) {
            waking = true;
            stage.schedule(askAgain(), () -> turns.accept(() -> waking = false)); // each event-loop iteration calls flush()
        }
    }

    /**
     * Sends the leader the list of expected answers. Commands may block forever, so the leader must learn that their
     * clients are still connected, and this node must learn whether it has missed an answer.
     */
    private void expect() {
        long now = environment.nanoTime();
        long usual = USUAL_ANSWERS * askAgain();
        if (link != 0
                && now - toldAt >= usual
                && (!waiting.isEmpty() || isLate(now - usual))
                && raft.configuration().protocol() >= 3) {
            toldAt = now;
            List<Long> others = order.stream().filter(sent::containsKey).toList();
            send.accept(new Forwarding.Expected(raft.storeId(), leader, link, place, List.copyOf(waiting), others));
        }
    }

    /** Whether the oldest unanswered command that is not known to be blocked was queued at or before the given time. */
    private boolean isLate(long since) {
        Long oldest = order.peekFirst();
        return oldest != null && Objects.requireNonNull(sent.get(oldest)).deadline - patience - since <= 0;
    }

    void opened(Forwarding.Opened opened) {
        if (nonce != 0 && opened.nonce() == nonce && opened.from() == leader) {
            nonce = 0;
            link = opened.link();
            place = 0;
        }
    }

    private void stream() {
        while (!unsent.isEmpty() && (sent.isEmpty() || sentBytes < limits.windowBytes())) {
            long first = place;
            long bytes = 0;
            List<Item> items = new ArrayList<>();
            while (!unsent.isEmpty()
                    && (items.isEmpty() || bytes < limits.appendBytes())
                    && (sent.isEmpty() || sentBytes < limits.windowBytes())) {
                Waiting next = unsent.removeFirst();
                Request request = next.request;
                items.add(item(request));
                bytes += request.cost();
                sentBytes += request.cost();
                sent.put(place, next);
                senders.computeIfAbsent(request.connection(), none -> new Sender()).inflight++;
                order.addLast(place);
                place++;
            }
            send.accept(new Forwarding.Commands(raft.storeId(), leader, link, first, items));
        }
    }

    private Item item(Request request) {
        Command command = Objects.requireNonNull(request.takeOutgoing());
        Origin origin = request.origin();
        return new Item(
                request.connection(),
                request.consistency() == null ? -1 : ForwardServer.LEVELS.indexOf(request.consistency()),
                origin == null ? request.minIndex() : origin.number(),
                origin == null || raft.configuration().protocol() < 3 ? Request.NO_RANK : request.rank(),
                command);
    }

    void answered(Forwarding.Answers answers) {
        if (answers.link() != link || link == 0) {
            return;
        }
        for (Answer answer : answers.answers()) {
            if (answer.reply().length == 0) {
                waits(answer.place(), answer.index());
                continue;
            }
            if (Arrays.equals(answer.reply(), CHANGED) && sent.containsKey(answer.place())) {
                refused.add(answer.place());
                end();
                continue;
            }
            boolean waited = waiting.remove(answer.place());
            Waiting command = sent.remove(answer.place());
            if (command != null) {
                sentBytes -= waited ? 0 : command.request.cost();
                abandoned.remove(command.request);
                ended(command.request.connection(), answer.place());
                if (command.request.origin() != null && ReplyBytes.isError(answer.reply(), "UNKNOWN")) {
                    leaveToTheLog(List.of(command.request)); // The log may reveal the outcome that a stopping leader does not know.
                } else {
                    relay.answered(command.request, answer.index(), answer.reply());
                }
            }
        }
        while (!order.isEmpty() && !sent.containsKey(order.getFirst())) {
            order.removeFirst();
        }
    }

    private void ended(long connection, long at) {
        Sender sender = Objects.requireNonNull(senders.get(connection));
        sender.answered = Math.max(sender.answered, at);
        if (--sender.inflight == 0) {
            senders.remove(connection);
        }
    }

    private void waits(long place, long inLog) {
        Waiting command = sent.get(place);
        if (command != null && waiting.add(place)) {
            order.remove(place);
            sentBytes -= command.request.cost(); // A blocked command must not occupy the send window, as it may be waiting for a command that is still queued.
            if (abandoned.remove(command.request)) {
                leave(place, command);
            } else {
                relay.answered(command.request, inLog, new byte[0]);
            }
        }
    }

    /** Cancels a blocking command whose client has disconnected. */
    void abandoned(Request request) {
        if (unsent.removeIf(each -> each.request.equals(request))) {
            request.takeOutgoing();
            fail.accept(List.of(request), NEVER_TAKEN);
            return;
        }
        for (long place : waiting) {
            Waiting command = Objects.requireNonNull(sent.get(place));
            if (command.request.equals(request)) {
                leave(place, command);
                return;
            }
        }
        if (order.stream().anyMatch(place -> isAt(place, request))) {
            abandoned.add(request); // The command may complete without blocking. If it blocks, the leader reports that soon, and it is cancelled then.
        }
    }

    private boolean isAt(long place, Request request) {
        Waiting command = sent.get(place);
        return command != null && command.request.equals(request);
    }

    private void leave(long place, Waiting command) {
        waiting.remove(place);
        sent.remove(place);
        ended(command.request.connection(), place);
        send.accept(new Forwarding.Left(raft.storeId(), leader, link, command.request.connection()));
        fail.accept(List.of(command.request), ReplicationErrors.UNKNOWN);
    }

    void closed(Forwarding.Closed closed) {
        if (closed.link() == link && link != 0) {
            if (closed.taken() == Long.MAX_VALUE) {
                giveUp(); // The leader does not know this link.
            } else {
                taken = closed.taken();
                end();
            }
        }
    }

    /** Returns the bytes in flight to the leader, excluding the newest command. */
    long sentBeforeLast() {
        Waiting newest = sent.get(place - 1);
        return newest == null || waiting.contains(place - 1) ? sentBytes : sentBytes - newest.request.cost();
    }

    /**
     * Fails the commands that have timed out. If such a command was already sent, the link is abandoned, because it has
     * lost a message.
     */
    void sweep(long now) {
        List<Request> late = new ArrayList<>();
        while (!unsent.isEmpty() && now - unsent.getFirst().deadline > 0) {
            Request request = unsent.removeFirst().request;
            request.takeOutgoing();
            late.add(request);
        }
        fail.accept(late, "CLUSTERDOWN the leader could not be reached in time; nothing was done");
        Long oldest = order.peekFirst();
        if (oldest != null && now - Objects.requireNonNull(sent.get(oldest)).deadline > 0) {
            giveUp();
        }
    }

    void stop(String error) {
        stopped = true;
        giveUp();
        fail.accept(takeUnsent(), error);
    }

    /**
     * Abandons the link. Reads, and commands that the leader has not accepted, are returned for a retry, unless a later
     * command of the same connection may have been executed. Commands that the leader may have accepted are resolved
     * from the log if the log can identify them, and otherwise fail with an unknown outcome.
     */
    private void giveUp() {
        List<Request> left = new ArrayList<>();
        List<Request> unknown = new ArrayList<>();
        List<Request> reads = new ArrayList<>();
        List<Request> never = new ArrayList<>();
        List<Request> again = new ArrayList<>();
        Set<Long> told = stopped ? Set.of() : toldByTheLog();
        Set<Long> overtaken = new HashSet<>();
        List<Long> newestFirst = new ArrayList<>(sent.keySet());
        newestFirst.sort(Comparator.reverseOrder());
        for (long at : newestFirst) {
            Request request = Objects.requireNonNull(sent.get(at)).request;
            boolean isNewest = !overtaken.contains(request.connection())
                    && at > Objects.requireNonNull(senders.get(request.connection())).answered;
            if (!isRefused(at) && told.contains(request.connection())) {
                left.add(request);
            } else if (mayBeDone(at, request)) {
                unknown.add(request);
            } else if (isNewest) {
                again.add(request);
            } else {
                (isRefused(at) ? never : reads).add(request);
            }
            if (mayBeDone(at, request)) {
                overtaken.add(request.connection());
            }
        }
        waiting.clear();
        abandoned.clear();
        order.clear();
        sent.clear();
        senders.clear();
        refused.clear();
        taken = Long.MAX_VALUE;
        sentBytes = 0;
        link = 0;
        nonce = 0;
        isEnding = false;
        Collections.reverse(left);
        leaveToTheLog(left);
        fail.accept(unknown, ReplicationErrors.UNKNOWN);
        fail.accept(reads, READ_LOST);
        fail.accept(never, NEVER_TAKEN);
        Collections.reverse(again);
        refuse.accept(again, Rejection.NOT_LEADER);
    }

    /** Whether an unanswered command may have changed the state. */
    private boolean mayBeDone(long at, Request request) {
        return request.isWrite() && !isRefused(at);
    }

    /** Returns the connections whose possibly executed or blocked writes can all be identified in the log. */
    private Set<Long> toldByTheLog() {
        Set<Long> told = new HashSet<>();
        Set<Long> untold = new HashSet<>();
        sent.forEach((at, command) -> {
            if (mayBeDone(at, command.request)) {
                boolean isTold = command.request.origin() != null || waiting.contains(at);
                (isTold ? told : untold).add(command.request.connection());
            }
        });
        told.removeAll(untold);
        return told;
    }

    private void leaveToTheLog(List<Request> left) {
        if (!left.isEmpty()) {
            left.forEach(Request::willReturn);
            unanswered.accept(left, term);
        }
    }
}
