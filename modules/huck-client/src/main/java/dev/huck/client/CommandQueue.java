package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Result;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The ordered queue of one client's commands, which is preserved when the client changes to another node.
 *
 * <p>While the connected node answers, the queue is a plain pipeline. When the node refuses a command because it is not
 * the leader, when it transfers leadership, or when the connection ends, sending stops. Once every sent command has an
 * answer, {@link Repeats} selects the commands to resend to the next node. All state belongs to one thread,
 * {@code loop}.
 */
final class CommandQueue {
    private static final Answer CLOSED = Replies.notDone("the client is closed");
    private static final int MOST = 100_000;
    private static final long TICK_MILLIS = 20;
    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long LONGEST_PAUSE_MILLIS = 200;
    /** How often the client asks the connected node who the leader is, while that node is answering commands. */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EventExecutor loop;
    private final Connector nodes;
    private final Deque<Request> waiting = new ArrayDeque<>();
    /** The requests that were sent on the current connection and are not yet completed, in order. */
    private final Deque<Request> sent = new ArrayDeque<>();
    /** The number of sent requests that have no answer yet. */
    private int open;

    private @Nullable NodeConnection connection;
    private final AtomicInteger connections = new AtomicInteger();
    private boolean isConnecting;
    /** If true, no more requests are sent until every sent request has an answer. */
    private boolean isHolding;

    /** If true, the connection is closed once every sent request has an answer. */
    private boolean isLeaving;

    private boolean isProbing;
    private boolean isClosed;
    /** The leader's address, as last reported by a node. */
    private Optional<String> leader = Optional.empty();
    /** The delay before the next attempt to send or connect; 0 after a success. */
    private long pauseMillis;

    private long resumeAt = System.nanoTime();

    private String problem = "no node could be reached";
    private long heard;
    private long looked = System.nanoTime();
    private @Nullable ScheduledFuture<?> tick;

    CommandQueue(EventExecutor loop, Connector nodes) {
        this.loop = loop;
        this.nodes = nodes;
    }

    /** Returns the number of connections that this queue has opened so far. */
    int connections() {
        return connections.get();
    }

    void add(Request request) {
        try {
            loop.execute(() -> accept(request));
        } catch (RejectedExecutionException e) {
            request.complete(CLOSED);
        }
    }

