package dev.huck.raft.api;

import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Receives the functions with which a {@link Machine} handles a command, and thereby learns whether the command is a
 * write, a read or a direct reply. Call exactly one method per command; a second call throws
 * {@link IllegalStateException}.
 *
 * <p>The methods that take two functions are the simplest to use. Those that take a handler and a {@link Command} need
 * no allocation per call; {@link CommandTable} uses them.
 */
public interface Applier {

    /**
     * Declares the command to be a write, which changes replicated data.
     *
     * @param mutate changes the data and returns the result; runs on every node, in log order, on the state machine's
     *     thread. If it throws a {@link CommandException}, that exception is the command's result on every node
     * @param respond writes the reply from the result; runs on the state machine's thread, only on the node that the
     *     client is connected to. An exception only causes an error reply to that client. For commands in an
     *     exactly-once session it runs on every node, because the reply is stored for retries, so it must depend only
     *     on the result
     * @param <R> the type of the result
     */
    <R> void write(Mutation<R> mutate, Responder<R> respond);

    /**
     * Declares the command to be a write whose handler changes the data and writes the reply in one step. Nodes that do
     * not need the reply discard it.
     *
     * @param handler runs on every node, in log order, on the state machine's thread
     * @param command passed to the handler
     */
    void write(WriteHandler handler, Command command);

    /**
     * Declares the command to be a read. It runs at the connection's consistency level or, if the connection has set
     * none, at the node's default level.
     *
     * @param query reads the data and must not change it; runs on the state machine's thread, or as one of its
     *     {@link ShortReads}, once the consistency level allows the read
     * @param respond writes the reply from the query's result, on the same thread
     * @param <R> the type of the query's result
     */
    <R> void read(Query<R> query, Responder<R> respond);

    /**
     * Declares the command to be a read whose handler reads the data and writes the reply in one step.
     *
     * @param handler runs on the state machine's thread, or as one of its {@link ShortReads}, once the consistency level
     *     allows the read
     * @param command passed to the handler
     */
    void read(ReadHandler handler, Command command);

    /**
     * Replies without accessing replicated data. The reply is sent in order with the other replies on the connection.
     *
     * @param respond writes the reply
     */
    void reply(Consumer<Reply> respond);

    /**
     * Like {@link #write(WriteHandler, Command)}, for a blocking command, which may
     * {@linkplain WriteContext#await wait} for other writes. Later commands on the same connection wait until the
     * blocking command is answered.
     *
     * @param handler runs on every node, in log order, on the state machine's thread
     * @param command passed to the handler
     */
    void writeOrWait(WriteHandler handler, Command command);

    /**
     * Replaces this command by another, as if the client had sent the other command: for example, one that names the
     * database selected on the connection. Allowed only while the command is being routed.
     *
     * @param other the replacement, which is passed to {@link Machine#command} next
     */
    void replace(Command other);

    /**
     * Replaces this command by one that {@code work} computes. The work runs once, on the client's node and on a worker
     * thread, so it may call other services, read the clock or draw random numbers. Put its results into the arguments
     * of the command that it returns. The returned command has the client's user, database and read options, but not
     * the client's transaction, which belongs to another thread. Allowed only while the
     * command is being routed.
     *
     * @param work returns a command for {@link Machine#command}. It may throw a {@link CommandException} to reject the
     *     original command
     */
    void prepare(Callable<Command> work);

    /**
     * Returns the client that sent the command.
     *
     * @return the client while the command is being routed; {@link Caller#NONE} while it is being applied
     */
    Caller caller();
}
