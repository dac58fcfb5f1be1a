package dev.huck.runtime.health;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Health.Check;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineStatus;
import dev.huck.runtime.machine.StuckCommandDetector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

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

    private static final String FOR_TOO_LONG = " for over " + StuckCommandDetector.STUCK_AFTER_SECONDS + " s";

    private ReadinessCheck() {}

    public static void declare(ClusterAdmin cluster, CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|ready", Arity.arity(1, 3), "loading", "stale", "fast")
                        .help(
                                "Returns OK if this node can serve clients, or an error that says what is"
                                        + " missing. NOLEADER does not require a leader. GROUPS also requires that all"
                                        + " replicas on this node are healthy.",
                                "[NOLEADER]",
                                "[GROUPS]"),
                (client, command) -> {
                    Set<String> options = options(command);
                    client.answer(
                            reply -> {
                                List<Check> checks = new ArrayList<>(
                                        of(cluster, client.runner()).checks());
                                checkData(client.context().machine()).ifPresent(checks::add);
                                answer(client.context().group().complete(checks), options, reply);
                            },
                            command);
                });
    }

    private static Set<String> options(Command command) {
        Set<String> options = new HashSet<>();
        for (int i = 1; i < command.count(); i++) {
            if (!command.is(i, "noleader") && !command.is(i, "groups")) {
                throw new CommandException("ERR syntax error: RAFT READY [NOLEADER] [GROUPS]");
            }
            options.add(command.string(i).toLowerCase(Locale.ROOT));
        }
        return options;
    }

    private static void answer(Health health, Set<String> options, Reply reply) {
        Health asked = options.contains("noleader") ? health.without(Health.LEADER) : health;
        asked = options.contains("groups") ? asked : asked.without(Health.GROUPS);
        if (asked.isReady() && !asked.hasFailed(Health.GROUPS)) {
            reply.ok();
        } else {
            reply.error("NOTREADY "
                    + asked.checks().stream()
                            .filter(check -> !check.passed())
                            .map(check -> check.name() + ": " + check.detail())
                            .collect(Collectors.joining("; ")));
        }
    }

    /** Returns the check {@link Health#DATA}, if it fails. It concerns only clients, so {@link #of} lacks it. */
    public static Optional<Check> checkData(Machine machine) {
        return machine.notReadyReason().map(reason -> new Check(Health.DATA, false, reason.replaceAll("\\s+", " ")));
    }

    /** Runs the checks of the replica's part in its group. */
    public static Health of(ClusterAdmin cluster, StateMachineRunner runner) {
        if (runner.startup().isStarting()) {
            String detail =
                    runner.persistence().isLoadingSnapshot() ? "is loading a snapshot" : "waits for the log to be read";
            return new Health(List.of(new Check("node", true, "runs"), new Check("machine", false, detail)));
        }
        NodeStatus status = cluster.status();
        EngineStatus engine = cluster.engineStatus();
        boolean stopped = status.role() == Role.SHUTDOWN;
        boolean runs = !stopped && !engine.isStopping();
        String snapshotFailure = runner.persistence().snapshots().lastFailure();
        return new Health(List.of(
                new Check("node", runs, runs ? "runs" : stopped ? "has stopped" : "is stopping"),
                checkCluster(engine, status),
                new Check(
                        Health.LEADER,
                        status.leader().isPresent(),
                        status.leader().orElse("none is known")),
                checkLog(engine),
                checkMachine(engine, status, runner),
                checkThreads(engine, runner),
                new Check(
                        Health.SNAPSHOTS,
                        snapshotFailure == null,
                        snapshotFailure == null ? "no failure" : "the last one failed: " + snapshotFailure)));
    }

    private static Check checkCluster(EngineStatus engine, NodeStatus status) {
        String awaited = engine.bootstrapStatus();
        if (status.clusterId() == 0 || !awaited.isEmpty()) {
            return new Check("cluster", false, awaited.isEmpty() ? "has not joined one yet" : awaited);
        }
        boolean hasCaughtUp = status.appliedIndex() >= engine.catchUpIndex();
        return new Check(
                "cluster",
                hasCaughtUp,
                hasCaughtUp ? "is a member" : "has not caught up with a leader since its start");
    }

    private static Check checkLog(EngineStatus engine) {
        if (isStuck(engine.diskStalledNanos())) {
            return new Check("log", false, "the disk has finished no write" + FOR_TOO_LONG);
        }
        boolean isComplete = engine.recovering().equals("no");
        return new Check("log", isComplete, isComplete ? "complete" : "gets back what it may have lost");
    }

    private static Check checkMachine(EngineStatus engine, NodeStatus status, StateMachineRunner runner) {
        if (runner.persistence().isLoadingSnapshot()) {
            return new Check("machine", false, "is loading a snapshot");
        }
        if (runner.outOfServiceError() != null) {
            return new Check("machine", false, "is being rebuilt");
        }
        if (runner.refusesClients()) {
            return new Check("machine", false, "differs from the state that is served");
        }
        if (isStuck(runner.health().stalledNanos())) {
            return new Check("machine", false, "has answered nothing" + FOR_TOO_LONG);
        }
        long behind = Math.max(status.commitIndex(), engine.leaderCommitIndex()) - status.appliedIndex();
        return new Check("machine", behind <= MAX_APPLY_LAG, behind + " entries behind");
    }

    /**
     * Fails only if a restart helps. A slow command or a slow restore would run again after a restart, so a supervisor
     * that restarted the node would keep them from ever finishing.
     */
    private static Check checkThreads(EngineStatus engine, StateMachineRunner runner) {
        if (isStuck(runner.health().callbackStalledNanos())) {
            return new Check(Health.THREADS, false, "a listener or callback has blocked the machine" + FOR_TOO_LONG);
        }
        boolean isBlocked = isStuck(engine.eventLoopStalledNanos());
        return new Check(
                Health.THREADS, !isBlocked, isBlocked ? "the event loop has been blocked" + FOR_TOO_LONG : "run");
    }

    /** Whether a thread or the disk has stalled, or the state machine is out of service. */
    public static boolean isFailing(ClusterAdmin cluster, StateMachineRunner runner) {
        EngineStatus engine = cluster.engineStatus();
        return runner.outOfServiceError() != null
                || (isStuck(runner.health().stalledNanos())
                        && !runner.persistence().isLoadingSnapshot())
                || isStuck(engine.diskStalledNanos())
                || !checkThreads(engine, runner).passed();
    }

    private static boolean isStuck(long stalledNanos) {
        return stalledNanos >= TimeUnit.SECONDS.toNanos(StuckCommandDetector.STUCK_AFTER_SECONDS);
    }
}
