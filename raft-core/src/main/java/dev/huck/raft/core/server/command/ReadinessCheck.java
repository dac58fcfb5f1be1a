package dev.huck.raft.core.server.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Health.Check;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.engine.ClusterAdmin;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether this node can serve clients, and implements {@code RAFT READY} for load balancers that can't use HTTP.
 * The check uses only local state, so it never waits for another node.
 */
public final class ReadinessCheck {
    /**
     * The number of committed but unapplied entries above which the node is not ready; a node that keeps up never
     * reaches it.
     */
    private static final long MAX_APPLY_LAG = 5_000;

    private ReadinessCheck() {}

    static void declare(ClusterAdmin cluster, CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|ready", Arity.arity(1, 2), "loading", "stale", "fast")
                        .help(
                                "Returns OK if this node can serve clients, else an error that says what is missing."
                                        + " NOLEADER: also while there is no leader.",
                                "[NOLEADER]"),
                (client, command) -> {
                    boolean noLeader = isWithoutLeader(command);
                    String suspect = client.runner().outOfServiceError();
                    client.answer(reply -> answer(of(cluster, suspect), noLeader, reply), command);
                });
    }

    private static boolean isWithoutLeader(Command command) {
        if (command.count() == 2 && !command.is(1, "noleader")) {
            throw new CommandException("ERR syntax error: RAFT READY [NOLEADER]");
        }
        return command.count() == 2;
    }

    private static void answer(Health health, boolean noLeader, Reply reply) {
        Health asked = noLeader ? health.without(Health.LEADER) : health;
        if (asked.isReady()) {
            reply.ok();
        } else {
            reply.error("NOTREADY "
                    + asked.checks().stream()
                            .filter(check -> !check.passed())
                            .map(check -> check.name() + ": " + check.detail())
                            .collect(Collectors.joining("; ")));
        }
    }

    /**
     * Runs all readiness checks: node, cluster, leader, log and state machine.
     *
     * @param suspect the reason why the state machine can't be trusted; null if it can
     */
    public static Health of(ClusterAdmin cluster, @Nullable String suspect) {
        NodeStatus status = cluster.status();
        String recovering = cluster.stats().getOrDefault("recovering", "no");
        long behind = status.commitIndex() - status.appliedIndex();
        boolean stopped = status.role() == Role.SHUTDOWN;
        boolean runs = !stopped && !cluster.isStopping();
        String awaited = cluster.bootstrapStatus();
        boolean isMember = status.clusterId() != 0 && awaited.isEmpty();
        return new Health(List.of(
                new Check("node", runs, runs ? "runs" : stopped ? "has stopped" : "is stopping"),
                new Check(
                        "cluster",
                        isMember,
                        isMember ? "is a member" : awaited.isEmpty() ? "has not joined one yet" : awaited),
                new Check(
                        Health.LEADER,
                        status.leader().isPresent(),
                        status.leader().orElse("none is known")),
                new Check(
                        "log",
                        recovering.equals("no"),
                        recovering.equals("no") ? "complete" : "gets back what it may have lost"),
                new Check(
                        "machine",
                        suspect == null && behind <= MAX_APPLY_LAG,
                        suspect == null ? behind + " entries behind" : "is being rebuilt")));
    }
}
