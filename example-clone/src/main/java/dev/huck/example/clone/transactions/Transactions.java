package dev.huck.example.clone.transactions;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.common.Arguments;
import dev.huck.example.clone.common.CommonCommands;
import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.memory.Eviction;
import dev.huck.example.clone.transactions.Transaction.Watch;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * {@code MULTI} and what belongs to it. The client's node collects the commands; {@code EXEC} puts all of them into the log as
 * one. It says since when each watched key must not have changed, so nothing about connections has to be replicated.
 */
public final class Transactions {
    /** What {@code EXEC} becomes. */
    public static final String TRANSACTION = "transaction";
    /** The same, if none of its commands needs memory: then it is accepted when there is none. */
    static final String LEAN = "lean-transaction";

    private static final String[] FLAGS = {"noscript", "loading", "stale", "fast", "allow_busy"};

    private final Database database;
    private final Queues queues;
    private final Eviction eviction;
    private final CommandTable common;
    /** By the names of their commands. */
    private final Map<String, Step> steps = new HashMap<>();

    private CommandTable commands = CommandTable.EMPTY;

    /** What a command does to its client's transaction, when it is routed. */
    @FunctionalInterface
    private interface Step {
        void take(Applier applier, Command command, Transaction transaction);
    }

    public Transactions(Database database, Queues queues, Eviction eviction) {
        this.database = database;
        this.queues = queues;
        this.eviction = eviction;
        this.common = CommonCommands.table(database);
    }

    public void declare(CommandTable.Builder table) {
        table.group("transactions", "@transaction");
        declare(table, "multi", arity(0), this::multi, spec -> spec.flags(FLAGS).help("Begins to collect commands."));
        declare(table, "exec", arity(0), this::exec, spec -> spec.flags(
                        "noscript", "loading", "stale", "skip_slowlog", "may_replicate")
                .help("Executes the collected commands together."));
        declare(table, "discard", arity(0), this::discard, spec -> spec.flags(FLAGS)
                .help("Forgets the collected commands."));
        declare(table, "watch", atLeast(1), this::watch, spec -> spec.flags(FLAGS)
                .keys(KeySpec.range(1, -1, 1).access("RO"))
                .help("Lets the next EXEC do nothing if one of these keys changes before it.", "key ..."));
        declare(table, "unwatch", arity(0), this::unwatch, (command, reply) -> reply.ok(), spec -> spec.flags(FLAGS)
                .help("Forgets the watched keys."));
        table.write(TRANSACTION, atLeast(1), this::run, spec -> spec.flags("may_grow", "internal")
                .check(Parts::of)
                .help("What EXEC becomes in the log; not for clients.", "watched", "[word ...]"));
        table.write(LEAN, atLeast(1), this::run, spec -> spec.flags("internal")
                .check(this::checkLean)
                .help("The same without commands that need memory; not for clients.", "watched", "[word ...]"));
    }

    private void declare(
            CommandTable.Builder table, String name, Arity arity, Step step, UnaryOperator<CommandSpec> describe) {
        declare(table, name, arity, step, Transactions::refuse, describe);
    }

    /** Declares a command that {@link #route} handles, and what it does as a part of a transaction. */
    private void declare(
            CommandTable.Builder table,
            String name,
            Arity arity,
            Step step,
            CommandTable.LocalHandler asPart,
            UnaryOperator<CommandSpec> describe) {
        steps.put(name, step);
        table.local(name, arity, asPart, describe);
    }

    /** Sets the commands that can be parts of a transaction. */
    public void consistOf(CommandTable table) {
        commands = table;
    }

    private void checkLean(Command transaction) {
        if (Parts.of(transaction).commands.stream().anyMatch(part -> Transaction.takesMemory(commands, part))) {
            throw new CommandException("ERR a command in it needs memory");
        }
    }

    /** {@link #route} handles these; here they are parts of a transaction that no client has collected. */
    private static void refuse(Command command, Reply reply) {
        reply.error("ERR '" + command.name() + "' can't be a part of a transaction");
    }

    /**
     * Handles commands that begin, end or belong to a transaction, when they are routed.
     *
     * @return false for any other command
     */
    public boolean route(Applier applier, Command command) {
        Caller caller = applier.caller();
        if (caller == Caller.NONE) {
            return false;
        }
        Transaction attached = (Transaction) caller.attachment();
        Step step = steps.get(command.name());
        if (step != null) {
            step.take(applier, command, attached == null ? new Transaction() : attached);
        } else if (attached != null && attached.isOpen()) {
            collect(applier, command, attached);
        } else {
            return false;
        }
        return true;
    }

    private void multi(Applier applier, Command command, Transaction transaction) {
        accept(command, transaction, applier.caller());
        transaction.begin();
        applier.caller().attach(transaction);
        applier.reply(Reply::ok);
    }

    private void discard(Applier applier, Command command, Transaction transaction) {
        accept(command, transaction, applier.caller());
        if (!transaction.isOpen()) {
            throw new CommandException("ERR DISCARD without MULTI");
        }
        applier.caller().attach(null);
        applier.reply(Reply::ok);
    }

    private void unwatch(Applier applier, Command command, Transaction transaction) {
        if (transaction.isOpen()) {
            collect(applier, command, transaction);
            return;
        }
        accept(command, transaction, applier.caller());
        applier.caller().attach(null);
        applier.reply(Reply::ok);
    }

