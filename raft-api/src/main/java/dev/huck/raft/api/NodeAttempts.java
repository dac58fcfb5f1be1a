package dev.huck.raft.api;

import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.internal.Attempt;
import dev.huck.raft.api.internal.ReservedErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Makes the attempts of an {@link ExactlyOnceClient}, each on the node that is most likely the leader. It leaves a node after any
 * failure. Guarded by the client's lock.
 */
final class NodeAttempts {
    private static final long MAX_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Answer NO_REPLY = new Answer(new Result.Error("UNKNOWN no reply"), Outcome.UNKNOWN);
    private static final Result.Error UNREACHABLE =
            new Result.Error("CLUSTERDOWN no node could be reached; the command was not executed");
    // What the pipeline is told: to give up, to open another session, or to try again.
    private static final Attempt<Result> GIVE_UP = refused("CLUSTERDOWN the client of this call is closed");
    private static final Attempt<Result> SESSION_ENDED = refused("NOSESSION the group has been dropped");
    private static final Attempt<Result> TRY_AGAIN = refused("BUSY another attempt may succeed");

    private final ExactlyOnceClient.Nodes nodes;
    private @Nullable Client client;
    private Optional<String> leader = Optional.empty();
    private long deadline;
    private Result.Error refusal = UNREACHABLE;
    private @Nullable IllegalStateException deadlock;

    NodeAttempts(ExactlyOnceClient.Nodes nodes) {
        this.nodes = nodes;
    }

    private static Attempt<Result> refused(String error) {
        return Attempt.failed(false, error);
    }

    /** Begins the attempts for one command. */
    void begin(long commandDeadline) {
        deadline = commandDeadline;
        refusal = UNREACHABLE;
        deadlock = null;
    }

    /** Returns the last refusal for the current command. */
    Result.Error refusal() {
        return refusal;
    }

    /** Throws if the caller's thread is one that the connected node needs for its answer. */
    void throwIfDeadlocked() {
        if (deadlock != null) {
            throw deadlock;
        }
    }

    /** Makes one attempt with a {@code RAFT SESSION} command, and waits for its answer. */
    Attempt<Result> ask(Command command) {
        if (deadlock != null || Thread.currentThread().isInterrupted()) {
            return GIVE_UP;
        }
        Client open = client;
        if (open == null) {
            try {
                open = nodes.connect(leader, Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
                client = open;
            } catch (IOException | RuntimeException e) {
                String reason = String.valueOf(e.getMessage());
                boolean isGroupMissing = ReservedErrors.isMissingGroup(reason);
                refusal = new Result.Error(isGroupMissing ? reason : UNREACHABLE.message() + ": " + reason);
                return refused(refusal.message());
            } finally {
                leader = Optional.empty();
            }
        }
        Answer answer = await(open, command);
        if (answer.outcome() == Outcome.REFUSED && answer.result() instanceof Result.Error error) {
            return onRefused(error);
        } else if (answer.outcome() != Outcome.ANSWERED) {
            disconnect();
            return Attempt.failed(true, "UNKNOWN no reply");
        } else if (command.is(1, "open") && answer.result() instanceof Result.Error error) {
            refusal = error; // An error such as NOAUTH is the reason for which the caller's command is not executed.
            return TRY_AGAIN;
        }
        return Attempt.answered(answer.result(), answer.result() instanceof Result.Int id ? id.value() : 0);
    }

    private Attempt<Result> onRefused(Result.Error error) {
        String message = error.message();
        if (message.startsWith("NOSESSION ")) {
            return refused(message);
        }
        disconnect();
        refusal = error;
        if (message.startsWith("TRY ") || message.startsWith("MOVED ")) {
            leader =
                    Optional.of(message.substring(message.lastIndexOf(' ') + 1)).filter(address -> !address.isEmpty());
        }
        // After a drop, the next connection may find a new group of the same name.
        if (ReservedErrors.isDroppedGroup(message)) {
            return SESSION_ENDED;
        }
        return ReservedErrors.isMissingGroup(message) ? refused(message) : TRY_AGAIN;
    }

    private Answer await(Client open, Command command) {
        long left = Math.max(1, Math.min(MAX_ATTEMPT_NANOS, deadline - System.nanoTime()));
        CompletableFuture<Answer> answer;
        try {
            answer = open.ask(command).toCompletableFuture();
        } catch (RuntimeException e) {
            return NO_REPLY;
        }
        try {
            return answer.get(left, TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException | CancellationException e) {
            return NO_REPLY;
        } catch (IllegalStateException e) {
            deadlock = e;
            return NO_REPLY;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return NO_REPLY;
        }
    }

    /** Closes a session unless it is 0, if the connected node accepts that within a second. Then closes the connection. */
    void close(long session) {
        if (session != 0 && client != null) {
            begin(System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
            await(client, Command.of("RAFT", "SESSION", "CLOSE", session));
        }
        disconnect();
    }

    private void disconnect() {
        Client open = client;
        client = null;
        if (open != null) {
            open.close();
        }
    }
}
