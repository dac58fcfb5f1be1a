package dev.huck.raft.core.replica.forwarding;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.internal.SharedBudget;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.engine.ForwardedClient;
import dev.huck.raft.core.engine.ForwardedConnection;
import dev.huck.raft.core.engine.reply.ReplyCodec;
import dev.huck.raft.core.model.cluster.Member;
import dev.huck.raft.core.model.coverage.CoverageMark;
import dev.huck.raft.core.model.entry.CommandOrigin;
import dev.huck.raft.core.model.message.ForwardingMessage;
import dev.huck.raft.core.model.message.ForwardingMessage.ForwardedCommand;
import dev.huck.raft.core.model.message.ForwardingMessage.ForwardedReply;
import dev.huck.raft.core.platform.env.BatchExecutor;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.replica.blocking.BlockedCommandReplyCache;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of command forwarding. It accepts each forwarded command once, in order, and only in the term in
 * which the follower's link was opened. Each client connection of the follower gets its own client on the leader, so
 * the connection's commands keep their order. Runs only on the event-loop thread; the clients run on a separate thread.
 */
public final class ForwardingServer {
    /** The number of clients per link above which idle clients are removed. */
    private static final int MAX_IDLE_CLIENTS = 64;

    /**
     * The size of the largest value plus a margin. A frame with such a reply is still within every transport's limit.
     */
    private static final long MAX_REPLY_BYTES = 544 << 20;

    /** A reply up to this size is always passed on, however large the preceding replies were. */
    private static final long SHORT_REPLY_BYTES = 64 << 10;

    /** The consistency levels by their code on the wire, which is the list index; so the order must not change. */
    static final List<Consistency> LEVELS = List.of(Consistency.LOW, Consistency.MEDIUM, Consistency.HIGH);

    private static final SharedBudget UNLIMITED = new SharedBudget(Long.MAX_VALUE);

    private final NodeEnvironment environment;
    private final Raft raft;
    private final RemoteClientFactory clients;
    private final Consumer<ForwardingMessage> send;
    private final BatchExecutor eventLoop;
    private final Map<Long, FollowerLink> links = new HashMap<>();
    private final Queue<FollowerLink> answeringLinks = new ArrayDeque<>();
    private @Nullable EventThread submitThread;

    /** Creates, on the leader, the counterpart of a client that is connected to a follower. */
    public interface RemoteClientFactory {
        ForwardedClient open(ForwardedConnection connection, long term);
    }

    /** The newest forwarding link of one follower. */
    private final class FollowerLink {
        final long peer;
        final long id;
        final long nonce;
        final long term;
        /** Whether the follower understands the marker that identifies errors of the state machine. */
        final boolean marksFailures;

        /** The answers of the current event-loop iteration, and their bytes. */
        List<ForwardedReply> unsentAnswers = new ArrayList<>();

        long unsentBytes;

        long taken;
        boolean closed;
        /**
         * The answers sent to the follower about its blocked commands, and when the follower last reported which
         * answers it expects.
         */
        final BlockedCommandReplyCache blockedReplies = new BlockedCommandReplyCache();

        long heardAt;
        /** Whether the follower's liveness is being checked, because some of its commands are blocked. */
        boolean isWatched;
        /** The follower's client connections by number. Used only on the thread that submits forwarded commands. */
        final Map<Long, FollowerConnection> remotes = new HashMap<>();

        FollowerLink(long peer, long nonce) {
            this.peer = peer;
            this.nonce = nonce;
            this.id = environment.random().nextLong() | 1;
            this.term = raft.term();
            this.marksFailures = raft.configuration().protocol() >= 3;
        }
    }

    /** A client's connection to a follower, as seen by the leader. */
    private final class FollowerConnection implements ForwardedConnection {
        private final FollowerLink link;
        private final long number;
        private final ReplyCodec replies;
        private final Queue<Long> sequenceNumbers = new ConcurrentLinkedQueue<>();
        private final ForwardedClient client;
        /** The sequence number of the last command that was reported to the follower as blocked. */
        private long lastReportedBlocked = -1;

        private SharedBudget replyBudget = UNLIMITED;

        FollowerConnection(FollowerLink link, long number) {
            this.link = link;
            this.number = number;
            this.replies = new ReplyCodec(link.marksFailures);
            // Limit the reply size here: the follower holds a reply twice while decoding it, and can't refuse it.
            replies.limit(environment.memoryBudget(MAX_REPLY_BYTES), SHORT_REPLY_BYTES);
            this.client = clients.open(this, link.term);
        }

        @Override
        public String remote() {
            return "connection " + number + " of store " + Long.toHexString(link.peer);
        }

