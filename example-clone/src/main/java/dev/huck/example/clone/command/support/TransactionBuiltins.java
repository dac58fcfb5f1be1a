package dev.huck.example.clone.command.support;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.RedisWriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The built-in commands ({@code PING}, {@code TIME}, {@code PUBLISH} and others) for use inside a transaction or
 * script. There they are part of a log entry, so they use its timestamp and reply the same on every node.
 */
public final class TransactionBuiltins {
    /** The version in a script's {@code INFO}. A script can store it, so it changes only with the command version. */
    private static final String REDIS_VERSION = "7.4.0";

    private TransactionBuiltins() {}

    public static CommandTable table(Database database) {
        return CommandTable.builder()
                .local("ping", arity(0, 1), TransactionBuiltins::ping, UnaryOperator.identity())
                .local("echo", arity(1), (command, reply) -> reply.bulk(command.bytes(0)), UnaryOperator.identity())
                .local(
                        "select",
                        arity(1),
                        (command, reply) -> select(database, command, reply),
                        UnaryOperator.identity())
                .local("wait", arity(2), TransactionBuiltins::unconfirmedWait, UnaryOperator.identity())
                .local("waitaof", arity(3), TransactionBuiltins::unconfirmedWait, UnaryOperator.identity())
                .container("config", "Shows and changes settings of this node.")
                .local("config|get", atLeast(2), TransactionBuiltins::config, UnaryOperator.identity())
                .local("config|set", atLeast(3), TransactionBuiltins::config, UnaryOperator.identity())
                .write(
                        "time",
                        arity(0),
                        (context, command, reply) -> time((context.nanos() - context.leadNanos()) / 1_000, reply))
                .write(
                        "publish",
                        arity(2),
                        (context, command, reply) ->
                                RedisWriteContext.of(context).publish(command.bytes(0), command.bytes(1), reply),
                        spec -> spec.flags("pubsub"))
                .write(
                        "spublish",
                        arity(2),
                        (context, command, reply) ->
                                RedisWriteContext.of(context).publishToShard(command.bytes(0), command.bytes(1), reply),
                        spec -> spec.flags("pubsub"))
                .read("info", atLeast(0), (context, command, reply) -> info(database, command, reply))
                .container("pubsub", "Tells about subscriptions in the cluster.")
                .read("pubsub|channels", arity(1, 2), TransactionBuiltins::pubSub)
                .read("pubsub|shardchannels", arity(1, 2), TransactionBuiltins::pubSub)
                .read("pubsub|numsub", atLeast(1), TransactionBuiltins::pubSub)
                .read("pubsub|shardnumsub", atLeast(1), TransactionBuiltins::pubSub)
                .read("pubsub|numpat", arity(1), TransactionBuiltins::pubSub)
                .build();
    }

    /** Returns what the log gets of a queued command. {@code CONFIG SET} fails whatever its values are, and those may be secrets. */
    public static Command forLog(Command command) {
        boolean hasValues = command.name().equals("config") && command.count() > 2 && command.is(0, "set");
        return hasValues ? Command.of(command.typedName(), command.bytes(0), command.bytes(1), "(redacted)") : command;
    }

    private static void pubSub(ReadContext context, Command command, Reply reply) {
        ((RedisWriteContext) context).answerPubSub(command, reply);
    }

    /**
     * Replies to a script's {@code INFO} with the fields that are the same on every node. In a transaction, the client's
     * node has replaced {@code INFO} with its own complete reply.
     */
    private static void info(Database database, Command command, Reply reply) {
        List<String> sections = new ArrayList<>();
        if (asksFor(command, "server")) {
            sections.add("# Server\r\nredis_version:" + REDIS_VERSION + "\r\n");
        }
        if (asksFor(command, "keyspace")) {
            StringBuilder lines = new StringBuilder("# Keyspace\r\n");
            for (int number = 0; number < Database.COUNT; number++) {
                DatabaseContents contents = database.contents(number);
                if (contents != null && contents.keys.size() > 0) {
                    lines.append("db" + number + ":keys=" + contents.keys.size() + ",expires="
                            + contents.countKeysWithDeadline() + "\r\n");
                }
            }
            sections.add(lines.toString());
        }
        reply.verbatim(String.join("\r\n", sections));
    }

    private static boolean asksFor(Command info, String section) {
        return info.count() == 0
                || Stream.of(section, "default", "all", "everything")
                        .anyMatch(word -> IntStream.range(0, info.count()).anyMatch(i -> info.is(i, word)));
    }

    private static void ping(Command command, Reply reply) {
        if (command.count() == 0) {
            reply.simple("PONG");
        } else {
            reply.bulk(command.bytes(0));
        }
    }

    /**
     * Refuses {@code CONFIG}, because most settings belong to one node and a transaction runs on all nodes. The other
     * commands of the transaction still run, as in Redis.
     */
    private static void config(Command command, Reply reply) {
        String why = "a transaction has no access to a node's settings: send it before MULTI or after EXEC";
        throw new CommandException("ERR CONFIG " + command.string(0).toUpperCase(Locale.ROOT)
                + " failed (possibly related to argument '" + command.string(1) + "') - " + why);
    }

    /**
     * Answers {@code WAIT} and {@code WAITAOF} at once, as Redis does here. They confirm no node, because their reply
     * must be the same on every node and in every replay.
     */
    private static void unconfirmedWait(Command command, Reply reply) {
        for (int i = 0; i < command.count(); i++) {
            command.integer(i);
        }
        if (command.name().equals("waitaof")) {
            reply.array(2);
            reply.integer(0);
        }
        reply.integer(0);
    }

    /** Selects a database until the transaction or script ends. */
    private static void select(Database database, Command command, Reply reply) {
        database.select(NumericArguments.database(command, 0));
        reply.ok();
    }

    private static void time(long micros, Reply reply) {
        reply.array(2);
        reply.text(Long.toString(micros / 1_000_000));
        reply.text(Long.toString(micros % 1_000_000));
    }
}
