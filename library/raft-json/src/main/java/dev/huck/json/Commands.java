package dev.huck.json;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.redis.RedisApplier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Declares the commands of a JSON state machine. Each command is declared by its syntax, such as
 * {@code "append key value ..."} or {@code "query name [start [end]]"}, from which its arity and its help are derived.
 *
 * @param <S> the state's class
 */
public final class Commands<S> {
    private final S state;
    private final JsonWrites writes;
    private final CommandTable.Builder table = CommandTable.builder();
    private final List<Class<?>> handlers = new ArrayList<>();
    private TickSchedule ticks = TickSchedule.NONE;

    /**
     * A write command's handler that changes the state and returns the reply.
     *
     * @param <S> the state's class
     */
    @FunctionalInterface
    public interface Change<S> {
        /**
         * Executes the write on every node, in log order. The result must depend only on the parameters.
         *
         * @param state the state
         * @param context the command's time and random numbers, the same on every node
         * @param command the arguments
         * @return the reply; see {@link Reply#value}
         */
        @Nullable
        Object run(S state, WriteContext context, Command command);
    }

    /**
     * A write command's handler that changes the state and writes the reply itself.
     *
     * @param <S> the state's class
     */
    @FunctionalInterface
    public interface ReplyingChange<S> {
        /**
         * Executes the write on every node, in log order. The reply must depend only on the other parameters.
         *
         * @param state the state
         * @param context the command's time and random numbers, the same on every node
         * @param command the arguments
         * @param reply receives exactly one reply
         */
        void run(S state, WriteContext context, Command command, Reply reply);
    }

    /**
     * A read command's handler that reads the state and returns the reply.
     *
     * @param <S> the state's class
     */
    @FunctionalInterface
    public interface Query<S> {
        /**
         * Executes the read, which must not change the state.
         *
         * @param state the state
         * @param context provides the replicated time
         * @param command the arguments
         * @return the reply; see {@link Reply#value}
         */
        @Nullable
        Object run(S state, ReadContext context, Command command);
    }

    /**
     * A read command's handler that reads the state and writes the reply itself.
     *
     * @param <S> the state's class
     */
    @FunctionalInterface
    public interface ReplyingQuery<S> {
        /**
         * Executes the read, which must not change the state.
         *
         * @param state the state
         * @param context provides the replicated time
         * @param command the arguments
         * @param reply receives exactly one reply
         */
        void run(S state, ReadContext context, Command command, Reply reply);
    }

    Commands(S state, JsonWrites writes) {
        this.state = state;
        this.writes = writes;
    }

    /**
     * Adds a write command whose handler returns the reply.
     *
     * @param syntax the command's name and arguments
     * @param change executes the command
     * @return this
     */
    public Commands<S> write(String syntax, Change<S> change) {
        handlers.add(change.getClass());
        return write(syntax, (current, context, command, reply) -> reply.value(change.run(current, context, command)));
    }

    /**
     * Adds a write command whose handler writes the reply itself.
     *
     * @param syntax the command's name and arguments
     * @param change executes the command
     * @return this
     */
    public Commands<S> write(String syntax, ReplyingChange<S> change) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.write(spec.name(), spec.arity(), handlerOf(change), help(spec));
        return this;
    }

    /**
     * Adds a read command whose handler returns the reply.
     *
     * @param syntax the command's name and arguments
     * @param query executes the command
     * @return this
     */
    public Commands<S> read(String syntax, Query<S> query) {
        return read(syntax, (current, context, command, reply) -> reply.value(query.run(current, context, command)));
    }

    /**
     * Adds a read command whose handler writes the reply itself.
     *
     * @param syntax the command's name and arguments
     * @param query executes the command
     * @return this
     */
    public Commands<S> read(String syntax, ReplyingQuery<S> query) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.read(
                spec.name(),
                spec.arity(),
                (context, command, reply) -> query.run(state, context, command, reply),
                help(spec));
        return this;
    }

    /**
     * Adds a blocking command: a write that may {@linkplain WriteContext#await wait} for other writes before it changes
     * the state.
     *
     * @param syntax the command's name and arguments
     * @param change executes the command; it writes no reply if the command blocks
     * @return this
     */
    public Commands<S> blocking(String syntax, ReplyingChange<S> change) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.blocking(spec.name(), spec.arity(), handlerOf(change), help(spec));
        return this;
    }

    /**
     * Adds a prepared command, which the client's node converts into another command before replication.
     *
     * @param syntax the command's name and arguments
     * @param preparation returns the command to execute. It does not run on the state machine's thread, so it must not
     *     use the state
     * @return this
     */
    public Commands<S> prepared(String syntax, CommandTable.Preparation preparation) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.prepared(spec.name(), spec.arity(), preparation, help(spec));
        return this;
    }

    /**
     * Adds a command that takes over the client's connection, for example to speak another protocol.
     *
     * @param syntax the command's name and arguments
     * @param handler receives the connection. It does not run on the state machine's thread, so it must not use the
     *     state
     * @return this
     */
    public Commands<S> takeover(String syntax, RedisApplier.ConnectionHandler handler) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.takeover(spec.name(), spec.arity(), RedisApplier.takingOver(handler), help(spec));
        return this;
    }

    /**
     * Schedules work that the state machine does without a command, such as removing expired data.
     *
     * @param next returns the replicated time at which the work is due, as {@link Machine#nextTick} does
     * @param tick does the work that is due, as {@link Machine#tick} does
     * @return this
     * @throws IllegalStateException if a tick has already been declared
     */
    public Commands<S> tick(ToLongFunction<S> next, BiConsumer<S, WriteContext> tick) {
        if (!ticks.equals(TickSchedule.NONE)) {
            throw new IllegalStateException("a tick is already declared: do all scheduled work in that tick");
        }
        handlers.add(tick.getClass());
        ticks = new TickSchedule(
                () -> next.applyAsLong(state),
                context -> writes.run(context, new StoredReply(), (same, reply) -> tick.accept(state, same), 0));
        return this;
    }

    private WriteHandler handlerOf(ReplyingChange<S> change) {
        handlers.add(change.getClass());
        return (context, command, reply) ->
                writes.run(context, reply, (same, to) -> change.run(state, same, command, to), command.encodedLength());
    }

    private static UnaryOperator<CommandSpec> help(CommandSpec spec) {
        return declared -> declared.help(spec.summary(), spec.arguments().toArray(new String[0]));
    }

    /** Returns the classes of the functions that may change the state. */
    List<Class<?>> handlers() {
        return handlers;
    }

    TickSchedule ticks() {
        return ticks;
    }

    CommandTable table() {
        return table.build();
    }
}