        @Override
        public ReplySink replies() {
            return replies;
        }

        @Override
        public void limitReplies(SharedBudget budget) {
            replyBudget = budget;
            replies.limit(budget);
        }

        @Override
        public void flush() {
            long bytes = replies.mark();
            List<ForwardedReply> answers = new ArrayList<>();
            for (byte[] reply : replies.take()) {
                Long sequence = sequenceNumbers.poll();
                if (sequence == null) {
                    throw new AssertionError("more replies than commands");
                }
                answers.add(new ForwardedReply(sequence, client.highestIndexShown(), reply));
            }
            if (!answers.isEmpty()) {
                replyBudget.account(0, bytes);
                eventLoop.execute(() -> {
                    replyBudget.account(bytes, 0);
                    answers.forEach(link.blockedReplies::answered);
                    answer(link, answers);
                });
            }
        }

        @Override
        public void notifyBlocked(long command) {
            Long sequence = sequenceNumbers.peek();
            if (sequence != null && sequence != lastReportedBlocked) {
                lastReportedBlocked = sequence;
                eventLoop.execute(() -> {
                    watchFollower(link);
                    answer(link, List.of(link.blockedReplies.waits(sequence, number, command)));
                });
            }
        }

        @Override
        public void setReading(boolean reading) {
            // No backpressure is needed: the follower's send window limits the commands in flight.
        }

        @Override
        public void close() {
            // The replies are dropped, and the follower's commands time out.
        }
    }

    public ForwardingServer(
            NodeEnvironment environment,
            Raft raft,
            RemoteClientFactory clients,
            Consumer<ForwardingMessage> send,
            BatchExecutor eventLoop) {
        this.environment = environment;
        this.raft = raft;
        this.clients = clients;
        this.send = send;
        this.eventLoop = eventLoop;
    }

    public void open(ForwardingMessage.OpenLink open) {
        if (raft.role() != Role.LEADER
                || raft.term() != open.term()
                || raft.configuration().member(open.from()) == null) {
            return;
        }
        FollowerLink link = links.get(open.from());
        if (link == null || link.nonce != open.nonce() || isClosed(link)) {
            if (link != null) {
                closeLink(link);
            }
            link = new FollowerLink(open.from(), open.nonce());
            links.put(open.from(), link);
        }
        send.accept(new ForwardingMessage.LinkOpened(raft.storeId(), open.from(), open.nonce(), link.id));
    }

    /** Whether a link is closed. A change of leadership or term closes the link. */
    private boolean isClosed(FollowerLink link) {
        link.closed |= raft.role() != Role.LEADER || raft.term() != link.term;
        return link.closed;
    }

    public void onCommands(ForwardingMessage.CommandBatch commands) {
        FollowerLink link = links.get(commands.from());
        if (link == null || link.id != commands.link()) {
            sendClosed(commands.from(), commands.link(), Long.MAX_VALUE);
            return;
        }
        if (commands.sequence() < link.taken) {
            return; // These commands are duplicates that were accepted earlier.
        }
        if (isClosed(link) || commands.sequence() > link.taken) {
            CoverageMark.FORWARDED_BATCH_OUT_OF_ORDER.reachIf(commands.sequence() > link.taken);
            link.closed = true;
            sendClosed(link.peer, link.id, link.taken);
            return;
        }
        long sequence = link.taken;
        link.taken += commands.items().size();
        FollowerLink taking = link;
        submitThread().execute(() -> submitCommands(taking, sequence, commands.items()));
    }

    /** Adds answers to the link's next message. Long answers get a message of their own. */
    private void answer(FollowerLink link, List<ForwardedReply> answers) {
        long bytes = 0;
        for (ForwardedReply answer : answers) {
            bytes += answer.reply().length;
        }
        if (link.unsentBytes + bytes > SHORT_REPLY_BYTES) {
            sendAnswers(link);
        }
        if (link.unsentAnswers.isEmpty()) {
            answeringLinks.add(link);
        }
        link.unsentAnswers.addAll(answers);
        link.unsentBytes += bytes;
    }

    /** Ends an event-loop iteration, and sends each follower its answers in one message. */
    public void flush() {
        for (FollowerLink link = answeringLinks.poll(); link != null; link = answeringLinks.poll()) {
            sendAnswers(link);
        }
    }

    private void sendAnswers(FollowerLink link) {
        if (!link.unsentAnswers.isEmpty()) {
            send.accept(new ForwardingMessage.ReplyBatch(raft.storeId(), link.peer, link.id, link.unsentAnswers));
            link.unsentAnswers = new ArrayList<>();
            link.unsentBytes = 0;
        }
    }