    private void accept(Request request) {
        if (isClosed) {
            request.complete(CLOSED);
        } else if (waiting.size() + sent.size() >= MOST) {
            request.complete(Replies.refused(new Result.Error(
                    "BUSY " + MOST + " commands of this client are in progress; nothing was done, try again")));
        } else {
            waiting.add(request);
            if (tick == null) {
                tick = loop.scheduleAtFixedRate(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
            }
            pump();
        }
    }

    /** Completes all requests without retrying any, and disconnects. */
    void close() {
        isClosed = true;
        sent.forEach(request -> request.end(Replies.unknown("the client was closed before the reply"), nodes::isRead));
        sent.clear();
        waiting.forEach(request -> request.complete(CLOSED));
        waiting.clear();
        disconnect();
        stopTicking();
    }

    private void pump() {
        if (isClosed || isConnecting || isHolding || waiting.isEmpty() || System.nanoTime() - resumeAt < 0) {
            return;
        }
        NodeConnection node = connection;
        if (node == null || !node.isOpen()) {
            // Sent requests are about to fail with the closed connection. Wait for that, so that they are resent first.
            if (sent.isEmpty()) {
                connect();
            }
            return;
        }
        while (!waiting.isEmpty()) {
            Request request = waiting.remove();
            if (sent.isEmpty()) {
                heard = System.nanoTime();
            }
            request.answer = null;
            sent.add(request);
            open++;
            request.sendTo(node).thenAccept(answer -> loop.execute(() -> answered(node, request, answer)));
        }
    }

    private void connect() {
        disconnect();
        isConnecting = true;
        Optional<String> named = leader;
        leader = Optional.empty();
        nodes.connect(named, (node, to) -> loop.execute(() -> handsOver(node, to)))
                .whenComplete((node, failure) -> loop.execute(() -> connected(node, failure)));
    }

    private void connected(@Nullable NodeConnection node, @Nullable Throwable failure) {
        isConnecting = false;
        if (node == null) {
            problem = Failures.text(failure);
            Failures.refusal(failure).ifPresent(refusal -> {
                // Do not try another node: all nodes have the same users, so the login would fail there too.
                waiting.forEach(request -> request.complete(refusal));
                waiting.clear();
            });
            pause();
        } else if (isClosed) {
            node.close();
        } else {
            connection = node;
            connections.incrementAndGet();
            pump();
        }
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    /** Doubles the backoff, up to its maximum. The first {@link #tick} after the backoff resumes sending. */
    private void pause() {
        pauseMillis = Math.min(Math.max(2 * pauseMillis, FIRST_PAUSE_MILLIS), LONGEST_PAUSE_MILLIS);
        resumeAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
    }

    /** Handles the news that another node leads. The connected node still answers the commands already sent to it. */
    private void handsOver(NodeConnection node, String to) {
        if (node == connection) {
            leader = Optional.of(to);
            isHolding = true;
            isLeaving = true;
            settle();
        }
    }

    private void answered(NodeConnection node, Request request, Answer answer) {
        if (node != connection || request.answer != null) {
            return; // The client has already abandoned this connection and this attempt.
        }
        heard = System.nanoTime();
        request.answer = answer;
        open--;
        if (Replies.isPassing(answer)) {
            isHolding = true;
            isLeaving |= Replies.isOfWrongNode(answer);
            leader = Replies.leader(answer).or(() -> leader);
            problem = Replies.message(answer);
        } else if (answer.outcome() == Outcome.UNKNOWN) {
            isHolding = true; // The client's connection, or the node's connection to the leader, has ended.
        } else if (pauseMillis > 0 || heard - looked > LOOK_NANOS) {
            pauseMillis = 0;
            looked = heard;
            // The node may have forwarded the command to a new leader.
            nodes.otherLeader(node).thenAccept(named -> named.ifPresent(to -> loop.execute(() -> handsOver(node, to))));
        }
        settle();
    }

    /**
     * Completes the requests that have an answer. After a refusal or a lost reply, waits until all sent requests have
     * an answer, and then queues the retryable ones again.
     */
    private void settle() {
        if (!isHolding) {
            while (!sent.isEmpty() && sent.element().answer != null) {
                sent.remove().end(nodes::isRead);
            }
        } else if (open == 0) {
            List<Request> all = new ArrayList<>(sent);
            sent.clear();
            List<Request> again = Repeats.of(all, request -> request.isRead(nodes::isRead));
            for (int i = again.size() - 1; i >= 0; i--) {
                waiting.addFirst(again.get(i));
            }
            isHolding = false;
            // Otherwise stay connected: a node without a leader usually learns of the next leader soon.
            if (isLeaving || pauseMillis == LONGEST_PAUSE_MILLIS) {
                isLeaving = false;
                disconnect();
            }
            if (pauseMillis == 0) {
                pauseMillis = 1; // Only the first retry is immediate, because two nodes may redirect to each other.
                pump();
            } else {
                pause();
            }
            all.removeAll(new HashSet<>(again));
            all.forEach(request -> request.end(nodes::isRead));
        }
    }

    private void tick() {
        long now = System.nanoTime();
        waiting.removeIf(request -> {
            if (request.isLate(now)) {
                request.complete(Replies.notDone("no node accepted the command in time (" + problem + ")"));
            }
            return request.isDone();
        });
        for (Request request : sent) {
            if (request.isLate(now)) {
                request.end(Replies.unknown("no reply in time"), nodes::isRead);
            }
        }
        NodeConnection node = connection;
        if (node != null && !sent.isEmpty() && now - heard > nodes.patience().toNanos() && !isProbing) {
            isProbing = true;
            nodes.isAlive(node.address()).thenAccept(alive -> loop.execute(() -> probed(node, alive)));
        }
        pump();
        if (waiting.isEmpty() && sent.isEmpty()) {
            stopTicking();
        }
    }

    /**
     * Abandons the connection if the node failed the liveness probe. A slow command alone is no reason to disconnect.
     */
    private void probed(NodeConnection node, boolean isAlive) {
        isProbing = false;
        if (node == connection && !(isAlive && node.isOpen())) {
            for (Request request : sent) {
                if (request.answer == null) {
                    request.answer = Replies.unknown(node.address() + " does not answer");
                }
            }
            open = 0;
            isHolding = true;
            isLeaving = true;
            settle();
        }
    }

    private void stopTicking() {
        if (tick != null) {
            tick.cancel(false);
            tick = null;
        }
    }
}
