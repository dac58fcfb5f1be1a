package dev.huck.raft.testkit.storm;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking calls of a typed service in a storm. The calls have a thread of their own, but that thread and the
 * simulator take turns, so a run still depends only on its seed.
 */
final class ServiceCallProgram<T> implements StormProgram {
    /** The proxy measures its timeout in real time, so the timeout must never expire. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(1000);

    private final Semaphore callersTurn = new Semaphore(0);
    private final Semaphore simulatorsTurn = new Semaphore(0);
    private final Thread caller = new Thread(this::callUntilFinished, "huck-storm-caller");
    private final T service;
    private final ServiceCalls<T> calls;
    private final RandomGenerator random;

    // The semaphores order all accesses to these fields.
    private @Nullable Command pending;
    private @Nullable Answer answer;
    private @Nullable Throwable failure;
    private boolean wasUnanswered;
    private boolean isStarted;
    private boolean isFinishing;
    private boolean isAborted;
    private boolean hasEnded;

    /** Unwinds the caller's stack when a run ends during a call. */
    private static final class RunEnded extends Error {
        private static final long serialVersionUID = 1;
    }

    ServiceCallProgram(Class<T> service, ServiceCalls<T> calls, long seed) {
        this.service = new SimulatedClient().as(service, NO_TIMEOUT);
        this.calls = calls;
        random = new Random(seed);
        caller.setDaemon(true);
    }

    private void callUntilFinished() {
        try {
            awaitTurn();
            while (!isFinishing) {
                step();
                yieldTurn();
            }
        } catch (RuntimeException | Error e) {
            failure = e;
        } finally {
            hasEnded = true;
            simulatorsTurn.release();
        }
    }

    private void step() {
        try {
            calls.run(service, random);
        } catch (Exception e) {
            if (e instanceof RuntimeException unchecked && !(e instanceof HuckException.OutcomeUnknown)) {
                throw unchecked;
            }
        }
    }

    private void yieldTurn() {
        simulatorsTurn.release();
        awaitTurn();
    }

    private void awaitTurn() {
        callersTurn.acquireUninterruptibly();
        if (isAborted) {
            throw new RunEnded();
        }
    }

    /** Lets the caller run until it sends a command or completes a step. */
    private void resumeCaller() {
        if (!isStarted) {
            isStarted = true;
            caller.start();
        }
        callersTurn.release();
        simulatorsTurn.acquireUninterruptibly();
        if (failure != null && !isAborted) {
            throw new AssertionError("a typed client failed: " + failure, failure);
        }
    }

    /** Ends the caller's thread. */
    void abort() {
        isAborted = true;
        while (isStarted && !hasEnded) {
            resumeCaller();
        }
    }

    @Override
    public @Nullable Command next(int connection, long nanos) {
        if (pending == null && !hasEnded) {
            resumeCaller();
        }
        return pending;
    }

    @Override
    public void received(int connection, Command command, Result result, long nanos) {
        // The proxy has to learn of a lost attempt if the session can no longer tell whether it was executed.
        boolean isUnknown = wasUnanswered
                && result instanceof Result.Error error
                && error.message().startsWith("NOSESSION ");
        answer = isUnknown ? new Answer(result, Outcome.UNKNOWN) : Answer.of(withIntegers(result));
        pending = null;
        wasUnanswered = false;
        resumeCaller();
    }

    /** The simulator reports an integer as a status. */
    private static Result withIntegers(Result result) {
        return result instanceof Result.Simple status && status.text().matches("-?\\d+")
                ? new Result.Int(Long.parseLong(status.text()))
                : result;
    }

    @Override
    public void answered(int connection, Command command, @Nullable String text, long nanos) {
        received(connection, command, text == null ? new Result.Nil() : new Result.Simple(text), nanos);
    }

    /** Keeps the command pending. It is a read or belongs to a session, so it is safe to send it again. */
    @Override
    public void unanswered(int connection, Command command) {
        wasUnanswered = true;
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return hasEnded;
    }

    /** Blocks the caller until the simulated cluster has answered. */
    private final class SimulatedClient implements Client {
        @Override
        public CompletionStage<Answer> ask(Command command) {
            pending = command;
            yieldTurn();
            return CompletableFuture.completedFuture(Objects.requireNonNull(answer));
        }

        @Override
        public CompletionStage<Result> send(Command command) {
            return ask(command).thenApply(Answer::result);
        }

        @Override
        public CompletionStage<Result> send(ReadOptions options, Command command) {
            return send(command);
        }

        /** Ignores the options, because the storm chooses how its connections read. */
        @Override
        public CompletionStage<Answer> ask(ReadOptions options, Command command) {
            return ask(command);
        }

        @Override
        public long lastIndex() {
            throw new UnsupportedOperationException("a proxy needs no index");
        }

        @Override
        public void close() {}
    }
}
