package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A command on its way, or several that are executed together. */
final class Request {
    /** What changes how a node treats the connection from then on. */
    private static final Set<String> CONNECTION_COMMANDS = Set.of(
            "auth",
            "client reply",
            "discard",
            "exec",
            "hello",
            "monitor",
            "multi",
            "psubscribe",
            "punsubscribe",
            "quit",
            "raft read",
            "reset",
            "ssubscribe",
            "subscribe",
            "sunsubscribe",
            "unsubscribe",
            "unwatch",
            "watch");

    /**
     * Whether the caller waits for the reply. Then nobody can have sent another command because of this one, and it may be
     * executed after commands that were sent later.
     */
    final boolean isAwaited;

    /** The last attempt's answer; null while there is none. */
    @Nullable
    Answer answer;

    private final List<Command> commands;
    private final boolean isTransaction;
    private final ReadOptions options;
    private final long deadline;
    private final CompletableFuture<Answer> future = new CompletableFuture<>();

    private Request(
            List<Command> commands, boolean isTransaction, ReadOptions options, long deadline, boolean isAwaited) {
        this.commands = commands;
        this.isTransaction = isTransaction;
        this.options = options;
        this.deadline = deadline;
        this.isAwaited = isAwaited;
    }

    /**
     * One command.
     *
     * @param deadline by {@link System#nanoTime}
     */
    static Request of(Command command, ReadOptions options, long deadline, boolean isAwaited) {
        return new Request(List.of(command), false, options, deadline, isAwaited);
    }

    /** Several commands, of which the node executes all or none. */
    static Request transaction(List<Command> commands, long deadline) {
        return new Request(List.copyOf(commands), true, ReadOptions.DEFAULT, deadline, false);
    }

    /** Why a command of this client can't be sent; empty if it can. */
    Optional<Answer> refusal() {
        return commands.stream()
                .filter(Request::bindsConnection)
                .findFirst()
                .map(command ->
                        Replies.refused(new Result.Error("ERR " + command.name().toUpperCase(Locale.ROOT)
                                + " applies to one connection, and this client may change connections: use transaction(),"
                                + " read options, or a plain Redis client")));
    }

    private static boolean bindsConnection(Command command) {
        String name = command.name();
        return CONNECTION_COMMANDS.contains(name)
                || (command.count() > 0
                        && CONNECTION_COMMANDS.contains(
                                name + " " + command.string(0).toLowerCase(Locale.ROOT)));
    }

    CompletableFuture<Answer> future() {
        return future;
    }

    CompletionStage<Answer> sendTo(NodeConnection node) {
        return isTransaction ? node.transaction(commands) : node.ask(options, commands.get(0));
    }

    /** Whether none of its commands changes anything. */
    boolean isRead(Predicate<Command> reads) {
        return commands.stream().allMatch(reads);
    }

    boolean isLate(long now) {
        return now - deadline >= 0;
    }

    boolean isDone() {
        return future.isDone();
    }

    /** Completes it with the answer that it has. */
    void end(Predicate<Command> reads) {
        end(Objects.requireNonNull(answer), reads);
    }

    void complete(Answer last) {
        future.complete(last);
    }

    /** Completes it with an answer that may leave open what became of it: that is of no interest for a read. */
    void end(Answer last, Predicate<Command> reads) {
        complete(last.outcome() == Outcome.UNKNOWN && isRead(reads) ? Replies.notDone("no reply in time") : last);
    }
}
