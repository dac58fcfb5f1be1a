package dev.huck.runtime.group.placement;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.entry.SyncedEntries;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reads and changes the directory of groups from any node. Stages complete on the node's thread for groups. Thread-safe. */
public final class DirectoryClient {
    private final SharedConnectionContext context;
    private final StateMachineRunner runner;
    private final EventThread thread;

    /** @param context of the default group */
    public DirectoryClient(SharedConnectionContext context, StateMachineRunner runner, EventThread thread) {
        this.context = context;
        this.runner = runner;
        this.thread = thread;
    }

    /** Returns this node's directory, which may lag. */
    public GroupDirectory current() {
        return runner.directory().get();
    }

    public Configuration.Settings settings() {
        return runner.directory().settings();
    }

    /** Returns the default group, whose members are the cluster's nodes. */
    public ClusterAdmin cluster() {
        return context.cluster();
    }

    public long now() {
        return context.clock().getAsLong();
    }

    /** Returns the directory with all changes that were acknowledged before this call. */
    public CompletionStage<GroupDirectory> read() {
        return onThread(catchUp(runner).thenApply(passed -> current()));
    }

    /** Returns a stage that completes when a group's state on this node has all acknowledged writes. */
    CompletionStage<Void> catchUp(StateMachineRunner group) {
        return group.readBarrier().passWithin(4 * settings().electionMaxNanos());
    }

    /** Returns a stage that completes when no power failure can undo the writes that the default group has committed. */
    public CompletionStage<Boolean> sync() {
        return sync(() -> {
            LocalClient client = LocalClient.forwarding(context, runner);
            client.waitForLeaders();
            return client;
        });
    }

    /**
     * Like {@link #sync()}, for a further group, whose writes must be durable before the directory records them.
     *
     * @param term the stage fails unless this node's replica leads in this term
     */
    public CompletionStage<Boolean> sync(SharedConnectionContext group, StateMachineRunner groupRunner, long term) {
        return sync(() -> LocalClient.fenced(group, groupRunner, term));
    }

    private CompletionStage<Boolean> sync(Supplier<LocalClient> connect) {
        if (settings().durability() == Durability.HIGH) {
            return CompletableFuture.completedFuture(true);
        }
        LocalClient client = connect.get();
        return onThread(client.write(SyncedEntries.BARRIER).thenApply(answer -> {
            client.close();
            if (answer.result() instanceof Result.Error error) {
                throw new HuckException.Busy(error.message());
            }
            return true;
        }));
    }

    /**
     * Writes a command of {@link DirectoryCommands}.
     *
     * @return the reply, once {@link #current} includes the change; the stage fails with a {@link HuckException}
     */
    public CompletionStage<Long> write(Command command) {
        LocalClient client = LocalClient.forwarding(context, runner);
        client.waitForLeaders();
        return onThread(client.write(command).thenCompose(answer -> {
            client.close();
            if (answer.result() instanceof Result.Error error) {
                throw switch (answer.outcome()) {
                    case UNKNOWN -> new HuckException.OutcomeUnknown(error.message());
                    case REFUSED -> new HuckException.Busy(error.message());
                    case ANSWERED -> new HuckException.Rejected(error.message());
                };
            }
            return catchUp(runner).handle((passed, failure) -> {
                if (failure != null) {
                    throw new HuckException.OutcomeUnknown(
                            "UNKNOWN the change is recorded, but this node can't follow it: see RAFT GROUP LIST");
                }
                return answer.result().asLong();
            });
        }));
    }

    /** Returns a copy of a stage that completes on the thread for groups, without a {@link CompletionException}. */
    public <T> CompletionStage<T> onThread(CompletionStage<T> stage) {
        CompletableFuture<T> copy = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> thread.execute(() -> {
            if (failure == null) {
                copy.complete(value);
            } else {
                boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                copy.completeExceptionally(isWrapped ? failure.getCause() : failure);
            }
        }));
        return copy;
    }
}
