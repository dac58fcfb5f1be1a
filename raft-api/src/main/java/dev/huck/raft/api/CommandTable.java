package dev.huck.raft.api;

import dev.huck.raft.api.CommandTips.TransactionRole;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A table of a state machine's commands, each declared once with arity, help and a handler. Dispatching a command
 * allocates nothing:
 *
 * <pre>{@code
 * private final CommandTable commands = CommandTable.builder()
 *         .write("ticket", arity(0), (context, command, reply) -> reply.integer(++ticket))
 *         .read("last", arity(0), (context, command, reply) -> reply.integer(ticket))
 *         .build();
 *
 * public void command(Applier applier, Command command) { commands.dispatch(applier, command); }
 * }</pre>
 */
public final class CommandTable {
    /** An empty table. */
    public static final CommandTable EMPTY = builder().build();

    private final CommandRegistry<TableEntry> rows;
    private final Map<String, CommandTips> tips;
    private final @Nullable Machine owner;

    /**
     * A command's handler, with the methods to dispatch the command to an applier and to run it as part of another
     * command.
     */
    private interface TableEntry {
        void dispatch(Applier applier, Command command);

        void run(WriteContext context, Command command, Reply reply) throws IOException;
    }

    private record WriteEntry(WriteHandler handler, boolean isBlocking) implements TableEntry {
        @Override
        public void dispatch(Applier applier, Command command) {
            if (isBlocking) {
                applier.writeOrWait(handler, command);
            } else {
                applier.write(handler, command);
            }
        }