    /** Checks whether a command exists and has enough arguments. The rest is checked when it is executed, as in Redis. */
    private void accept(Command command, Transaction transaction, Caller caller) {
        CommandSpec spec = tableOf(command).spec(command);
        try {
            if (spec == null) {
                throw command.count() > 0 && commands.contains(command.name())
                        ? CommandException.unknownSubcommand(command)
                        : CommandException.unknown(command);
            }
            if (!spec.arity().accepts(command.count())) {
                spec.accept(command); // throws the error
            }
        } catch (CommandException e) {
            transaction.fail(caller);
            throw e;
        }
    }

    private CommandTable tableOf(Command command) {
        return common.contains(command.name()) ? common : commands;
    }

    /** Whether a command that the node would answer itself belongs to a transaction. */
    public boolean takes(Caller caller, Command command) {
        if (!(caller.attachment() instanceof Transaction transaction) || !transaction.isOpen()) {
            return false;
        }
        if (!common.contains(command.name())) {
            transaction.fail(caller);
            throw new CommandException("ERR Command not allowed inside a transaction: '" + command.name() + "'");
        }
        return true;
    }

    /** The node has refused a command that may have been meant for a transaction. */
    public static void refused(Caller caller) {
        if (caller.attachment() instanceof Transaction transaction) {
            transaction.fail(caller);
        }
    }

    private void collect(Applier applier, Command command, Transaction transaction) {
        accept(command, transaction, applier.caller());
        transaction.add(applier.caller(), command);
        applier.reply(reply -> reply.simple("QUEUED"));
    }

    private void exec(Applier applier, Command exec, Transaction transaction) {
        Caller caller = applier.caller();
        if (exec.count() > 0) {
            caller.attach(null);
            throw new CommandException(
                    "EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command");
        }
        if (!transaction.isOpen()) {
            throw new CommandException("ERR EXEC without MULTI");
        }
        caller.attach(null);
        if (transaction.isBroken()) {
            throw new CommandException("EXECABORT Transaction discarded because of previous errors.");
        }
        transaction.check(caller);
        String name = transaction.takesMemory(commands) ? TRANSACTION : LEAN;
        transaction.checkEndsIn(caller.database());
        if (transaction.isExact()) {
            applier.replace(transaction.command(name));
        } else {
            applier.prepare(() -> transaction.command(name)); // Once WATCH is answered.
        }
    }

    /**
     * The read finds out exactly since when. It has to see all that this client may have seen, and run where the transaction is
     * collected.
     */
    private void watch(Applier applier, Command command, Transaction transaction) {
        Caller caller = applier.caller();
        accept(command, transaction, caller);
        if (transaction.isOpen()) {
            throw new CommandException("ERR WATCH inside MULTI is not allowed");
        }
        caller.attach(transaction);
        Watch watch = transaction.watch(caller, command, database.lastChange());
        applier.readHere(
                (context, same, reply) -> {
                    for (int i = 0; i < same.count(); i++) {
                        database.exists(
                                context, same.bytes(i)); // If it has just expired, the log has to know that first.
                    }
                    watch.since(context.nanos());
                    reply.ok();
                },
                command);
    }

    private record Watched(int database, byte[] key, long since) {}

    /**
     * A transaction as the log has it.
     *
     * @param watched keys that must not have changed
     * @param commands in order
     */
    private record Parts(List<Watched> watched, List<Command> commands) {
        static Parts of(Command transaction) {
            Parts parts = new Parts(new ArrayList<>(), new ArrayList<>());
            int at = 1;
            for (long left = transaction.integer(0); left > 0; left--) {
                parts.watched.add(new Watched(
                        Arguments.database(transaction, at), transaction.bytes(at + 1), transaction.integer(at + 2)));
                at += 3;
            }
            while (at < transaction.count()) {
                long arguments = transaction.integer(at);
                if (arguments < 0 || arguments > transaction.count() - at - 2) {
                    throw CommandException.syntax();
                }
                Object[] words = new Object[(int) arguments];
                for (int i = 0; i < words.length; i++) {
                    words[i] = transaction.bytes(at + 2 + i);
                }
                parts.commands.add(Command.of(transaction.string(at + 1), words));
                at += 2 + words.length;
            }
            return parts;
        }
    }

    private void run(WriteContext context, Command command, Reply reply) throws IOException {
        Parts parts = Parts.of(command);
        eviction.admitTransaction(parts.commands);
        for (Watched watched : parts.watched) {
            if (database.isChangedAfter(watched.since, context, watched.database, watched.key)) {
                reply.nilArray();
                return;
            }
        }
        reply.array(parts.commands.size());
        queues.inTransaction(true);
        try {
            for (Command part : parts.commands) {
                run(context, part, reply, tableOf(part));
            }
        } finally {
            queues.inTransaction(false);
            database.select(0);
        }
    }

    private static void run(WriteContext context, Command part, Reply reply, CommandTable commands) throws IOException {
        if (part.name().equals(TRANSACTION) || part.name().equals(LEAN)) {
            refuse(part, reply);
            return;
        }
        try {
            commands.run(context, part, reply);
        } catch (CommandException e) {
            // Commands check before they reply, so nothing of this one is there yet.
            reply.error(String.valueOf(e.getMessage()));
        }
    }
}
