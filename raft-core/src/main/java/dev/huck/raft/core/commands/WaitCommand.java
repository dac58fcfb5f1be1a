package dev.huck.raft.core.commands;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.Reply;
import dev.huck.raft.core.commands.Topology.Look;
import dev.huck.raft.core.commands.Topology.Place;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.service.ClientCommands;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Redis's {@code WAIT} command. A write is answered only once a majority has it, so {@code WAIT} blocks only if the
 * client asks for more replicas than that; the leader then counts the members that have applied the write.
 */
final class WaitCommand {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Topology topology;
    private final Environment environment;

    WaitCommand(Topology topology, Environment environment) {
        this.topology = topology;
        this.environment = environment;
    }

    void declare(CommandRegistry.Builder<Handler> table) {
        table.add(
                CommandSpec.of("wait", Arity.arity(2), "noscript")
                        .help(
                                "Returns how many other nodes have this connection's writes: at least all but one of a majority.",
                                "numreplicas",
                                "timeout"),
                this::submit);
    }

    private void submit(ClientCommands client, Command command) {
        long wanted = command.integer(0);
        long millis;
        try {
            millis = command.integer(1);
        } catch (CommandException e) {
            throw new CommandException("ERR timeout is not an integer or out of range");
        }
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        client.answerLater(
                () -> {
                    CompletableFuture<Consumer<Reply>> answer = new CompletableFuture<>();
                    long patience = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
                    look(client, wanted, environment.nanoTime(), patience, answer);
                    return answer;
                },
                command);
    }

    private void look(
            ClientCommands client, long wanted, long since, long patience, CompletableFuture<Consumer<Reply>> answer) {
        long there = count(topology.look(), client.highestIndexWritten());
        if (there >= wanted || environment.nanoTime() - since >= patience || client.hasLeft()) {
            answer.complete(reply -> reply.integer(there));
        } else {
            client.machines().later(LOOK_NANOS, () -> look(client, wanted, since, patience, answer));
        }
    }

    private static long count(Look look, long index) {
        long voters = look.status.members().stream().filter(MemberInfo::voter).count();
        long applied = look.places.stream()
                .filter(place -> !place.isSelf() && place.applied() >= Math.max(1, index))
                .map(Place::id)
                .count();
        return Math.max(voters / 2, applied);
    }
}
