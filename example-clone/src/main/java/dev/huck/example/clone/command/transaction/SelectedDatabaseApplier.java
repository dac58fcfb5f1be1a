package dev.huck.example.clone.command.transaction;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Mutation;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.redis.RedisApplier;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command in a database other than 0. Only the client's node knows which database the client has selected, so
 * that node wraps the command in an internal command that names the database. Commands for database 0 are not wrapped
 * and bypass this class.
 */
public final class SelectedDatabaseApplier implements RedisApplier {
    private static final String NAME = "in-database";
    /** The name of the wrapper for a command that needs no memory, which is accepted even when memory is full. */
    private static final String LEAN = "lean-in-database";

    private final Applier outer;
    private final Database database;
    private final CommandTable commands;
    private final int number;
    private final CommandVersionGate versionGate;
    /** The wrapper in which the command arrived; null if the command has not been wrapped yet. */
    private final @Nullable Command wrapper;

    public SelectedDatabaseApplier(
            Applier outer,
            Database database,
            CommandTable commands,
            CommandVersionGate versionGate,
            int number,
            @Nullable Command wrapper) {
        this.outer = outer;
        this.database = database;
        this.commands = commands;
        this.number = number;
        this.versionGate = versionGate;
        this.wrapper = wrapper;
    }

    /**
     * Declares the wrapper commands, because the node needs their flags. Their handlers are never reached normally, as
     * a wrapper is unwrapped before dispatch.
     */
    public static void declare(CommandTable.Builder table) {
        table.group("server");
        table.write(
                NAME,
                atLeast(2),
                (context, command, reply) -> nested(),
                spec -> spec.flags("denyoom", "internal")
                        .help("What a command in another database than 0 becomes; not for clients.", "db", "word ..."));
        table.write(
                LEAN,
                atLeast(2),
                (context, command, reply) -> nested(),
                spec -> spec.flags("internal")
                        .help("The same for a command that needs no memory; not for clients.", "db", "word ..."));
    }

    private static void nested() {
        throw new CommandException("ERR a command that names its database can't be a part of another one");
    }

    public static boolean isWrapper(Command command) {
        return command.name().equals(NAME) || command.name().equals(LEAN);
    }

    public static Command wrap(CommandTable commands, int number, Command command) {
        if (isWrapper(command)) {
            return command;
        }
        Object[] words = new Object[2 + command.count()];
        words[0] = number;
        words[1] = command.typedName();
        for (int i = 0; i < command.count(); i++) {
            words[2 + i] = command.bytes(i);
        }
        return Command.of(ClientTransaction.takesMemory(commands, command) ? NAME : LEAN, words);
    }

    /** Returns the command that a wrapper contains. */
    public static Command unwrap(CommandTable commands, Command wrapper) {
        if (wrapper.count() < 2) {
            throw CommandException.syntax();
        }
        Command command = wrapper.carried(1);
        if (wrapper.name().equals(LEAN) && ClientTransaction.takesMemory(commands, command)) {
            throw new CommandException("ERR the command in it needs memory");
        }
        return command;
    }

    @Override
    public void write(WriteHandler handler, Command command) {
        if (wrapper != null) {
            outer.write(selectedForWrite(handler, wrapper), command);
        } else {
            replace(command);
        }
    }

    @Override
    public void writeOrWait(WriteHandler handler, Command command) {
        if (wrapper != null) {
            outer.writeOrWait(selectedForWrite(handler, wrapper), command);
        } else {
            replace(command);
        }
    }

    @Override
    public void read(ReadHandler handler, Command command) {
        if (wrapper != null) {
            outer.read(selectedForRead(handler), command);
        } else {
            // Reads are wrapped too, because they may be routed again on a node that does not know the connection.
            replace(command);
        }
    }

    @Override
    public void readHere(ReadHandler handler, Command command) {
        RedisApplier.of(outer).readHere(selectedForRead(handler), command);
    }

    private WriteHandler selectedForWrite(WriteHandler handler, Command whole) {
        return (context, command, reply) -> {
            if (!versionGate.isUpgraded(context)) {
                throw CommandException.unknown(whole); // Nodes of the first release give the same error.
            }
            database.select(number);
            try {
                handler.run(context, command, reply);
            } finally {
                database.select(0);
            }
        };
    }

    private ReadHandler selectedForRead(ReadHandler handler) {
        return (context, command, reply) -> {
            database.select(number);
            try {
                handler.run(context, command, reply);
            } finally {
                database.select(0);
            }
        };
    }

    @Override
    public void replace(Command other) {
        outer.replace(wrap(commands, number, other));
    }

    @Override
    public void prepare(Callable<Command> work) {
        outer.prepare(() -> wrap(commands, number, work.call()));
    }

    @Override
    public void reply(Consumer<Reply> respond) {
        outer.reply(respond);
    }

    @Override
    public void takeOver(Function<ByteConnection, ByteHandler> opener) {
        RedisApplier.of(outer).takeOver(opener);
    }

    @Override
    public Caller caller() {
        return outer.caller();
    }

    @Override
    public <R> void write(Mutation<R> mutate, Responder<R> respond) {
        throw new IllegalStateException("the clone's commands are handlers");
    }

    @Override
    public <R> void read(Query<R> query, Responder<R> respond) {
        throw new IllegalStateException("the clone's commands are handlers");
    }
}
