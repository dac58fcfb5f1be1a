package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import dev.huck.runtime.node.AbstractNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The nodes of a {@link LedgerSource}, as an operator sees them. Every wait ends with an {@link Alarm} if a node raises one. */
final class LedgerCluster implements AutoCloseable {
    private static final String NOT_EXECUTED = "(?s)(TRY|CLUSTERDOWN|BUSY|MACHINE|LOADING) .*";

    private final ProgramCluster nodes;
    private final InstantSource clock;
    /** The programs of the running nodes. */
    private final Map<Integer, ClassLoader> programs = new TreeMap<>();

    /** A node has refused its program, or the status shows a difference. */
    static final class Alarm extends RuntimeException {
        private static final long serialVersionUID = 1;

        final boolean hasStoppedANode;

        Alarm(boolean hasStoppedANode, String message) {
            super(message);
            this.hasStoppedANode = hasStoppedANode;
        }
    }

    /** A reply of the leader, and the program that has given it. */
    record Reply(Result result, ClassLoader program) {}

    /** @param hours by which the clocks of the nodes are ahead */
    LedgerCluster(Path folder, AtomicInteger hours) {
        nodes = new ProgramCluster("raft", folder);
        clock = () -> Instant.now().plus(Duration.ofHours(hours.get()));
    }

    Map<Integer, ClassLoader> programs() {
        return Map.copyOf(programs);
    }

    void open(int node, ClassLoader program) {
        open(node, program, options -> {});
    }

    void open(int node, ClassLoader program, Consumer<Options.Builder> more) {
        stop(node);
        try {
            nodes.open(
                    node,
                    Programs.factory(program, "Ledger"),
                    more.andThen(each -> each.forward(false).clock(clock)));
        } catch (HuckException.StartFailed e) {
            throw new Alarm(true, e.getMessage());
        }
        programs.put(node, program);
    }

    void stop(int node) {
        programs.remove(node);
        nodes.stop(node);
    }

    /** A node may record its state's checksum just after a write's reply, so a read comes between the write and the crash. */
    void crash(int node) {
        send(node, Consistency.LOW, Command.of("steps"));
        programs.remove(node);
        nodes.crash(node);
    }

    void takeSnapshot(int node) {
        // The node refuses if it has applied nothing since its last snapshot.
        nodes.node(node)
                .snapshot()
                .handle((index, refusal) -> true)
                .toCompletableFuture()
                .join();
    }

    /** Waits until the running nodes are ready, and use the newest version that all members support. */
    void awaitReady() {
        await(() -> programs.keySet().stream().map(nodes::node).allMatch(LedgerCluster::isReady));
    }

    private static boolean isReady(Node node) {
        var status = node.status();
        return node.health().isReady()
                && ((AbstractNode) node).isProgramAnnounced()
                && status.configuration().committed()
                && !status.configuration().joint()
                && status.members().stream().noneMatch(member -> member.voting() == Voting.JOINING)
                && status.members().stream()
                        .anyMatch(member -> member.machine().newest()
                                == status.configuration().machine());
    }

    int version() {
        return programs.keySet().stream()
                .mapToInt(node -> nodes.node(node).status().configuration().machine())
                .max()
                .orElseThrow();
    }

    /** Sends a command to the leader, until a leader does not refuse it unexecuted. */
    Reply send(String name, Object... arguments) {
        Reply[] reply = new Reply[1];
        await(() -> {
            for (int node : programs.keySet()) {
                if (nodes.node(node).status().role() == Role.LEADER) {
                    Result result = send(node, Consistency.HIGH, Command.of(name, arguments));
                    reply[0] = new Reply(result, programs.get(node));
                    return !(result instanceof Result.Error error
                            && error.message().matches(NOT_EXECUTED));
                }
            }
            return false;
        });
        return reply[0];
    }

    private Result send(int node, Consistency level, Command command) {
        try (Client client = nodes.node(node).client()) {
            return client.send(level, command).toCompletableFuture().join();
        } catch (HuckException e) {
            return new Result.Error("CLUSTERDOWN " + e.getMessage());
        }
    }

    /** Has the nodes compare their states, until they are equal or the status shows a difference. */
    void compareStates() {
        await(() -> !send("raft", "compare").result().isError());
    }

    /** Asserts that each node has a state, once it has applied all that the others have applied. */
    void assertReports(String expected) {
        for (int node : programs.keySet()) {
            String[] report = new String[1];
            await(() -> {
                report[0] = ownReport(node).orElse("");
                return !report[0].isEmpty();
            });
            if (!expected.equals(report[0])) {
                throwAlarm();
            }
            assertEquals(expected, report[0], "the state of node " + node + ", without an alarm");
        }
    }

    /** Returns a node's own report; empty while the node lags behind another, or does not serve. */
    Optional<String> ownReport(int node) {
        long committed = programs.keySet().stream()
                .mapToLong(each -> nodes.node(each).status().commitIndex())
                .max()
                .orElseThrow();
        if (nodes.node(node).status().appliedIndex() < committed) {
            return Optional.empty();
        }
        Result report = send(node, Consistency.LOW, Command.of("report"));
        return report.isError() ? Optional.empty() : Optional.of(report.asString());
    }

    /** Waits for a condition, and looks for an alarm whenever the condition does not hold. */
    void await(BooleanSupplier condition) {
        ProgramCluster.await(() -> {
            if (condition.getAsBoolean()) {
                return true;
            }
            throwAlarm();
            return false;
        });
    }

    /** Throws an {@link Alarm} if there is one. */
    void throwAlarm() {
        throwIfStopped();
        differences().stream().findFirst().ifPresent(description -> {
            throw new Alarm(false, description);
        });
    }

    void throwIfStopped() {
        for (int node : programs.keySet()) {
            if (nodes.node(node).status().role() == Role.SHUTDOWN) {
                throw new Alarm(true, nodes.awaitFailure(node));
            }
        }
    }

    /** Returns what the status says about states that differ. */
    List<String> differences() {
        return programs.keySet().stream()
                .limit(1)
                .flatMap(node -> nodes
                        .node(node)
                        .clusterHealth()
                        .handle((health, failure) -> health == null ? List.<NodeProblem>of() : health.problems())
                        .toCompletableFuture()
                        .join()
                        .stream())
                .filter(problem -> problem.kind() == NodeProblem.Kind.DIVERGED)
                .map(NodeProblem::description)
                .toList();
    }

    /** Returns what each node says to {@code RAFT COMPARE}, without looking for alarms. */
    boolean areStatesEqual() {
        return programs.keySet().stream()
                .filter(node -> nodes.node(node).status().role() == Role.LEADER)
                .anyMatch(node -> !send(node, Consistency.HIGH, Command.of("raft", "compare"))
                        .isError());
    }

    /** Stops all nodes at the same time. */
    @Override
    public void close() {
        programs.clear();
        nodes.close();
    }
}
