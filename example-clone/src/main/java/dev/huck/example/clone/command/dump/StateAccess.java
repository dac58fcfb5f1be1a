package dev.huck.example.clone.command.dump;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lets a connection's own thread run a function on the state machine's thread, as a linearizable read, or propose a write. */
final class StateAccess {
    /** The read is in no command table, and is accepted only with the ID of a pending call. */
    private static final String COMMAND = "sync-capture";

    /** The same for a write, which the state machine proposes so that it reaches the leader whatever {@code --redirect} is. */
    private static final String PROPOSE = "sync-propose";

    private static final String PROPOSE_TOKEN = UUID.randomUUID().toString();

    /** Linearizable, and unlike a read at {@link Consistency#HIGH} never redirected to the leader. */
    private static final ReadOptions HERE = ReadOptions.at(Consistency.LOW).maxStale(Duration.ZERO);

    /** Static because a node replaces its state machine when it installs a snapshot. */
    private static final Map<String, Consumer<RdbSyncCommand>> PENDING = new ConcurrentHashMap<>();

    private StateAccess() {}

    /**
     * Blocks until the function has run, which it does exactly once unless this method throws.
     *
     * @throws CommandException if the replica can't read now, or the function throws it
     */
    static <T> T call(Node replica, Function<RdbSyncCommand, T> function) {
        String id = UUID.randomUUID().toString();
        CompletableFuture<T> result = new CompletableFuture<>();
        PENDING.put(id, state -> result.completeAsync(() -> function.apply(state), Runnable::run));
        Result reply = send(replica, Command.of(COMMAND, id));
        if (PENDING.remove(id) != null) {
            throw new CommandException(
                    reply instanceof Result.Error error ? error.message() : "ERR the read has not run");
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CommandException refusal ? refusal : e;
        }
    }

    /**
     * Proposes a write without arguments, which may get lost.
     *
     * @throws CommandException if the cluster is known to refuse it
     */
    static void propose(Node replica, String write) {
        if (send(replica, Command.of(PROPOSE, PROPOSE_TOKEN, write)) instanceof Result.Error error) {
            throw new CommandException(error.message());
        }
    }

    /** Like {@link #propose}, but never waits or fails. */
    static void proposeQuietly(Node replica, String write) {
        try {
            Client client = replica.client();
            var unused = client.send(Command.of(PROPOSE, PROPOSE_TOKEN, write))
                    .whenComplete((reply, failure) -> client.close());
        } catch (HuckException stopped) {
            // The links of a stopped replica stall.
        }
    }

    private static Result send(Node replica, Command command) {
        try (Client client = replica.client()) {
            return client.send(HERE, command).toCompletableFuture().join();
        } catch (HuckException | CompletionException e) {
            return new Result.Error("CLUSTERDOWN the replica has stopped");
        }
    }

    /** Handles the read and the proposal. Returns false for any other command. */
    static boolean route(Applier applier, Command command, RdbSyncCommand state) {
        if (command.name().equals(PROPOSE) && command.count() == 2 && command.is(0, PROPOSE_TOKEN)) {
            ReplicationCommands.checkBeforeProposal(applier.caller(), command.string(1));
            applier.caller().propose(Command.of(command.string(1)));
            applier.reply(Reply::ok);
            return true;
        } else if (!command.name().equals(COMMAND) || command.count() != 1 || !PENDING.containsKey(command.string(0))) {
            return false;
        }
        applier.read(
                (context, same, reply) -> {
                    state.copy().requireWhole();
                    Consumer<RdbSyncCommand> call = PENDING.remove(same.string(0));
                    if (call != null) {
                        call.accept(state);
                    }
                    reply.ok();
                },
                command);
        return true;
    }
}
