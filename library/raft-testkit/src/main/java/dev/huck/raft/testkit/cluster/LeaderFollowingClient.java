package dev.huck.raft.testkit.cluster;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the commands of a proxy to the node that leads at the moment. The proxy retries them. */
final class LeaderFollowingClient implements Client {
    private static final Answer NO_LEADER = Answer.of(new Result.Error("CLUSTERDOWN the test cluster has no leader"));

    private final Supplier<Optional<Node>> leader;
    private final Function<Node, Client> clients;
    private final Consumer<Command> observer;
    private @Nullable Node node;
    private @Nullable Client client;

    /**
     * @param clients opens a client on the node that leads
     * @param observer is told each command
     */
    LeaderFollowingClient(Supplier<Optional<Node>> leader, Function<Node, Client> clients, Consumer<Command> observer) {
        this.observer = observer;
        this.leader = leader;
        this.clients = clients;
    }

    @SuppressWarnings("ReferenceEquality") // a restarted node is another object
    private synchronized @Nullable Client connect() {
        Node current = leader.get().orElse(null);
        if (current != node) {
            close();
            client = current == null ? null : clients.apply(current);
            node = current;
        }
        return client;
    }

    @Override
    public CompletionStage<Answer> ask(Command command) {
        return ask(ReadOptions.DEFAULT, command);
    }

    @Override
    public CompletionStage<Answer> ask(ReadOptions options, Command command) {
        observer.accept(command);
        Client open = connect();
        // A refusal may say that the node's client is closed, but this client can go on with the next leader.
        return open == null
                ? CompletableFuture.completedFuture(NO_LEADER)
                : open.ask(options, command).thenApply(answer -> isClusterDown(answer) ? NO_LEADER : answer);
    }

    private static boolean isClusterDown(Answer answer) {
        return answer.outcome() == Outcome.REFUSED
                && answer.result() instanceof Result.Error error
                && error.message().startsWith("CLUSTERDOWN ");
    }

    @Override
    public CompletionStage<Result> send(Command command) {
        return ask(command).thenApply(Answer::result);
    }

    @Override
    public CompletionStage<Result> send(ReadOptions options, Command command) {
        return ask(options, command).thenApply(Answer::result);
    }

    @Override
    public synchronized long lastIndex() {
        return client == null ? 0 : client.lastIndex();
    }

    @Override
    public synchronized void close() {
        Client open = client;
        client = null;
        node = null;
        if (open != null) {
            open.close();
        }
    }
}
