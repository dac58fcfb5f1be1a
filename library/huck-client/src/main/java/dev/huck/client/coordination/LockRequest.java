package dev.huck.client.coordination;

import dev.huck.client.HuckClient;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One call that acquires a lock or campaigns in an election. The request has a number, by which the cluster recognizes
 * it when it is resent, and its own holder name, so that the threads of one session exclude each other.
 */
final class LockRequest {
    /** A waiting request is resent at this interval, which frees its connection for a while but keeps its place. */
    private static final Duration RESEND_INTERVAL = Duration.ofSeconds(10);
    /** How long after its timeout a request waits for the cluster's reply. */
    private static final long REPLY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** The largest {@code WAIT} that the cluster accepts. A request with a longer timeout is sent without one. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(99_999_999);

    private final HuckClient client;
    private final SessionConnection connection;
    private final SessionLease lease;
    private final String session;
    private final String path;
    /** The candidate's value in an election; null for a lock. */
    private final @Nullable String value;

    private long number;

    LockRequest(
            HuckClient client,
            SessionConnection connection,
            SessionLease lease,
            String session,
            String path,
            @Nullable String value) {
        this.client = client;
        this.connection = connection;
        this.lease = lease;
        this.session = session;
        this.path = path;
        this.value = value;
    }

    /**
     * Waits for the grant. Unless the lock is returned, the request is withdrawn.
     *
     * @param numbers the source of the session's request numbers
     * @param timeout null to wait without a limit
     */
    Optional<HeldLock> acquire(LongSupplier numbers, @Nullable Duration timeout) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        boolean isLimited = timeout != null && timeout.compareTo(MAX_WAIT) <= 0;
        long waitNanos = timeout != null && isLimited ? Math.max(0, timeout.toNanos()) : Long.MAX_VALUE / 2;
        long deadline = System.nanoTime() + waitNanos;
        long replyDeadline = deadline + REPLY_WAIT_NANOS;
        number = numbers.getAsLong();
        boolean mustWithdraw = true;
        try {
            while (replyDeadline - System.nanoTime() > 0) {
                Result reply = send(isLimited ? command(deadline - System.nanoTime()) : command(), replyDeadline);
                if (reply instanceof Result.Int token) {
                    if (!lease.awaitActive(replyDeadline)) {
                        break;
                    }
                    mustWithdraw = false;
                    Command release = releaseCommand(token.value());
                    return Optional.of(new HeldLock(token.value(), lease, () -> connection.release(release)));
                } else if (reply instanceof Result.Nil && isLimited) {
                    mustWithdraw = false;
                    return Optional.empty();
                } else if (reply instanceof Result.Nil
                        || CoordinatorReplies.errorCode(reply).equals("OVER")) {
                    // The request has timed out unnoticed, or was overtaken by many later ones. It holds nothing.
                    number = numbers.getAsLong();
                } else if (CoordinatorReplies.isTemporaryError(reply)) {
                    Thread.sleep(CoordinatorReplies.RETRY_DELAY_MILLIS);
                } else {
                    throw new CommandException(((Result.Error) reply).message());
                }
            }
            throw new HuckException.Busy("CLUSTERDOWN the cluster did not answer in time, so " + path
                    + " was not acquired, and the request is withdrawn");
        } finally {
            if (mustWithdraw && !lease.hasEnded()) {
                withdraw();
            }
        }
    }

    private Result send(Command command, long replyDeadline) throws InterruptedException {
        lease.requireNotEnded();
        Duration limit = Duration.ofNanos(Math.min(RESEND_INTERVAL.toNanos(), replyDeadline - System.nanoTime()));
        CompletableFuture<Answer> answer = client.ask(limit, command).toCompletableFuture();
        CoordinatorReplies.await(CompletableFuture.anyOf(answer, lease.ended()));
        lease.requireNotEnded();
        Result reply = answer.join().result();
        if (CoordinatorReplies.isSessionLost(reply)) {
            lease.end(SessionState.LOST);
            lease.requireNotEnded();
        }
        return reply;
    }

    /**
     * Repeats the request with {@code WAIT 0}, which removes it from the queue, or returns the token of a grant. The
     * cluster then refuses any copy of the request that is still on its way.
     */
    private void withdraw() {
        var unused = connection
                .sendUntilAnswered(command(0))
                .thenCompose(reply -> reply instanceof Result.Int token
                        ? connection.sendUntilAnswered(releaseCommand(token.value()))
                        : CompletableFuture.completedFuture(reply));
    }

    private Command command(long waitNanos) {
        return command("WAIT", BigDecimal.valueOf(Math.max(0, waitNanos), 9).toPlainString());
    }

    private Command command(String... options) {
        List<Object> words =
                new ArrayList<>(value == null ? List.of("ACQUIRE", path) : List.of("CAMPAIGN", path, value));
        words.addAll(List.of("SESSION", session, "AS", number, "REQUEST", number));
        words.addAll(List.of(options));
        return Command.of(value == null ? "LOCK" : "ELECTION", words.toArray());
    }

    private Command releaseCommand(long token) {
        return value == null
                ? Command.of("LOCK", "RELEASE", path, token)
                : Command.of("ELECTION", "RESIGN", path, token);
    }
}
