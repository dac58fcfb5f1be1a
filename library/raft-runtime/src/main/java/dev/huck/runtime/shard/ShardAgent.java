package dev.huck.runtime.shard;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Sharding;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.group.placement.BackgroundStep;
import dev.huck.runtime.group.placement.DirectoryClient;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Connects a replica of a shard to the default group. While the replica leads, it copies the shared state to the shard, and
 * passes the shard's messages on to the default group, where the subscribers are. The replica also uses the node's slow log and
 * {@code MONITOR} clients. Used on the thread for groups.
 */
public final class ShardAgent {
    /** The server of one replica. */
    public record Server(SharedConnectionContext context, StateMachineRunner runner) {}

    /** Runs on the default group's state machine thread. */
    @FunctionalInterface
    private interface SharedStateReader {
        /** Returns the write for the shard; null if it needs none. */
        @Nullable
        Command read(Sharding sharding, ShardTable shards);
    }

    private record SharedState(long version, @Nullable Command command) {}

    /** The version of the shared state that was read, and the shard's reply if it needed a write. */
    private record Written(long version, @Nullable Result reply) {}

    private final Server home;
    private final Server replica;
    private final DirectoryClient directory;
    private final BackgroundStep copy;
    private final ShardMessageForwarder messages;
    private long seenTerm;
    private long comparedInTerm;

    /** The newest version of the shared state that this agent has sent to the shard. */
    private long newestWritten;

    public ShardAgent(
            Server home,
            Server replica,
            CompletionStage<Void> stopped,
            long group,
            int shard,
            DirectoryClient directory,
            Runnable wake) {
        this.home = home;
        this.replica = replica;
        this.directory = directory;
        this.copy = new BackgroundStep(directory, wake);
        this.messages = new ShardMessageForwarder(home, replica, group);
        replica.context().pubSub().showScriptsTo(home.context().pubSub());
        Runnable unshare = replica.context()
                .counters()
                .shareWith(
                        home.context().counters(),
                        limit -> share(limit, shard),
                        () -> replica.runner().execute(() -> {}));
        replica.runner()
                .execute(() -> replica.context().pubSub().subscriptions().onPublished(messages::onPublished));
        stopped.whenComplete((done, failure) -> {
            unshare.run();
            messages.close();
        });
    }

    /** Returns a shard's share of a limit of its node. */
    private long share(long limit, int shard) {
        int shares = directory.current().shards().shardsPerNode();
        return limit / shares + (shard % shares < limit % shares ? 1 : 0);
    }

    public void reconcile(GroupDirectory current, GroupRecord group, int shard) {
        long term = replica.context().proposer().state().leaderTerm();
        if (term != seenTerm) {
            seenTerm = term;
            replica.runner().execute(messages::forward);
        }
        if (term == 0 || !group.isReady() || !copy.isIdle()) {
            return;
        }
        boolean isBehind =
                current.shards().synced().get(shard) < current.shards().version();
        int first = firstUpdateVersion();
        if (replica.runner().startup().versionInUse() >= first) {
            // Each leader compares the states once, because a copy that an earlier release has written may differ.
            if (isBehind || comparedInTerm != term) {
                copy.start(directory.read().thenCompose(latest -> update(group, shard, term, isBehind)));
            }
        } else if (isBehind && home.runner().startup().versionInUse() < first) {
            // If all nodes support updates, then the shard is about to support them too.
            copy.start(directory
                    .read()
                    .thenCompose(latest -> write(
                            term,
                            (sharding, shards) -> sharding.sharedState(shard, shards.count(), shards.shardsPerNode())))
                    .thenCompose(written -> recordSynced(group, written.version(), term)));
        }
    }

    private int firstUpdateVersion() {
        Sharding sharding = home.context().machine().sharding();
        return sharding == null ? Integer.MAX_VALUE : sharding.firstUpdateVersion();
    }

    /** Sends the shard the next of the parts that it lacks. */
    private CompletionStage<Long> update(GroupRecord group, int shard, long term, boolean isBehind) {
        CompletionStage<Written> sent = readParts()
                .thenCompose(present -> write(
                        term,
                        (sharding, shards) ->
                                !isBehind && sharding.sharedParts().equals(present)
                                        ? null
                                        : sharding.sharedStateUpdate(shard, shards.count(), present)));
        return directory.onThread(sent).thenCompose(written -> {
            boolean isComplete = written.reply() == null || written.reply().asLong() == 1;
            comparedInTerm = isComplete ? term : 0;
            return isComplete && isBehind
                    ? recordSynced(group, written.version(), term)
                    : CompletableFuture.completedFuture(0L);
        });
    }

    private CompletionStage<Set<String>> readParts() {
        CompletableFuture<Set<String>> parts = new CompletableFuture<>();
        return replica.runner()
                .readBarrier()
                .passWithin(directory.settings().electionMaxNanos())
                .thenCompose(passed -> {
                    replica.runner().execute(() -> {
                        Sharding sharding = replica.context().machine().sharding();
                        parts.complete(sharding == null ? Set.of() : sharding.sharedParts());
                    });
                    return parts;
                });
    }

    /**
     * Writes shared state to the shard. The state is read after the term has begun, and is written only in that term, so no copy
     * replaces a newer one.
     */
    private CompletionStage<Written> write(long term, SharedStateReader reader) {
        CompletableFuture<SharedState> captured = new CompletableFuture<>();
        home.runner().execute(() -> {
            ShardTable shards = directory.current().shards();
            Sharding sharding = home.context().machine().sharding();
            if (sharding == null || !home.runner().isStateCurrent()) {
                captured.completeExceptionally(
                        new HuckException.Busy("BUSY the default group's state is being rebuilt"));
                return;
            }
            captured.complete(new SharedState(shards.version(), reader.read(sharding, shards)));
        });
        // If the default group lost a change that a shard has, nothing would show that the two differ.
        return captured.thenCompose(state -> state.command() == null
                ? CompletableFuture.completedFuture(new Written(state.version(), null))
                : directory.onThread(directory.sync()).thenCompose(durable -> send(state, term)));
    }

    private CompletionStage<Written> send(SharedState state, long term) {
        if (state.version() < newestWritten) {
            throw new HuckException.Busy("BUSY a newer copy has overtaken this one");
        }
        newestWritten = state.version();
        Client client = LocalClient.fenced(replica.context(), replica.runner(), term);
        return client.send(Objects.requireNonNull(state.command())).thenApply(result -> {
            client.close();
            if (result instanceof Result.Error error) {
                throw new HuckException.Busy(error.message());
            }
            return new Written(state.version(), result);
        });
    }

    private CompletionStage<Long> recordSynced(GroupRecord group, long version, long term) {
        return directory
                .sync(replica.context(), replica.runner(), term)
                .thenCompose(durable -> directory.write(DirectoryCommands.synced(group, version)));
    }
}
