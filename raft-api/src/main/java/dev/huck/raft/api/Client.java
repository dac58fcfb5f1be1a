package dev.huck.raft.api;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A client in the same process as the node. It behaves like one connection: commands take effect in the order in which
 * they were sent, and each sees the effects of all earlier commands. Errors are returned as results, not thrown.
 *
 * <p>If no leader is known, as after startup, commands wait for a leader for up to {@link Options#leaderPatience}, then
 * fail with {@code CLUSTERDOWN}. Use {@link ExactlyOnceClient} for safe retries. A client refuses commands with
 * {@code BUSY} while it has 4,096 unanswered commands, or fewer that take up to 16 MiB.
 *
 * <p>Thread-safe. Returned stages are completed on one of the node's threads, so dependent actions must not block.
 * There, {@code join} and {@code get} on an incomplete stage of the same node throw {@link IllegalStateException}.
 */
public interface Client extends AutoCloseable {

    /**
     * Sends a command, given by its name and arguments.
     *
     * @param name the command's name, in any case
     * @param arguments a {@code byte[]} is sent unchanged, any other object as text
     * @return a stage that is completed with the reply, and never exceptionally
     */
    default CompletionStage<Result> send(String name, Object... arguments) {
        return send(Command.of(name, arguments));
    }

    /**
     * Sends a command without waiting for its reply.
     *
     * @param command the command
     * @return a stage that is completed with the reply, and never exceptionally
     */
    CompletionStage<Result> send(Command command);

    /**
     * Sends a command with a consistency level, which applies if the command is a read.
     *
     * @param consistency the level for this command only
     * @param command the command
     * @return a stage that is completed with the reply, and never exceptionally
     */
    default CompletionStage<Result> send(Consistency consistency, Command command) {
        return send(ReadOptions.at(consistency), command);
    }

    /**
     * Sends a command with read options, which apply if the command is a read.
     *
     * @param options the read options for this command only
     * @param command the command
     * @return a stage that is completed with the reply, and never exceptionally
     */
    CompletionStage<Result> send(ReadOptions options, Command command);

    /**
     * Like {@link #send(Command)}, but also reports whether the command was executed. Use it to decide whether to
     * retry.
     *
     * @param command the command
     * @return a stage that is completed with the answer, and never exceptionally. Huck's clients
     *     distinguish a refusal from an error of the state machine, whatever its code. By default, the outcome is derived
     *     from the error text ({@link Answer#of})
     */
    default CompletionStage<Answer> ask(Command command) {
        return send(command).thenApply(Answer::of);
    }

    /**
     * Like {@link #ask(Command)}, with read options, which apply if the command is a read.
     *
     * @param options the read options for this command only
     * @param command the command
     * @return a stage that is completed with the answer, and never exceptionally
     */
    default CompletionStage<Answer> ask(ReadOptions options, Command command) {
        return send(options, command).thenApply(Answer::of);
    }

    /**
     * Returns a proxy for a typed service: an interface whose methods are marked {@link Write} or {@link Read}, and
     * which the nodes serve with {@code Machines.of}. Needs the artifact {@code dev.huck:raft-json}.
     *
     * <p>The proxy retries each call, over leader changes too, and the cluster executes each write once. The writes of
     * one proxy take effect in the order of the calls, and its reads see its earlier writes. A method that returns a
     * {@link CompletionStage} does not block. The proxy is thread-safe. Keep it, because each proxy opens a session.
     *
     * <p>A call fails with the exceptions that its method declares, with a {@link CommandException} for any other error
     * reply, with {@link HuckException.Busy} if it was not executed within 30 seconds, or with
     * {@link HuckException.OutcomeUnknown} if it is a write that may have been executed once. If the interface
     * contradicts the one that the cluster serves, each call fails with {@link IllegalStateException}, and is not executed.
     *
     * <p>{@code dev.huck.json.Calls} gives a call a consistency level or an idempotency key.
     *
     * @param service the service's interface
     * @param <T> the service's interface
     * @return the proxy, which works until this client is closed
     * @throws IllegalArgumentException if a method can't be supported; the message names the method
     * @throws IllegalStateException if {@code raft-json} is missing
     */
    default <T> T as(Class<T> service) {
        return as(service, Duration.ofSeconds(30));
    }

    /**
     * Like {@link #as(Class)}, with another timeout.
     *
     * @param service the service's interface
     * @param timeout how long a call may take, including its retries and the opening of the session
     * @param <T> the service's interface
     * @return the proxy, which works until this client is closed
     */
    default <T> T as(Class<T> service, Duration timeout) {
        return ServiceProxyFactories.find("a proxy for " + service.getName()).create(service, this, timeout);
    }

    /**
     * Returns the feed of the events that a typed service {@linkplain Emits emits}. Needs the artifact {@code dev.huck:raft-json}.
     *
     * @param type the type that the service declares
     * @param <E> that type
     * @return the feed of this client's group, which works until this client is closed
     * @throws IllegalArgumentException if no event can have that type
     */
    default <E> Feed<E> feed(Class<E> type) {
        return new Feed<>(
                this, ServiceProxyFactories.find("a feed of " + type.getName()).eventDecoder(type));
    }

    /**
     * Returns the feed of the bytes that writes {@linkplain WriteContext#emit emit}.
     *
     * @return the feed of this client's group, which works until this client is closed
     */
    default Feed<byte[]> feed() {
        return new Feed<>(this, bytes -> bytes);
    }

    /**
     * The highest log index that this client's replies reflect: the index of its writes, and of the state seen by its
     * reads. Another client that passes this index as {@link ReadOptions#minIndex} reads a state that is at least as
     * new.
     *
     * @return the index; 0 before the first reply
     */
    long lastIndex();

    /**
     * Registers an action for when the node disconnects this client, as {@code ACL DELUSER} does with the clients of a
     * user. A call of {@link #close} does not run the action. By default, the action never runs.
     *
     * @param action runs at most once, on any thread, and at once if the client is already disconnected; must not block
     */
    default void onDisconnect(Runnable action) {}

    /** Closes the connection. Pending commands whose outcome is not known complete with {@code UNKNOWN}. */
    @Override
    void close();

    /** Creates the proxies of {@link Client#as(Class)}. Found by {@link java.util.ServiceLoader}. */
    interface ProxyFactory {
        /**
         * Creates a proxy, without sending a command.
         *
         * @param service the service's interface
         * @param client sends the proxy's commands; it must answer each of them eventually
         * @param timeout how long a call is retried
         * @param <T> the service's interface
         * @return the proxy, which is thread-safe
         * @throws IllegalArgumentException if a method can't be supported; the message names the method
         */
        <T> T create(Class<T> service, Client client, Duration timeout);

        /**
         * Returns the function that reads the events for {@link Client#feed(Class)}.
         *
         * @param type the type of the events
         * @param <E> that type
         * @return a thread-safe function, which throws an unchecked exception for an event that it can't read
         * @throws IllegalArgumentException if no event can have that type, which is the default
         */
        <E> Function<byte[], E> eventDecoder(Class<E> type);
    }
}
