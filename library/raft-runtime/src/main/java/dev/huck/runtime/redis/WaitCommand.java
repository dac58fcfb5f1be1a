package dev.huck.runtime.redis;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.redis.RedisTopology.TopologyNode;
import dev.huck.runtime.redis.RedisTopology.TopologyView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Redis's {@code WAIT} command. A write is answered only once a majority has it, so {@code WAIT} blocks only if the
 * client asks for more replicas than that; the leader then counts the members that have applied the write. Servers that
 * follow this replica's {@linkplain RedisHooks.ReplicationInfo stream} count too, because {@code INFO replication} lists them.
 */
public final class WaitCommand {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * The longest wait of a half-closed client, which may have disconnected and would keep its connection slot. It
     * exceeds the time until a sync at any durability.
     */
    private static final long HALF_CLOSED_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final RedisTopology topology;
    private final NodeEnvironment environment;

    public WaitCommand(RedisTopology topology, NodeEnvironment environment) {
        this.topology = topology;
        this.environment = environment;
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("wait", Arity.arity(2))
                        .help(
                                "Returns how many other nodes have this connection's writes: at least all but one of a majority.",
                                "numreplicas",
                                "timeout"),
                this::submit);
    }

    private void submit(GroupChannel client, Command command) {
        long wanted = command.integer(0);
        long timeoutNanos = timeoutNanos(command, 1);
        client.answerLater(
                () -> {
                    CompletableFuture<Consumer<Reply>> answer = new CompletableFuture<>();
                    poll(client, wanted, new FollowerCounter(client), environment.nanoTime(), timeoutNanos, answer);
                    return answer;
                },
                command);
    }

    /** Parses a timeout in milliseconds, of which 0 means no limit. */
    public static long timeoutNanos(Command command, int argument) {
        long millis;
        try {
            millis = command.integer(argument);
        } catch (CommandException e) {
            throw new CommandException("ERR timeout is not an integer or out of range");
        }
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        return millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Whether a command must stop waiting, because of its timeout or because its client has disconnected. */
    public static boolean isExpired(GroupChannel client, long waitedNanos, long timeoutNanos) {
        return waitedNanos >= timeoutNanos
                || client.replies().client.isClosed()
                || (client.replies().client.isLeaving() && waitedNanos >= HALF_CLOSED_TIMEOUT_NANOS);
    }

    private void poll(
            GroupChannel client,
            long wanted,
            FollowerCounter followers,
            long since,
            long timeoutNanos,
            CompletableFuture<Consumer<Reply>> answer) {
        long replicas = countReplicas(topology.view(), client.replies().reads.highestIndexShown());
        replicas += followers.count(wanted - replicas);
        if (replicas >= wanted || isExpired(client, environment.nanoTime() - since, timeoutNanos)) {
            long counted = replicas;
            answer.complete(reply -> reply.integer(counted));
        } else {
            client.runner()
                    .schedule(POLL_INTERVAL_NANOS, () -> poll(client, wanted, followers, since, timeoutNanos, answer));
        }
    }

    /** Counts the servers that have reported the offset of a client's last write. */
    private static final class FollowerCounter {
        private final GroupChannel client;
        private long offset = Long.MAX_VALUE;
        private boolean hasAsked;

        FollowerCounter(GroupChannel client) {
            this.client = client;
        }

        /** @param needed how many servers the client waits for; asking them for their offsets costs a log entry */
        long count(long needed) {
            boolean isApplied =
                    client.runner().appliedIndex() >= client.replies().reads.highestIndexShown();
            RedisHooks.ReplicationInfo stream = RedisHooks.of(client.machine()).replication();
            if (stream == null || !isApplied) {
                return 0;
            }
            offset = Math.min(offset, stream.offset());
            long count = stream.followers().stream()
                    .filter(each -> each.offset() >= offset)
                    .count();
            if (count < needed && !hasAsked) {
                hasAsked = true;
                stream.requestAcknowledgements().run();
            }
            return count;
        }
    }

    private static long countReplicas(TopologyView look, long index) {
        long voters = look.status.members().stream().filter(MemberInfo::voter).count();
        long applied = look.nodes.stream()
                .filter(place -> !place.isSelf() && !place.isSilent() && place.applied() >= Math.max(1, index))
                .map(TopologyNode::id)
                .count();
        return Math.max(voters / 2, applied);
    }
}