    /** Tells a follower that its link is closed, after the answers so far. */
    private void sendClosed(long peer, long link, long taken) {
        flush();
        send.accept(new ForwardingMessage.LinkClosed(raft.storeId(), peer, link, taken));
    }

    /**
     * Handles a follower's list of the answers that it still expects: sends missing answers again and releases the
     * others.
     */
    public void onExpected(ForwardingMessage.OutstandingCommands expected) {
        FollowerLink link = links.get(expected.from());
        if (link == null || link.id != expected.link() || isClosed(link)) {
            long taken = link == null || link.id != expected.link() ? Long.MAX_VALUE : link.taken;
            sendClosed(expected.from(), expected.link(), taken);
            return;
        }
        link.heardAt = environment.nanoTime();
        List<ForwardedReply> missing = link.blockedReplies.answersToResend(expected);
        if (!missing.isEmpty()) {
            answer(link, missing);
        }
        closeConnections(link, link.blockedReplies.release(expected));
    }

    /**
     * Starts checking that the follower is alive, because one of its commands is blocked and no client would receive
     * the reply if the follower died.
     */
    private void watchFollower(FollowerLink link) {
        // The follower starts reporting as soon as it learns that the command is blocked.
        link.heardAt = environment.nanoTime();
        if (!link.isWatched) {
            link.isWatched = true;
            checkFollowerAlive(link);
        }
    }

    private void checkFollowerAlive(FollowerLink link) {
        long timeoutNanos = 2 * raft.configuration().settings().electionMaxNanos();
        long left = timeoutNanos - (environment.nanoTime() - link.heardAt);
        if (isClosed(link)) {
            closeLink(link);
        } else if (left > 0) {
            eventLoop.schedule(left, () -> checkFollowerAlive(link));
        } else {
            link.isWatched = false;
            closeConnections(link, link.blockedReplies.releaseAll());
        }
    }

    /**
     * Cancels the blocked commands of an unreachable follower. It has probably died with its clients' connections, so
     * no element must be popped for those clients.
     */
    public void unreachable(String address) {
        for (FollowerLink link : links.values()) {
            Member member = raft.configuration().member(link.peer);
            if (member != null && member.address().equals(address)) {
                closeConnections(link, link.blockedReplies.releaseBlocked());
            }
        }
    }

    /** Closes a link whose clients are gone or will continue on a new link. */
    private void closeLink(FollowerLink link) {
        link.closed = true;
        if (link.isWatched) {
            link.isWatched = false;
            submitThread().execute(() -> {
                link.remotes.values().forEach(remote -> remote.client.closed());
                link.remotes.clear();
            });
        }
    }

    public void onClientLeft(ForwardingMessage.ClientDisconnected left) {
        FollowerLink link = links.get(left.from());
        if (link != null && link.id == left.link()) {
            closeConnections(link, List.of(left.connection()));
        }
    }

    /** Closes the leader's counterparts of clients that have disconnected from the follower. */
    private void closeConnections(FollowerLink link, List<Long> connections) {
        if (!connections.isEmpty()) {
            submitThread().execute(() -> {
                for (long connection : connections) {
                    FollowerConnection remote = link.remotes.remove(connection);
                    if (remote != null) {
                        remote.client.closed();
                    }
                }
            });
        }
    }

    private EventThread submitThread() {
        EventThread made = submitThread;
        if (made == null) {
            made = environment.newThread("forward");
            made.enableDeferring();
            submitThread = made;
        }
        return made;
    }

    private void submitCommands(FollowerLink link, long from, List<ForwardedCommand> items) {
        if (link.remotes.size() > MAX_IDLE_CLIENTS) {
            link.remotes.values().removeIf(remote -> remote.client.isIdle());
        }
        Set<FollowerConnection> fed = new LinkedHashSet<>();
        long sequence = from;
        for (ForwardedCommand item : items) {
            FollowerConnection remote =
                    link.remotes.computeIfAbsent(item.connection(), number -> new FollowerConnection(link, number));
            remote.sequenceNumbers.add(sequence++);
            if (item.consistency() < 0) {
                CommandOrigin origin = item.detail() == 0 ? null : new CommandOrigin(link.peer, item.detail());
                remote.client.submitRouted(item.command(), origin, item.rank());
            } else {
                Consistency level = LEVELS.get(item.consistency());
                remote.client.submit(item.command(), new ReadOptions(level, null, item.detail()));
            }
            fed.add(remote);
        }
        fed.forEach(remote -> remote.client.flush());
    }

    public void stop() {
        if (submitThread != null) {
            submitThread.close();
        }
    }
}
