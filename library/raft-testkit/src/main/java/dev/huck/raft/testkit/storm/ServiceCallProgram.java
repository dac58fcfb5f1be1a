package dev.huck.raft.testkit.storm;

import dev.huck.common.WaitingCommands;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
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

    private static final String DRAWN_KEY_PREFIX = WaitingCommands.CALL + ":";

    private final Semaphore callersTurn = new Semaphore(0);
    private final Semaphore simulatorsTurn = new Semaphore(0);
    private final Thread caller = new Thread(this::callUntilFinished, "huck-storm-caller");
    private final T service;
    private final ServiceCalls<T> calls;
    private final RandomGenerator random;
    private final long seed;

    // The semaphores order all accesses to these fields.
    private @Nullable Command pending;
    private @Nullable Answer answer;
    private @Nullable Throwable failure;
    private long drawnKeys;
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
        this.seed = seed;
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

    /** A waiting call begins with its time limit and its key, which the proxy takes from the real clock and from real randomness. */
    private Command repeatable(Command call) {
        Object[] arguments = new Object[call.count()];
        Arrays.setAll(arguments, call::bytes);
        String key = new String(call.bytes(0), StandardCharsets.ISO_8859_1).replaceFirst("\\d+:", "");
        if (key.startsWith(DRAWN_KEY_PREFIX)) {
            key = DRAWN_KEY_PREFIX + new UUID(seed, ++drawnKeys);
        }
        arguments[0] = (NO_TIMEOUT.toMillis() + ":" + key).getBytes(StandardCharsets.ISO_8859_1);
        return Command.of(call.name(), arguments);
    }

    /** Blocks the caller until the simulated cluster has answered. */
    private final class SimulatedClient implements Client {
        @Override
        public CompletionStage<Answer> ask(Command command) {
            pending = command.name().equals(WaitingCommands.CALL) ? repeatable(command) : command;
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
