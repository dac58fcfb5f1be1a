package dev.huck.raft.api;

import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.internal.ReservedErrors;
import dev.huck.raft.api.internal.Timeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A client that retries commands on any node until it gets the reply, while the cluster executes each command only once
 * (Raft §8, dissertation §6.3). The client opens a session, numbers its commands and finds the leader itself.
 *
 * <p>Commands are sent one at a time. For concurrent commands, use several clients.
 *
 * <p><b>Results.</b> As with {@link Client}, errors are returned, not thrown. After the timeout the result is the last
 * refusal ({@code TRY}, {@code CLUSTERDOWN}, {@code BUSY}, …) if no attempt was executed, or {@code UNKNOWN …} if an
 * attempt may have been executed. A command that returned {@code UNKNOWN} never takes effect after a later command of
 * this client, because the client closes that command's session first. {@link #ask} also tells these errors from a state
 * machine's errors with the same codes.
 *
 * <p><b>Limits.</b> A session ends when it is not used for {@link Options#sessionExpiry}, or when it is evicted because
 * there are too many sessions. Then a command that can't have been executed is sent in a new session; any other command
 * returns {@code UNKNOWN}. The same holds if the group is dropped and created again.
 *
 * <p><b>Threading.</b> Thread-safe; concurrent calls are executed one after the other. Methods block, so do not call
 * them on a node's threads; with a client of that node, they throw {@link IllegalStateException} there.
 */
public final class ExactlyOnceClient implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final long MAX_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MIN_BACKOFF_MILLIS = 5;
    private static final long MAX_BACKOFF_MILLIS = 200;
    private static final Answer NO_REPLY = new Answer(new Result.Error("UNKNOWN no reply"), Outcome.UNKNOWN);
    private static final Answer NOT_SENT = new Answer(
            new Result.Error("BUSY another command of this client is in progress; this command was not executed"),
            Outcome.REFUSED);

    private final ReentrantLock sendLock = new ReentrantLock();
    private final Nodes nodes;
    private final Duration timeout;
    private @Nullable Client client;
    private Optional<String> leader = Optional.empty();
    private long session;
    /**
     * A session to close before a new session is opened, because a command with an unknown outcome may still be pending
     * in it.
     */
    private long sessionToClose;

    private long sequenceNumber;

    /** Connects to the nodes of a cluster. */
    @FunctionalInterface
    public interface Nodes {
        /**
         * Connects to a node.
         *
         * @param leader host:port of the leader, if a node has reported it; if empty, connect to any node, preferably a
         *     different node each time
         * @return the connection; it is closed after any failure
         * @throws IOException if connecting fails; the client calls this method again after a pause
         */
        Client connect(Optional<String> leader) throws IOException;

        /**
         * Connects to a node in a limited time. Override it if connecting may be slow, because the default ignores the
         * limit, and a command may then take longer than its timeout.
         *
         * @param leader as for {@link #connect(Optional)}
         * @param limit what is left of the command's timeout
         * @return the connection
         * @throws IOException if connecting fails or takes too long
         */
        default Client connect(Optional<String> leader, Duration limit) throws IOException {
            return connect(leader);
        }
    }

    /**
     * Creates a client with a timeout of 30 seconds. The session is opened with the first command.
     *
     * @param nodes connects to the cluster's nodes
     */
    public ExactlyOnceClient(Nodes nodes) {
        this(nodes, DEFAULT_TIMEOUT);
    }

    /**
     * Creates a client with the given timeout. The session is opened with the first command.
     *
     * @param nodes connects to the cluster's nodes
     * @param timeout how long a command may take, including its retries and the wait for other threads' commands
     */
    public ExactlyOnceClient(Nodes nodes, Duration timeout) {
        this.nodes = nodes;
        this.timeout = timeout;
    }

    /**
     * Executes a command exactly once.
     *
     * @param name the command's name, in any case
     * @param arguments a {@code byte[]} is sent unchanged, any other object as text
     * @return the result
     */
    public Result send(String name, Object... arguments) {
        return send(Command.of(name, arguments));
    }

    /**
     * Executes a command exactly once.
     *
     * @param command the command
     * @return the result
     */
    public Result send(Command command) {
        return ask(command).result();
    }

    /**
     * Like {@link #send(Command)}, but also reports whether the command was executed.
     *
     * @param command the command
     * @return the answer
     */
    public Answer ask(Command command) {
        long deadline = System.nanoTime() + Timeouts.nanos(timeout);
        try {
            if (!sendLock.tryLock() && !sendLock.tryLock(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return NOT_SENT;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return NOT_SENT;
        }
        try {
            return new RetryLoop(deadline).send(command);
        } finally {
            sendLock.unlock();
        }
    }

    /** Closes the connection. Also closes the session, if the connected node accepts that within a second. */
    @Override
    public void close() {
        sendLock.lock();
        try {
            if (session != 0 && client != null) {
                new RetryLoop(System.nanoTime() + TimeUnit.SECONDS.toNanos(1))
                        .attempt(Command.of("RAFT", "SESSION", "CLOSE", session));
            }
            session = 0;
            disconnect();
        } finally {
            sendLock.unlock();
        }
    }

    private void disconnect() {
        Client open = client;
        client = null;
        if (open != null) {
            open.close();
        }
    }

    /** Sends one command and retries it until it is answered or its deadline passes. */
    private final class RetryLoop {
        private final long deadline;
        private long pause = MIN_BACKOFF_MILLIS;
        private Result.Error refusal =
                new Result.Error("CLUSTERDOWN no node could be reached; the command was not executed");
        /** Whether an earlier attempt may have been executed. */
        private boolean unknown;

        private boolean interrupted;
        private boolean isGroupMissing;

        RetryLoop(long deadline) {
            this.deadline = deadline;
        }

        Answer send(Command command) {
            Command tagged = null;
            while (!interrupted && !isGroupMissing && System.nanoTime() - deadline < 0) {
                if (session == 0) {
                    // A session is opened only before the first attempt, or if no attempt can have been executed.
                    tagged = null;
                    open();
                    continue;
                }
                if (tagged == null) {
                    sequenceNumber++;
                    tagged = tagged(command);
                }
                Answer answer = attempt(tagged);
                if (answer.outcome() == Outcome.UNKNOWN) {
                    unknown = true;
                } else if (answer.outcome() == Outcome.ANSWERED) {
                    return answer;
                } else if (isSessionEnded(answer)) {
                    session = 0;
                    if (unknown) {
                        return unknown("the session has ended");
                    }
                }
            }
            if (!unknown) {
                return new Answer(refusal, Outcome.REFUSED);
            }
            sessionToClose = session;
            session = 0;
            return unknown(isGroupMissing ? "the group has been dropped" : "no reply in time");
        }

        private Answer unknown(String why) {
            return Answer.of(new Result.Error("UNKNOWN " + why + ": the command may have been executed once"));
        }

        private Command tagged(Command command) {
            Object[] words = new Object[6 + command.count()];
            words[0] = "SESSION";
            words[1] = "DO";
            words[2] = session;
            words[3] = sequenceNumber;
            // Acknowledges all lower sequence numbers: those commands have their results or will not be retried.
            words[4] = sequenceNumber;
            words[5] = command.typedName();
            for (int i = 0; i < command.count(); i++) {
                words[6 + i] = command.bytes(i);
            }
            return Command.of("RAFT", words);
        }

        private void open() {
            if (sessionToClose != 0) {
                if (changeSession(Command.of("RAFT", "SESSION", "CLOSE", sessionToClose)) instanceof Result.Int) {
                    sessionToClose = 0;
                }
                return;
            }
            if (changeSession(Command.of("RAFT", "SESSION", "OPEN")) instanceof Result.Int opened) {
                session = opened.value();
                sequenceNumber = 0;
            }
        }

        /** An error such as {@code NOAUTH} is the reason for which the caller's command is not executed. */
        private Result changeSession(Command command) {
            Answer answer = attempt(command);
            if (answer.outcome() == Outcome.ANSWERED && answer.result() instanceof Result.Error error) {
                refusal = error;
                pause();
            }
            return answer.result();
        }

        /** Makes one attempt on one node, followed by a short pause if the attempt failed. */
        private Answer attempt(Command command) {
            Client open = client;
            try {
                if (open == null) {
                    open = nodes.connect(leader, Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
                    client = open;
                    leader = Optional.empty();
                }
            } catch (IOException | RuntimeException e) {
                String reason = String.valueOf(e.getMessage());
                isGroupMissing = ReservedErrors.isMissingGroup(reason);
                refusal = new Result.Error(
                        isGroupMissing
                                ? reason
                                : "CLUSTERDOWN no node could be reached; the command was not executed: " + reason);
                leader = Optional.empty();
                pause();
                return new Answer(refusal, Outcome.REFUSED);
            }
            Answer answer = ask(open, command);
            if (answer.outcome() != Outcome.ANSWERED && !isSessionEnded(answer)) {
                disconnect();
                boolean refused = answer.outcome() == Outcome.REFUSED;
                if (!(refused && answer.result() instanceof Result.Error error && redirected(error))) {
                    pause();
                }
            }
            return answer;
        }

        private Answer ask(Client open, Command command) {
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
            } catch (IllegalStateException deadlock) {
                // The command was sent, and must not take effect after a later command.
                sessionToClose = session == 0 ? sessionToClose : session;
                session = 0;
                disconnect();
                throw deadlock;
            } catch (InterruptedException e) {
                interrupted = true;
                Thread.currentThread().interrupt();
                return NO_REPLY;
            }
        }

        private boolean redirected(Result.Error error) {
            refusal = error;
            // After a drop, the next connection may find a new group of the same name.
            isGroupMissing =
                    ReservedErrors.isMissingGroup(error.message()) && !ReservedErrors.isDroppedGroup(error.message());
            boolean named =
                    error.message().startsWith("TRY ") || error.message().startsWith("MOVED ");
            String address = named ? error.message().substring(error.message().lastIndexOf(' ') + 1) : "";
            // Back off from the second redirect on: nodes may redirect to each other, or to a node that is down.
            leader = address.isEmpty() ? Optional.empty() : Optional.of(address);
            if (leader.isPresent() && pause == MIN_BACKOFF_MILLIS) {
                pause++;
                return true;
            }
            return false;
        }

        private void pause() {
            try {
                TimeUnit.NANOSECONDS.sleep(
                        Math.min(TimeUnit.MILLISECONDS.toNanos(pause), deadline - System.nanoTime()));
            } catch (InterruptedException e) {
                interrupted = true;
                Thread.currentThread().interrupt();
            }
            pause = Math.min(2 * pause, MAX_BACKOFF_MILLIS);
        }
    }

    /** Whether the reply says that the session has ended. */
    private static boolean isSessionEnded(Answer answer) {
        return answer.outcome() == Outcome.REFUSED
                && answer.result() instanceof Result.Error error
                && error.message().startsWith("NOSESSION ");
    }
}
