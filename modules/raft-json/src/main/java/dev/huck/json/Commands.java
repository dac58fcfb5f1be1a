package dev.huck.json;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a machine. Each is declared by its syntax, as in {@code "append key value ..."} or
 * {@code "query name [start [end]]"}, from which the number of arguments and the help follow.
 *
 * @param <S> the state's class
 */
public final class Commands<S> {
    private final S state;
    private final CommandTable.Builder table = CommandTable.builder();
    private Ticks ticks = Ticks.NONE;

    /**
     * Changes the state and returns the reply.
     *
     * @param <S> the state's class
     */
    @FunctionalInterface
    public interface Change<S> {
        /**
         * Runs on every node, in log order. The result must depend only on the parameters.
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
     * Changes the state and writes the reply.
     *
     * @param <S> the state's class
     */
    @FunctionalInterface
    public interface ReplyingChange<S> {
        /**
         * Runs on every node, in log order. The reply must depend only on the other parameters.
         *
         * @param state the state
         * @param context the command's time and random numbers, the same on every node
         * @param command the arguments
         * @param reply takes exactly one reply
         */
        void run(S state, WriteContext context, Command command, Reply reply);
    }

    /**
     * Reads the state and returns the reply.
     *
     * @param <S> the state's class
     */
    @FunctionalInterface
    public interface Query<S> {
        /**
         * Must not change the state.
         *
         * @param state the state
         * @param context the state's time
         * @param command the arguments
         * @return the reply; see {@link Reply#value}
         */
        @Nullable
        Object run(S state, ReadContext context, Command command);
    }

    /**
     * Reads the state and writes the reply.
     *
     * @param <S> the state's class
     */
    @FunctionalInterface
    public interface ReplyingQuery<S> {
        /**
         * Must not change the state.
         *
         * @param state the state
         * @param context the state's time
         * @param command the arguments
         * @param reply takes exactly one reply
         */
        void run(S state, ReadContext context, Command command, Reply reply);
    }

    Commands(S state) {
        this.state = state;
    }

    /**
     * Adds a command that changes the state.
     *
     * @param syntax its name and arguments
     * @param change executes it
     * @return this
     */
    public Commands<S> write(String syntax, Change<S> change) {
        return write(syntax, (current, context, command, reply) -> reply.value(change.run(current, context, command)));
    }

    /**
     * Adds a command that changes the state.
     *
     * @param syntax its name and arguments
     * @param change executes it
     * @return this
     */
    public Commands<S> write(String syntax, ReplyingChange<S> change) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.write(
                spec.name(),
                spec.arity(),
                (context, command, reply) -> change.run(state, context, command, reply),
                help(spec));
        return this;
    }

    /**
     * Adds a command that reads the state.
     *
     * @param syntax its name and arguments
     * @param query executes it
     * @return this
     */
    public Commands<S> read(String syntax, Query<S> query) {
        return read(syntax, (current, context, command, reply) -> reply.value(query.run(current, context, command)));
    }

    /**
     * Adds a command that reads the state.
     *
     * @param syntax its name and arguments
     * @param query executes it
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
     * Adds a command that changes the state, and may {@linkplain WriteContext#await wait} for others before it does.
     *
     * @param syntax its name and arguments
     * @param change executes it; it writes no reply if it waits
     * @return this
     */
    public Commands<S> blocking(String syntax, ReplyingChange<S> change) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.blocking(
                spec.name(),
                spec.arity(),
                (context, command, reply) -> change.run(state, context, command, reply),
                help(spec));
        return this;
    }

    /**
     * Adds a command that is turned into another one before that is replicated.
     *
     * @param syntax its name and arguments
     * @param preparation returns the other command. It runs on another thread, so it must not use the state
     * @return this
     */
    public Commands<S> prepared(String syntax, CommandTable.Preparation preparation) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.prepared(spec.name(), spec.arity(), preparation, help(spec));
        return this;
    }

    /**
     * Adds a command that keeps the client's connection for itself.
     *
     * @param syntax its name and arguments
     * @param handler gets the connection. It runs on another thread, so it must not use the state
     * @return this
     */
    public Commands<S> takeover(String syntax, CommandTable.ConnectionHandler handler) {
        CommandSpec spec = CommandSpec.parse(syntax);
        table.takeover(spec.name(), spec.arity(), handler, help(spec));
        return this;
    }

    /**
     * Lets the machine do something by itself when it is due, such as to remove what has expired.
     *
     * @param next returns when, as {@link Machine#nextTick} does
     * @param tick does it, as {@link Machine#tick} does
     * @return this
     * @throws IllegalStateException if this was called before
     */
    public Commands<S> tick(ToLongFunction<S> next, BiConsumer<S, WriteContext> tick) {
        if (!ticks.equals(Ticks.NONE)) {
            throw new IllegalStateException("a machine has only one tick: do all that is due in that one");
        }
        ticks = new Ticks(() -> next.applyAsLong(state), context -> tick.accept(state, context));
        return this;
    }

    private static UnaryOperator<CommandSpec> help(CommandSpec spec) {
        return declared -> declared.help(spec.summary(), spec.arguments().toArray(new String[0]));
    }

    Ticks ticks() {
        return ticks;
    }

    CommandTable table() {
        return table.build();
    }
}
