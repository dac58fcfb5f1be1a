package dev.huck.runtime.redis;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.memorylog.MemoryLogStoreProvider;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Redis's {@code WAITAOF} command: waits until this node and other members have synced the connection's writes to disk.
 * Each member reports its own synced index, so the reply is true at every durability level.
 */
public final class WaitAofCommand {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ClusterAdmin cluster;
    private final Options options;
    private final NodeEnvironment environment;

    public WaitAofCommand(ClusterAdmin cluster, Options options, NodeEnvironment environment) {
        this.cluster = cluster;
        this.options = options;
        this.environment = environment;
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("waitaof", Arity.arity(3), "blocking")
                        .help(
                                "Returns whether this node, and how many others, have synced this connection's writes.",
                                "numlocal",
                                "numreplicas",
                                "timeout"),
                this::submit);
    }

    private void submit(GroupChannel client, Command command) {
        long local = command.integer(0);
        if (local < 0 || local > 1) {
            throw new CommandException("ERR value is out of range, value must between 0 and 1");
        }
        long replicas = command.integer(1);
        if (replicas < 0) {
            throw new CommandException("ERR value is out of range, must be positive");
        }
        long timeoutNanos = WaitCommand.timeoutNanos(command, 2);
        if (local == 1 && !MemoryLogStoreProvider.keepsLogOnDisk(options)) {
            throw new CommandException("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
        }
        client.answerLater(() -> new SyncPoll(client, local, replicas, timeoutNanos).start(), command);
    }

    /** One waiting command. State machine thread only. */
    private final class SyncPoll {
        private final GroupChannel client;
        private final long wantedLocal;
        private final long wantedReplicas;
        private final long timeoutNanos;
        private final long index;
        private final long since = environment.nanoTime();
        private final long self = cluster.status().storeId();
        private final CompletableFuture<Consumer<Reply>> answer = new CompletableFuture<>();
        /** The store ids of the members that have synced {@link #index}. */
        private final Set<Long> synced = new HashSet<>();
        /** The store ids of the members whose report is outstanding. */
        private final Set<Long> asked = new HashSet<>();

        SyncPoll(GroupChannel client, long wantedLocal, long wantedReplicas, long timeoutNanos) {
            this.client = client;
            this.wantedLocal = wantedLocal;
            this.wantedReplicas = wantedReplicas;
            this.timeoutNanos = timeoutNanos;
            this.index = client.replies().reads.highestIndexShown();
        }

        CompletionStage<Consumer<Reply>> start() {
            askMembers();
            return answer;
        }

        private void askMembers() {
            for (MemberInfo member : cluster.status().members()) {
                long id = member.storeId();
                if (!synced.contains(id) && asked.add(id)) {
                    cluster.syncedIndex(member)
                            .whenComplete((reported, failure) ->
                                    client.runner().execute(() -> onReport(id, reported, failure)));
                }
            }
            client.runner().schedule(POLL_INTERVAL_NANOS, () -> {
                if (isSatisfied() || WaitCommand.isExpired(client, environment.nanoTime() - since, timeoutNanos)) {
                    finish();
                } else if (!answer.isDone()) {
                    askMembers();
                }
            });
        }

        private void onReport(long member, @Nullable Long reported, @Nullable Throwable failure) {
            asked.remove(member);
            if (failure != null && member == self) {
                answer.completeExceptionally(failure);
            } else if (reported != null && reported >= index) {
                synced.add(member);
            }
            // The other reports of this round are awaited, at most until the next poll, so that they count too.
            if (asked.isEmpty() && isSatisfied()) {
                finish();
            }
        }

        private int local() {
            return synced.contains(self) ? 1 : 0;
        }

        private boolean isSatisfied() {
            return local() >= wantedLocal && synced.size() - local() >= wantedReplicas;
        }

        private void finish() {
            int local = local();
            int replicas = synced.size() - local;
            answer.complete(reply -> reply.value(List.of(local, replicas)));
        }
    }
}