        @Override
        public void run(WriteContext context, Command command, Reply reply) throws IOException {
            handler.run(context, command, reply);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private record RetiredEntry(WriteHandler handler) implements TableEntry {
        @Override
        public void dispatch(Applier applier, Command command) {
            if (applier.caller() != Caller.NONE) {
                throw new CommandException("ERR the command '" + command.name() + "' is retired");
            }
            applier.write(handler, command);
        }

        @Override
        public void run(WriteContext context, Command command, Reply reply) throws IOException {
            handler.run(context, command, reply);
        }
    }

    private record ReadEntry(ReadHandler handler) implements TableEntry {
        @Override
        public void dispatch(Applier applier, Command command) {
            applier.read(handler, command);
        }

        @Override
        public void run(WriteContext context, Command command, Reply reply) throws IOException {
            handler.run(context, command, reply);
        }
    }

    private record LocalEntry(LocalHandler handler) implements TableEntry {
        @Override
        public void dispatch(Applier applier, Command command) {
            applier.reply(reply -> handler.run(command, reply));
        }

        @Override
        public void run(WriteContext context, Command command, Reply reply) {
            handler.run(command, reply);
        }
    }

    private record PreparedEntry(Preparation preparation) implements TableEntry {
        @Override
        public void dispatch(Applier applier, Command command) {
            Caller caller = applier.caller();
            applier.prepare(() -> preparation.prepare(caller, command));
        }

        @Override
        public void run(WriteContext context, Command command, Reply reply) {
            throw new CommandException("ERR this command has to be prepared, so it can't be a part of another one");
        }
    }

    private record TakeoverEntry(BiConsumer<Applier, Command> handler) implements TableEntry {
        @Override
        public void dispatch(Applier applier, Command command) {
            handler.accept(applier, command);
        }

        @Override
        public void run(WriteContext context, Command command, Reply reply) {
            throw new CommandException(
                    "ERR this command takes over a connection, so it can't be a part of another one");
        }
    }

    /** Converts a command into a deterministic command that can be replicated. */
    @FunctionalInterface
    public interface Preparation {
        /**
         * Computes the command to execute. Runs once, on the client's node and on a worker thread, so it may call
         * another service or read the clock.
         *
         * @param caller the client; its attachment belongs to another thread
         * @param command the command
         * @return a command of this table, which is executed instead of the original command
         * @throws Exception if the preparation fails; a {@link CommandException} becomes the client's reply
         */
        Command prepare(Caller caller, Command command) throws Exception;
    }

    /** Handles a command that replies without accessing replicated data. */
    @FunctionalInterface
    public interface LocalHandler {
        /**
         * Writes exactly one reply.
         *
         * @param command the command
         * @param reply receives the reply
         */
        void run(Command command, Reply reply);
    }

    private CommandTable(CommandRegistry<TableEntry> rows, @Nullable Machine owner) {
        this.rows = rows;
        this.owner = owner;
        Map<String, CommandTips> declared = new LinkedHashMap<>();
        for (CommandSpec spec : rows.specs()) {
            if (spec.flags().stream().anyMatch(CommandTips::isTip)) {
                declared.put(spec.name(), CommandTips.of(spec));
            }
        }
        this.tips = declared.isEmpty() ? RedisCommandNames.TIPS : declared;
        if (hasRole(TransactionRole.WATCH) && !hasRole(TransactionRole.UNWATCH)) {
            throw new IllegalArgumentException("a table with transaction:watch must also declare transaction:unwatch");
        }
    }

    private boolean hasRole(TransactionRole role) {
        return nameWithTips(each -> each.transaction() == role) != null;
    }

    /**
     * Returns a builder for a new table.
     *
     * @return an empty builder
     */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Checks a command and passes it to its handler.
     *
     * @param applier the applier passed to {@link Machine#command}
     * @param command the command
     * @throws CommandException for an unknown command or subcommand, a wrong number of arguments, or arguments that
     *     fail the command's {@linkplain CommandSpec#check check}
     */
    public void dispatch(Applier applier, Command command) {
        TableEntry row = rows.find(command);
        if (row == null) {
            throw CommandException.unknown(command);
        }
        row.dispatch(applier, command);
    }

    /**
     * Runs a nested command as part of the write that is being applied, for compound commands such as a transaction. A
     * nested read sees the changes that the write has made so far.
     *
     * @param context the context of the enclosing write
     * @param command the nested command
     * @param reply receives the nested command's reply
     * @throws CommandException in the same cases as {@link #dispatch}, or if the command fails; then its partial reply
     *     must be discarded
     * @throws IOException in the same cases as {@link WriteHandler#run}
     */
    public void run(WriteContext context, Command command, Reply reply) throws IOException {
        TableEntry row = rows.find(command);
        if (row == null) {
            throw CommandException.unknown(command);
        }
        row.run(context, command, reply);
    }

    /**
     * The description of a command or subcommand. The arguments are not checked.
     *
     * @param command the command
     * @return the description; null if the table has no such command or subcommand
     */
    public @Nullable CommandSpec spec(Command command) {
        return rows.spec(command);
    }

    /**
     * Returns a table with the same commands that names its state machine, for {@link Machine#commands}. If a wrapper passes
     * that table on, but is no {@link ForwardingMachine}, the node refuses it, because it hides the machine's
     * {@linkplain Machine#capability capabilities}. A state machine that others may wrap should therefore use this method.
     *
     * @param machine the state machine that returns the table
     * @return the new table
     */
    public CommandTable withOwner(Machine machine) {
        return new CommandTable(rows, machine);
    }

    /**
     * The state machine that was passed to {@link #withOwner}.
     *
     * @return null if the table names none
     */
    public @Nullable Machine owner() {
        return owner;
    }

    /**
     * Whether the table has a command of this name.
     *
     * @param name the command's name, in lower case
     * @return true if the command exists
     */
    public boolean contains(String name) {
        return rows.contains(name);
    }

    /**
     * Whether a command was declared with {@link Builder#takeover}.
     *
     * @param command the command
     * @return true if the command takes over its connection
     */
    public boolean takesOver(Command command) {
        return rows.find(command) instanceof TakeoverEntry;
    }

    /**
     * The descriptions of the commands and their subcommands, in the order of declaration.
     *
     * @return the descriptions
     */
    public Collection<CommandSpec> specs() {
        return rows.specs();
    }

    /**
     * The tips of a command. In a table that declares no tips at all, commands with Redis's names, such as {@code mget},
     * are routed as Redis's commands are.
     *
     * @param name the {@linkplain CommandSpec#name name} of a command or subcommand
     * @return {@link CommandTips#NONE} if there are none
     */
    public CommandTips tips(String name) {
        return tips.getOrDefault(name, CommandTips.NONE);
    }

    /**
     * Finds a command by its {@linkplain #tips(String) tips}.
     *
     * @param wanted tests the tips of each command that has some
     * @return the name of the first such command; null if there is none
     */
    public @Nullable String nameWithTips(Predicate<CommandTips> wanted) {
        return tips.keySet().stream()
                .filter(name -> wanted.test(tips(name)))
                .findFirst()
                .orElse(null);
    }

    /**
     * Collects the commands of a table. A name can be declared only once. Declare a subcommand like a command, with a
     * name such as {@code config|get}, after its {@link #container}.
     */
    public static final class Builder {
        private final CommandRegistry.Builder<TableEntry> rows =
                CommandRegistry.builder(respond -> new LocalEntry((command, reply) -> respond.accept(reply)));

        private UnaryOperator<WriteHandler> around = UnaryOperator.identity();

        private UnaryOperator<ReadHandler> aroundReads = UnaryOperator.identity();

        private Builder() {}

        /**
         * Wraps the handlers of all write commands that are declared after this call, for example to record which
         * command is running. The wrapper also applies when a command runs nested in another command.
         *
         * @param wrap returns a handler that calls the handler it is given
         * @return this
         */
        public Builder around(UnaryOperator<WriteHandler> wrap) {
            around = wrap;
            return this;
        }

        /**
         * Like {@link #around}, for the read commands that are declared after this call.
         *
         * @param wrap returns a handler that calls the handler it is given
         * @return this
         */
        public Builder aroundReads(UnaryOperator<ReadHandler> wrap) {
            aroundReads = wrap;
            return this;
        }

        /**
         * Starts a help group. All commands declared after this call belong to the group, unless their description
         * names another group.
         *
         * @param title the group's name in help
         * @param categories the ACL categories of all commands in the group, such as {@code @string}
         * @return this
         */
        public Builder group(String title, String... categories) {
            rows.group(title, categories);
            return this;
        }

        /**
         * Adds a command that only has subcommands. Declare the subcommands next; {@code HELP} is added automatically.
         *
         * @param name the command's name, in lower case
         * @param summary one sentence for the help
         * @return this
         */
        public Builder container(String name, String summary) {
            rows.container(name, summary);
            return this;
        }

        /**
         * Adds a command that changes replicated data.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param handler executes the command
         * @return this
         */
        public Builder write(String name, Arity arity, WriteHandler handler) {
            return write(name, arity, handler, UnaryOperator.identity());
        }

        /**
         * Adds a command that changes replicated data.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param handler executes the command
         * @param describe adds keys, help, a check and so on
         * @return this
         */
        public Builder write(String name, Arity arity, WriteHandler handler, UnaryOperator<CommandSpec> describe) {
            return add(
                    describe.apply(CommandSpec.of(name, arity, "write")), new WriteEntry(around.apply(handler), false));
        }

        /**
         * Adds a write that the next release will remove. Clients can't send it any more, but the log's entries are still
         * executed. Add a {@linkplain Machine#versions version} in the same release, so that every node takes a snapshot
         * after the last such entry.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param handler executes the command as before
         * @return this
         */
        public Builder retired(String name, Arity arity, WriteHandler handler) {
            return add(CommandSpec.of(name, arity, "write").help("Retired."), new RetiredEntry(around.apply(handler)));
        }

        /**
         * Adds a blocking command: a write that may {@linkplain WriteContext#await wait} for other writes before it
         * changes replicated data.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param handler executes the command
         * @param describe adds keys, help, a check and so on
         * @return this
         */
        public Builder blocking(String name, Arity arity, WriteHandler handler, UnaryOperator<CommandSpec> describe) {
            return add(
                    describe.apply(CommandSpec.of(name, arity, "write", "blocking")),
                    new WriteEntry(around.apply(handler), true));
        }

        /**
         * Adds a prepared command, which the client's node converts into another command before replication.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param preparation returns the command to execute instead
         * @param describe adds keys, help, a check and so on
         * @return this
         */
        public Builder prepared(
                String name, Arity arity, Preparation preparation, UnaryOperator<CommandSpec> describe) {
            return add(describe.apply(CommandSpec.of(name, arity, "write")), new PreparedEntry(preparation));
        }

        /**
         * Adds a command that takes over the client's connection, for example to stream events to the client.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param handler from {@link dev.huck.raft.api.redis.RedisApplier#takingOver}
         * @param describe adds keys, help, a check and so on
         * @return this
         */
        public Builder takeover(
                String name, Arity arity, BiConsumer<Applier, Command> handler, UnaryOperator<CommandSpec> describe) {
            return add(describe.apply(CommandSpec.of(name, arity, "readonly")), new TakeoverEntry(handler));
        }

        /**
         * Adds a command that reads replicated data.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param handler executes the command
         * @return this
         */
        public Builder read(String name, Arity arity, ReadHandler handler) {
            return read(name, arity, handler, UnaryOperator.identity());
        }

        /**
         * Adds a command that reads replicated data.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param handler executes the command
         * @param describe adds keys, help, a check and so on
         * @return this
         */
        public Builder read(String name, Arity arity, ReadHandler handler, UnaryOperator<CommandSpec> describe) {
            return add(
                    describe.apply(CommandSpec.of(name, arity, "readonly")), new ReadEntry(aroundReads.apply(handler)));
        }

        /**
         * Adds a command that the client's node answers by itself, without accessing replicated data.
         *
         * @param name the command's name, in lower case
         * @param arity the number of arguments
         * @param handler writes the reply
         * @param describe adds help
         * @return this
         */
        public Builder local(String name, Arity arity, LocalHandler handler, UnaryOperator<CommandSpec> describe) {
            return add(describe.apply(CommandSpec.of(name, arity)), new LocalEntry(handler));
        }

        /**
         * Builds the table.
         *
         * @return the table
         */
        public CommandTable build() {
            return new CommandTable(rows.build(), null);
        }

        private Builder add(CommandSpec spec, TableEntry row) {
            rows.add(spec, row);
            return this;
        }
    }
}
