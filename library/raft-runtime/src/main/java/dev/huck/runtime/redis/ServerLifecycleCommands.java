package dev.huck.runtime.redis;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.AuditLog;
import dev.huck.runtime.logging.RedactedCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * {@code VERSION}, {@code MACHINE}, {@code BARRIER} and {@code SHUTDOWN}, as in the Go framework Uhaha. If the state
 * machine has commands of the same names, those take precedence, because the built-in commands were added after the
 * first release.
 */
public final class ServerLifecycleCommands {
    private final NodeEnvironment environment;
    private final String version;
    private final Supplier<Client> clients;
    private final Runnable shutdown;
    private final long started;

    public ServerLifecycleCommands(
            NodeEnvironment environment, String version, Supplier<Client> clients, Runnable shutdown) {
        this.environment = environment;
        this.version = version;
        this.clients = clients;
        this.shutdown = shutdown;
        this.started = environment.nanoTime();
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("version", Arity.arity(0), "fast").help("Returns the program's version."),
                BuiltInCommandHandler.answer((command, reply) -> reply.text(version)));
        table.add(
                CommandSpec.of("machine", Arity.arity(0, 1), "fast")
                        .help(
                                "Returns the replicated time of the last write (now), when this node was started"
                                        + " (boottime), and how long ago that was (uptime), in nanoseconds.",
                                "[HUMAN]"),
                (client, command) -> {
                    boolean human = command.count() == 1;
                    if (human && !command.is(0, "human") && !command.is(0, "h")) {
                        throw new CommandException("ERR syntax error: MACHINE [HUMAN]");
                    }
                    client.answerOnMachineThread(
                            reply -> machine(client.runner().replicatedNanos(), human, reply), command);
                });
        table.add(
                CommandSpec.of("barrier", Arity.arity(0))
                        .help("Answers once everything committed before is applied here, and a quorum has confirmed"
                                + " the leader."),
                this::barrier);
        table.add(
                CommandSpec.of(
                                "shutdown",
                                Arity.atLeast(0),
                                "admin",
                                "allow_busy",
                                "audit",
                                "loading",
                                "no_multi",
                                "noscript",
                                "stale")
                        .help(
                                "Stops this node, after leadership has moved to another. Closes the connection instead of"
                                        + " replying.",
                                "[NOSAVE|SAVE] [NOW] [FORCE]"),
                this::shutDown);
    }

    /**
     * Stops the node. Redis's arguments are accepted but have no effect, because every acknowledged write is already
     * stored.
     */
    private void shutDown(GroupChannel client, Command command) {
        for (int i = 0; i < command.count(); i++) {
            if (command.is(i, "abort")) {
                throw new CommandException("ERR No shutdown in progress.");
            }
            if (!command.is(i, "nosave")
                    && !command.is(i, "save")
                    && !command.is(i, "now")
                    && !command.is(i, "force")) {
                throw new CommandException("ERR syntax error");
            }
        }
        AuditLog.Actor actor = client.caller().actor();
        client.closeThenRun(
                () -> {
                    AuditLog.write(actor, RedactedCommand.of(command), null);
                    shutdown.run();
                },
                command);
    }

    private void machine(long now, boolean human, Reply reply) {
        long uptime = environment.nanoTime() - started;
        long boot = environment.wallNanos() - uptime;
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put("now", human ? time(now) : Long.toString(now));
        shown.put("uptime", human ? Duration.ofNanos(uptime).toString() : Long.toString(uptime));
        shown.put("boottime", human ? time(boot) : Long.toString(boot));
        reply.value(shown);
    }

    private static String time(long nanos) {
        return Instant.EPOCH.plusNanos(nanos).toString();
    }

    /**
     * Implements the barrier by closing a session that does not exist: a write that changes nothing, and that every
     * released version supports.
     */
    private void barrier(GroupChannel asking, Command command) {
        asking.answerLater(
                () -> {
                    Client client = clients.get();
                    return client.send("RAFT", "SESSION", "CLOSE", 0).thenApply(result -> {
                        client.close();
                        Consumer<Reply> answer = result instanceof dev.huck.raft.api.Result.Error error
                                ? reply -> reply.error(error.message())
                                : Reply::ok;
                        return answer;
                    });
                },
                command);
    }
}
