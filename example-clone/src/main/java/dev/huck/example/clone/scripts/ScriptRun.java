package dev.huck.example.clone.scripts;

import dev.huck.example.clone.data.Room;
import dev.huck.example.clone.streams.StreamReadOptions;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.spi.ScriptEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** What a script is given, and may do: the commands of a transaction, one by one. */
final class ScriptRun implements ScriptEngine.Run {
    /**
     * What these reply differs between nodes, or belongs to a connection. Redis has few of them in scripts either. They are
     * named here, not found by their flags: a script can store the error, so it must not depend on which commands a node's engine
     * and transport declare. Some are declared nowhere.
     */
    private static final Set<String> NODE = Set.of(
            "acl",
            "auth",
            "bgrewriteaof",
            "bgsave",
            "client",
            "cluster",
            "config",
            "debug",
            "failover",
            "hello",
            "info",
            "monitor",
            "psubscribe",
            "psync",
            "punsubscribe",
            "quit",
            "replconf",
            "replicaof",
            "reset",
            "role",
            "save",
            "shutdown",
            "slaveof",
            "ssubscribe",
            "subscribe",
            "sunsubscribe",
            "sync",
            "unsubscribe",
            "wait");

    /** The most that an element weighs beside its bytes. */
    private static final int ELEMENT = 128;

    private final WriteContext context;
    private final CommandTable commands;
    private final CommandTable common;
    private final ScriptUser user;
    private final boolean isReadOnly;
    private final Room room;
    private final Room.Tally published;
    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte[]> arguments = new ArrayList<>();
    /** What the data may weigh without a check. */
    private final long expected;

    /**
     * Creates the object.
     *
     * @param eval has the number of keys as its second argument, then these and others
     * @param isReadOnly whether it must not write
     */
    ScriptRun(
            WriteContext context,
            CommandTable commands,
            CommandTable common,
            ScriptUser user,
            Room room,
            Command eval,
            boolean isReadOnly) {
        this.context = context;
        this.commands = commands;
        this.common = common;
        this.user = user;
        this.room = room;
        this.published = room.tally();
        this.expected = room.weight() + 2L * eval.encodedLength() + (long) ELEMENT * eval.count();
        this.isReadOnly = isReadOnly;
        long last = 1 + eval.integer(1);
        for (int i = 2; i < eval.count(); i++) {
            (i <= last ? keys : arguments).add(eval.bytes(i));
        }
    }

    @Override
    public List<byte[]> keys() {
        return keys;
    }

    @Override
    public List<byte[]> arguments() {
        return arguments;
    }

    @Override
    public RandomGenerator random() {
        return context.random();
    }

    @Override
    public boolean mayCall(Command command) {
        return user.may(context, command);
    }

    @Override
    public void call(Command command, Reply reply) throws IOException {
        if (NODE.contains(command.name())) {
            throw new CommandException("ERR This Redis command is not allowed from script");
        }
        CommandTable table = common.contains(command.name()) ? common : commands;
        CommandSpec spec = table.spec(command);
        if (spec == null) {
            throw new CommandException("ERR Unknown Redis command called from script");
        }
        if (!spec.arity().accepts(command.count())) {
            throw new CommandException("ERR Wrong number of args calling Redis command from script");
        }
        if (spec.flags().contains("noscript") || spec.flags().contains("internal")) {
            throw new CommandException("ERR This Redis command is not allowed from script");
        }
        user.check(context, command);
        if (isReadOnly && spec.flags().contains("write")) {
            throw new CommandException("ERR Write commands are not allowed from read-only scripts.");
        }
        StreamReadOptions.checkInScript(command);
        count(spec, command);
        table.run(context, command, reply);
    }

    /** A script that only moves data or stores its arguments is left to the engine like any other write, and is not stopped halfway. */
    private void count(CommandSpec spec, Command command) {
        if (spec.flags().contains("denyoom")) {
            room.takeMore(room.weight() - expected, command.encodedLength());
        } else if (spec.flags().contains("pubsub")) { // Messages are kept until the script ends.
            published.add((long) command.length(0) + command.length(1));
        }
    }

    @Override
    public long longest() {
        return room.longest();
    }
}
