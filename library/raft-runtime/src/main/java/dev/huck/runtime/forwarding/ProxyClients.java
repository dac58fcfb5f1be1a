package dev.huck.runtime.forwarding;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.blocking.BlockedCommandReplyCache;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.ForwardingMessage.ForwardedCommand;
import dev.huck.runtime.message.ForwardingMessage.ForwardedReply;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ForwardedClient;
import dev.huck.runtime.request.ForwardedConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * The leader's proxies for the clients on one forwarding link. Each connection of the follower gets its own proxy, so the connection's
 * commands keep their order. Runs only on the event-loop thread, unless stated otherwise.
 */
final class ProxyClients {
    /** A reply up to this size is always passed on, however large the preceding replies were. */
    public static final long SHORT_REPLY_BYTES = 64 << 10;

    /** The number of proxies above which idle proxies are removed. */
    private static final int MAX_IDLE_CLIENTS = 64;

    /** The size of the largest value plus a margin. A frame with such a reply is still within every transport's limit. */
    private static final long MAX_REPLY_BYTES = 544 << 20;

    private static final SharedBudget UNLIMITED = new SharedBudget(Long.MAX_VALUE);

    private final Link link;
    private final NodeEnvironment environment;
    private final BatchExecutor eventLoop;
    private final Executor submitThread;
    private final BlockedCommandReplyCache blockedReplies = new BlockedCommandReplyCache();

    /** The proxies by the number of the follower's connection. Used only on the submitting thread. */
    private final Map<Long, FollowerConnection> remotes = new HashMap<>();

    /** When the follower last reported which answers it expects. */
    private long heardAt;

    /** Whether the follower's liveness is being checked, because some of its commands are blocked. */
    private boolean isWatched;

    /** The forwarding link that the proxies belong to. */
    public interface Link {
        /** Returns the follower's store id. Thread-safe. */
        long peer();

        /** Opens a proxy that may run commands only in the link's term. Called on the submitting thread. */
        ForwardedClient open(ForwardedConnection connection);

        void answer(List<ForwardedReply> answers);

        boolean isClosed();

        /** Returns how long a follower with blocked commands may be silent. */
        long silenceTimeoutNanos();
    }

    /** @param submitThread runs the proxies, because routing a read calls the state machine's code */
    public ProxyClients(Link link, NodeEnvironment environment, BatchExecutor eventLoop, Executor submitThread) {
        this.link = link;
        this.environment = environment;
        this.eventLoop = eventLoop;
        this.submitThread = submitThread;
    }

    /** A client's connection to a follower, as seen by the leader. */
    private final class FollowerConnection implements ForwardedConnection {
        private final long number;
        private final ReplyCodec replies;
        private final Queue<Long> sequenceNumbers = new ConcurrentLinkedQueue<>();
        private final ForwardedClient client;

        /** The sequence number of the last command that was reported to the follower as blocked. */
        private long lastReportedBlocked = -1;

        private SharedBudget replyBudget = UNLIMITED;

        FollowerConnection(long number) {
            this.number = number;
            this.replies = new ReplyCodec(true);
            // Limit the reply size here: the follower holds a reply twice while decoding it, and can't refuse it.
            replies.limit(environment.memoryBudget(MAX_REPLY_BYTES), SHORT_REPLY_BYTES);
            this.client = link.open(this);
        }

        @Override
        public String remote() {
            return "connection " + number + " of store " + Long.toHexString(link.peer());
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
                    answers.forEach(blockedReplies::answered);
                    link.answer(answers);
                });
            }
        }

        @Override
        public void notifyBlocked(long command) {
            Long sequence = sequenceNumbers.peek();
            if (sequence != null && sequence != lastReportedBlocked) {
                lastReportedBlocked = sequence;
                eventLoop.execute(() -> {
                    watchFollower();
                    link.answer(List.of(blockedReplies.waits(sequence, number, command)));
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

    /** Submits the commands of a batch that are not only appended. Called on the submitting thread. */
    public void submit(ForwardingMessage.CommandBatch batch) {
        if (remotes.size() > MAX_IDLE_CLIENTS) {
            remotes.values().removeIf(remote -> remote.client.isIdle());
        }
        Set<FollowerConnection> fed = new LinkedHashSet<>();
        for (int i = 0; i < batch.items().size(); i++) {
            ForwardedCommand item = batch.items().get(i);
            if (item.consistency() == ForwardedCommand.APPEND) {
                continue;
            }
            FollowerConnection remote = remotes.computeIfAbsent(item.connection(), FollowerConnection::new);
            remote.sequenceNumbers.add(batch.sequence() + i);
            if (item.consistency() == ForwardedCommand.WRITE) {
                CommandOrigin origin = item.detail() == 0 ? null : new CommandOrigin(link.peer(), item.detail());
                remote.client.submitRouted(item.command(), origin, item.rank());
            } else {
                Consistency level = ForwardedCommand.LEVELS.get(item.consistency());
                remote.client.submit(item.command(), new ReadOptions(level, null, item.detail()));
            }
            fed.add(remote);
        }
        fed.forEach(remote -> remote.client.flush());
    }

    /** Handles the follower's list of the answers that it still expects: sends missing answers again and releases the others. */
    public void onExpected(ForwardingMessage.OutstandingCommands expected) {
        heardAt = environment.nanoTime();
        List<ForwardedReply> missing = blockedReplies.answersToResend(expected);
        if (!missing.isEmpty()) {
            link.answer(missing);
        }
        close(blockedReplies.release(expected));
    }

    /**
     * Starts checking that the follower is alive, because one of its commands is blocked and no client would receive
     * the reply if the follower died.
     */
    private void watchFollower() {
        // The follower starts reporting as soon as it learns that the command is blocked.
        heardAt = environment.nanoTime();
        if (!isWatched) {
            isWatched = true;
            checkFollowerAlive();
        }
    }

    private void checkFollowerAlive() {
        long left = link.silenceTimeoutNanos() - (environment.nanoTime() - heardAt);
        if (link.isClosed()) {
            closeAll();
        } else if (left > 0) {
            eventLoop.schedule(left, this::checkFollowerAlive);
        } else {
            isWatched = false;
            close(blockedReplies.releaseAll());
        }
    }

    /**
     * Cancels the blocked commands, because the follower is unreachable. It has probably died with its clients' connections, so
     * no element must be popped for those clients.
     */
    public void cancelBlocked() {
        close(blockedReplies.releaseBlocked());
    }

    /** Closes the proxies of a closed link, whose clients are gone or will continue on a new link. */
    public void closeAll() {
        if (isWatched) {
            isWatched = false;
            submitThread.execute(() -> {
                remotes.values().forEach(remote -> remote.client.closed());
                remotes.clear();
            });
        }
    }

    /** Closes the proxies of clients that have disconnected from the follower. */
    public void close(List<Long> connections) {
        if (!connections.isEmpty()) {
            submitThread.execute(() -> {
                for (long connection : connections) {
                    FollowerConnection remote = remotes.remove(connection);
                    if (remote != null) {
                        remote.client.closed();
                    }
                }
            });
        }
    }
}
